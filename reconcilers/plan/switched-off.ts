/** Powers machines on again after power fencing (STONITH) has switched them off, and reports those that stay off. */

import { canPowerOn, type FenceSpec, wantsPowerOn } from '../../crd/spec/fence-spec.ts';
import type { Effect } from '../action.ts';
import { runOn, say, theController } from '../facts/advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { shellWord } from '../facts/shell-word.ts';
import { pastInstantOf } from '../facts/time/wall-clock.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';

/** How long (ms) a node may take to boot before it is switched on once more. */
const bootMs = 180_000;

export const isUnreachable = ({ host, data }: NodeFacts): boolean =>
  data === undefined &&
  (host.state === 'silent' || host.state === 'none') /* safeguard: silent-without-host */;

const isOffByCommand = (node: NodeFacts): boolean =>
  isUnreachable(node) && node.powerFence?.offByOrder === true /* safeguard: only-our-power-off */;

/** True if the controller has powered the node off, and it has not answered since. */
const isSwitchedOff = (node: NodeFacts): boolean =>
  node.fence?.proof === 'PoweredOff' && isOffByCommand(node);

export function powerOnAdvice({ ssh, command = [], powerOn }: FenceSpec): Advice {
  if (ssh === undefined || (powerOn === undefined && !command.includes('stop')))
    return { message: 'Switch it on again.' };
  const login = ['ssh', ...(ssh.port === 22 ? [] : ['-p', String(ssh.port)]), `${ssh.user}@${ssh.host}`];
  const start = powerOn ?? command.map((word) => (word === 'stop' ? 'start' : word));
  return say`To switch it on${powerOn === undefined ? '' : ' now'}, run: ${runOn(theController, ...login, ...start.map(shellWord))}`;
}

const powerOnFailed = ({ powerFence }: NodeFacts): boolean => powerFence?.powerOnFailure !== undefined;

export function powerOnText({ memory, powerFence }: NodeFacts): string | undefined {
  if (powerFence?.powerOnFailure !== undefined)
    return `The controller has failed to switch it on again, so do that yourself. The reason: ${powerFence.powerOnFailure}`;
  return memory.switchedOnAt === undefined ? undefined : 'The controller has switched it on again.';
}

function nextStepAdvice(node: NodeFacts, fence: FenceSpec): Advice {
  const attemptText = powerOnText(node);
  if (attemptText !== undefined) return { message: attemptText };
  if (!wantsPowerOn(fence)) return worded({ why: 'It stays off.', step: powerOnAdvice(fence) });
  const byItself = 'The controller switches it on again by itself.';
  return worded({ why: byItself, step: fence.ssh && powerOnAdvice(fence) });
}

const isBooting = (node: NodeFacts): boolean =>
  node.fence?.proof === 'PoweredOff' &&
  node.powerFence?.power?.answer === 'on' &&
  node.memory.switchedOnAt !== undefined &&
  !powerOnFailed(node);

function foundOffFinding({ name }: NodeFacts, fence: FenceSpec): Finding {
  return worded({
    reason: Reason.NodeFoundOff,
    fact: `${name} was found off.`,
    why: paragraph(
      'It stays off, since nothing shows that the controller powered it off.',
      'If it is a saved (hibernated) VM, discard the saved state first, or what ran there resumes.',
    ),
    step: powerOnAdvice(fence),
  });
}

/** Reports a node whose machine is off, and so does not come back by itself, or is booting after our power-on. */
export function poweredOffFinding(node: NodeFacts): Finding | undefined {
  const fence = node.spec?.fence;
  if (fence === undefined || !isUnreachable(node)) return undefined;
  if (node.fence?.proof === 'PoweredOff' && node.powerFence?.offByOrder === false)
    return node.isDrained ? undefined : foundOffFinding(node, fence);
  if (!isSwitchedOff(node) && !isBooting(node)) return undefined;
  const state =
    node.memory.switchedOnAt === undefined || powerOnFailed(node) ? 'is off' : 'does not answer yet';
  const why = 'The controller switched it off to make sure that nothing runs there.';
  return worded(
    { reason: Reason.NodeSwitchedOff, fact: `${node.name} ${state}.`, why },
    nextStepAdvice(node, fence),
  );
}

const backoffMs = 20_000;

const maySwitchOn = (node: NodeFacts, now: number): boolean =>
  node.spec?.fence !== undefined &&
  canPowerOn(node.spec.fence) &&
  now - (node.memory.switchedOnAt ?? Number.NEGATIVE_INFINITY) >= (powerOnFailed(node) ? backoffMs : bootMs);

/**
 * Plans to power fenced nodes on again once the change of primary is complete, if their spec or a drill asks for that.
 */
export function switchOn({ status, nodes, now }: GroupFacts, primary: NodeFacts): Effect[] {
  if (status.transition !== undefined) return [];
  const isWanted = ({ name, spec }: NodeFacts): boolean =>
    status.drills?.open?.from === name || (spec?.fence !== undefined && wantsPowerOn(spec.fence));
  return othersThan(nodes, primary)
    .filter((node) => isSwitchedOff(node) && isWanted(node) && maySwitchOn(node, now))
    .map(({ name: node }) => ({ kind: 'switchOn', node }));
}

/**
 * If the fence of `node` powered off another machine (`hit`), picks the fence to undo that: that machine's,
 * or this one.
 */
export function switchedOffBy({ nodes }: Pick<GroupFacts, 'nodes'>, node: NodeFacts): NodeFacts | undefined {
  const hit = node.powerFence?.hit;
  if (hit?.byOrder !== true) return undefined;
  return (
    nodes.find(({ name, powerFence }) => name === hit.node && powerFence?.power?.answer === 'off') ?? node
  );
}

/** Switches on the nodes that a power-off command has hit by mistake, whatever else is going on. */
export function switchOnWrongNodes(group: Pick<GroupFacts, 'spec' | 'nodes' | 'now'>): Effect[] {
  if (group.spec.paused) return [];
  return group.nodes.flatMap((node): Effect[] => {
    const fenceOwner = switchedOffBy(group, node);
    const reaches = node.powerFence?.hit?.node;
    if (fenceOwner === undefined || reaches === undefined || !maySwitchOn(fenceOwner, group.now)) return [];
    return [{ kind: 'switchOn', node: fenceOwner.name, reaches }];
  });
}

/**
 * How long (ms) after a drill failed its machine is still switched on again: later, a person may have switched it off.
 */
const afterDrillMs = 3_600_000;

/** Powers on the machine that a power-off drill switched off, even if no node could take over. */
export function switchOnAfterDrill(
  { status: { drills }, spec, nodes, now, wall }: GroupFacts,
  planned: readonly Effect[],
): Effect[] {
  const { open, last } = drills ?? {};
  const drill = open ?? last;
  const node = nodes.find(({ name }) => name === drill?.from);
  if (drill?.kind !== 'power-off' || node === undefined || spec.paused || !isOffByCommand(node)) return [];
  // A failover is unlikely if this controller has never seen the primary. It then powers the machine on in mid-drill,
  // once the step that powers it off (Strike) is over. Otherwise this function acts only after the drill has failed.
  const { redisHeardAt, hostHeardAt } = node.memory;
  const wasNeverSeen = redisHeardAt === undefined && hostHeardAt === undefined;
  const isWanted =
    open === undefined
      ? last !== undefined &&
        last.outcome !== 'Passed' &&
        now - pastInstantOf({ now, wall }, last.completionTime) < afterDrillMs
      : wasNeverSeen && open.step !== 'Watch' && open.step !== 'Strike';
  const isPlanned = planned.some((action) => action.kind === 'switchOn' && action.node === node.name);
  return isWanted && !isPlanned && maySwitchOn(node, now) ? [{ kind: 'switchOn', node: node.name }] : [];
}
