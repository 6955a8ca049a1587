import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import {
  awakeFence,
  fenceOff,
  hasWriteFence,
  isDormant,
} from '../../../reconcilers/facts/closed-to-writes.ts';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { isSameMachine } from '../../../reconcilers/facts/members.ts';
import type { Memory } from '../../../reconcilers/facts/memory.ts';
import { isBehindGate } from '../../../reconcilers/facts/observation.ts';
import { mayRun } from '../../../reconcilers/fencing/units-set-up.ts';
import { releaseGuard } from '../../../reconcilers/plan/admission.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { admitReplicas, applyConfig, setGuard } from '../execute/roles.ts';

/** Removes the dead-man watch from every host. Gives the names of the nodes that did not confirm it. */
export async function withoutLeases(nodes: Iterable<GroupNode>, epoch: number): Promise<string[]> {
  const left = await Promise.all(
    [...nodes].map(async ({ name, host }) => {
      if (host === undefined) return undefined;
      await host.observe({ seconds: 0, epoch });
      // The look may show the lease as it was before it was removed.
      const view = await host.observe({ seconds: 0, epoch });
      const gone = view.state === 'answers' && (view.lease === undefined || view.lease.state === 'absent');
      return gone ? undefined : name;
    }),
  );
  return left.filter((name) => name !== undefined);
}

/**
 * Lets the primary of a deleted group accept writes without a replica: there will be no failover that could lose them. A
 * Redis that does not answer now stays as it is; the verb `release` of the node's script does the same there.
 */
export async function takeWritesAlone(primary: GroupNode | undefined, epoch: number): Promise<void> {
  const view = await primary?.redis.observe();
  if (primary === undefined || view?.state !== 'answers') return;
  if (view.role !== 'primary' || !(hasWriteFence(view) || isDormant(view))) return;
  const settings = { ...fenceOff, ...(isDormant(view) && awakeFence) };
  await applyConfig(primary, { settings, replicationLogin: false }, epoch);
}

interface Released {
  readonly group: FailoverGroup;
  readonly nodes: ReadonlyMap<string, GroupNode>;
  readonly status: Status;
  readonly memory: Memory;
}

/** Returns the nodes of a group to ordinary replication. */
export async function releaseGuards(
  { group: { spec }, nodes, status, memory }: Released,
  why: 'paused' | 'deleted',
  now: number,
): Promise<void> {
  if (status.currentPrimary === undefined) return;
  const seen = await Promise.all(
    [...nodes].map(async ([name, { redis }]) => ({
      name,
      redis: await redis.observe(),
      host: { state: 'none' } as const,
    })),
  );
  const group = derive({
    spec,
    status,
    now,
    generation: 0,
    overrides: {},
    observation: { nodes: seen },
    memory,
  });
  const { epoch = 0 } = status;
  for (const action of releaseGuard(group, why)) {
    const node = nodes.get(action.node);
    if (node === undefined) continue;
    await (action.kind === 'setGuard' ? setGuard(node, action, epoch) : admitReplicas(node, action, epoch));
  }
}

/** A node that has left the group is admitted nowhere, so it gets the ordinary replication login back. */
export async function dismissGuard(node: GroupNode, epoch: number): Promise<void> {
  const view = await node.redis.observe();
  if (view.state === 'answers' && view.guard?.isOn === true) await setGuard(node, { on: false }, epoch);
}

/** Nodes that were taken out of the group: neither their name nor their address is in the present spec. */
export function nodesTakenOut(earlier: FailoverGroup, present: FailoverGroup): string[] {
  const { nodes } = present.spec;
  return earlier.spec.nodes
    .filter((node) => nodes.every((one) => one.name !== node.name && !isSameMachine(one, node)))
    .map(({ name }) => name);
}

/**
 * Removes the watch from a node that was taken out of its group. Nobody renews its lease any more, so the watch would make
 * its Redis refuse writes, whatever it is used for then. If a unit of the group still runs there, the watch stays: nothing
 * else would ever stop that unit. One that waits behind its gate would wait for good.
 */
export async function dismissWatch({ host }: GroupNode, epoch: number): Promise<void> {
  const view = await host?.observe();
  if (view?.state !== 'answers') return;
  const waiting = view.units.filter(isBehindGate);
  const names = waiting.map(({ name }) => name);
  if (names.length > 0 && (await host?.beginStop(names, epoch))?.kind !== 'done') return;
  const isIdle = view.units.every((unit) => waiting.includes(unit) || !mayRun(unit));
  if (isIdle) await host?.observe({ seconds: 0, epoch });
}

/** Whether a Redis of one group is one of the other group as well. */
export function hasSameRedis({ spec: one }: FailoverGroup, { spec: other }: FailoverGroup): boolean {
  return one.nodes.some(({ redis }) =>
    other.nodes.some((node) => node.redis.host === redis.host && node.redis.port === redis.port),
  );
}

/** Takes the watch off a host, whatever runs there: another group looks after that now. */
export async function endWatch({ host }: GroupNode): Promise<void> {
  const view = await host?.observe();
  if (view?.state === 'answers') await host?.observe({ seconds: 0, epoch: view.epoch });
}
