import { type Effect, type EffectOf, type Outcome, refused } from '../../../reconcilers/action.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { GroupNode, Reach } from '../../ports/group-nodes.ts';

type StartAction = EffectOf<'startUnits'>;

/**
 * Starts the units (programs) on the primary's node. First it repeats the stop, under this epoch, on every node whose
 * host reported them as stopped: those hosts then refuse an older controller that would start the units again.
 */
export async function startUnits(
  reach: Reach,
  node: GroupNode,
  { start, epoch, done }: { start: StartAction; epoch: number; done: readonly Effect[] },
): Promise<Outcome> {
  const stops: Promise<Outcome>[] = [];
  for (const other of reach.nodes.values()) {
    if (other.name === node.name) continue;
    const proof = start.proofs.find((candidate) => candidate.node === other.name)?.proof;
    // safeguard: stop-recheck
    if (proof === 'Stopped' && !wasStoppedInThisPlan(other.name, start, done))
      stops.push(stopUnits(other, start.units, epoch));
  }
  const failure = (await Promise.all(stops)).find((outcome) => outcome.kind !== 'done');
  // safeguard: failed-stop
  if (failure !== undefined) return failure;
  if (node.host === undefined) return noHost(node);
  return node.host.startUnits(start.units, epoch);
}

/** Whether this plan has already stopped all the units on that node, under the same epoch. */
function wasStoppedInThisPlan(node: string, start: StartAction, done: readonly Effect[]): boolean {
  return done.some(
    (action) =>
      action.kind === 'stopUnits' &&
      action.node === node &&
      start.units.every((unit) => action.units.includes(unit)),
  );
}

/**
 * Moves the virtual IP: starts its unit on the new primary's host before stopping it on the old one, so no client waits
 * in between. The old primary's clients are disconnected while that host can still close their connections.
 */
export async function moveAddress(
  from: GroupNode,
  to: GroupNode,
  { units, epoch }: Omit<EffectOf<'moveAddress'>, 'kind' | 'node' | 'from'> & { epoch: number },
): Promise<Outcome> {
  if (to.host === undefined) return noHost(to);
  const started = await to.host.startUnits(units, epoch);
  if (started.kind !== 'done') return started;
  await from.redis.dropClients();
  return stopUnits(from, units, epoch);
}

/** The outcome is `done` only when the host has proved that all the units are stopped. */
export async function stopUnits(node: GroupNode, units: readonly string[], epoch: number): Promise<Outcome> {
  return node.host === undefined ? noHost(node) : node.host.stopUnits(units, epoch);
}

export const noFence = (node: GroupNode): Outcome =>
  refused(Reason.FencingMissing, `${node.name} has no fence in the spec.`);

export const noHost = (node: GroupNode): Outcome =>
  refused(Reason.CandidateHostSilent, `${node.name} has no host that could be asked.`);
