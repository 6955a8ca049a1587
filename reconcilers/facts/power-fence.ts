import type { FailoverGroupSpec, NodeSpec } from '../../crd/failover-group.ts';
import type { FenceSpec } from '../../crd/spec/fence-spec.ts';
import type { FenceState, PowerFence } from '../../crd/status/power-fence-status.ts';
import { Reason } from '../reasons.ts';
import type { NodeFacts } from './group-facts.ts';
import type { FenceMemory } from './memory.ts';
import { shortHash } from './short-hash.ts';
import type { Situation } from './situation.ts';

type GroupRecords = Pick<Situation, 'spec' | 'status' | 'memory'>;

/** Maps each state in which a failover cannot rely on a power fence (STONITH) to the reason of its finding. */
export const fenceFaults: Partial<Record<FenceState, Reason>> = {
  Failing: Reason.FenceFailing,
  Wrong: Reason.FenceWrong,
  Misdirected: Reason.FenceMisdirected,
  Identical: Reason.FencesIdentical,
};

/**
 * Returns the node's power fence, if any. `Identical` and `Misdirected` depend on the other fences, so are
 * derived anew.
 */
export function knownFence(name: string, group: GroupRecords): FenceMemory | undefined {
  const node = group.spec.nodes.find((one) => one.name === name);
  const stored = node && storedFence(node, group);
  if (stored === undefined) return undefined;
  const isHitByMistake = group.spec.nodes.some((other) => storedFence(other, group)?.hit?.node === name);
  if (nodesSharingFence(name, group.spec).length > 0) return { ...stored, state: 'Identical' };
  // A fence's `hit` names the node that it powered off by mistake. The two nodes' fences may be swapped, so
  // distrust both.
  if (isHitByMistake || stored.hit !== undefined) return { ...stored, state: 'Misdirected' };
  return stored.state === 'Identical' || stored.state === 'Misdirected'
    ? { ...stored, state: 'Unchecked' }
    : stored;
}

function storedFence({ name, fence }: NodeSpec, { status, memory }: GroupRecords): FenceMemory | undefined {
  if (fence === undefined) return undefined;
  const id = shortHash(targetsOf(fence));
  const remembered = memory.nodes[name]?.fence;
  if (remembered?.id === id) return remembered;
  const recorded = status.powerFences?.find((one) => one.node === name);
  // Editing the fence resets its record, but neither cancels a pending power-off nor powers the node off.
  const { order, failure } = recorded ?? {};
  const known: FenceMemory =
    recorded?.id === id ? recorded : { node: name, id, state: 'Unchecked', order, failure };
  // A power-off command (`order`) that is known only from status stays in doubt: its outcome will never be reported.
  return order === undefined ? known : { ...known, isInDoubt: true };
}

const sortedEntries = (record: object = {}): readonly (readonly [string, unknown])[] =>
  Object.entries(record).sort(([one], [other]) => (one < other ? -1 : 1));

/** Identifies the machine that a fence powers off and queries. Credentials and timeouts are left out. */
function targetsOf({ agent, ssh, command, confirm }: FenceSpec): readonly string[] {
  if (agent !== undefined) {
    const sources = sortedEntries(agent.parametersFrom).filter(
      ([name]) => !/pass|secret|token|key/.test(name),
    );
    return [JSON.stringify([agent.name, sortedEntries(agent.parameters), sources])];
  }
  const place = [ssh?.host, ssh?.port, ssh?.user];
  return [JSON.stringify([place, command]), JSON.stringify([place, confirm?.command, confirm?.stdout])];
}

export function nodesSharingFence(name: string, { nodes }: Pick<FailoverGroupSpec, 'nodes'>): string[] {
  const nodeFence = nodes.find((node) => node.name === name)?.fence;
  const targets = nodeFence === undefined ? [] : targetsOf(nodeFence);
  return nodes
    .filter((node) => node.name !== name && node.fence !== undefined)
    .filter(({ fence = {} }) => targetsOf(fence).some((target) => targets.includes(target)))
    .map((node) => node.name);
}

const dependableStates: readonly (FenceState | undefined)[] = ['Working', 'Unchecked'];

/** True if readiness may count on the fence. This is stricter than `isFenceInUse`, which decides whether to try it. */
export const isDependable = (fence: Pick<PowerFence, 'state'> | undefined): boolean =>
  dependableStates.includes(fence?.state);

/**
 * True if the controller uses and believes the fence. That includes a failing one, which may work again when needed.
 */
export const isFenceInUse = ({ powerFence }: Pick<NodeFacts, 'powerFence'>): boolean =>
  isDependable(powerFence) || powerFence?.state === 'Failing';

/**
 * Whether an unconfirmed power-off may still hit the node. Always false during a power-off drill, which intends that.
 */
export const awaitsPowerOff = ({ status }: Pick<Situation, 'status'>, { powerFence }: NodeFacts): boolean =>
  (powerFence?.isSending === true || powerFence?.isInDoubt === true) &&
  status.drills?.open?.kind !== 'power-off';

/** Whether something on the node's machine has just answered, even with an error, which shows that it is powered on. */
export function isResponsive({ redis, host, spec }: NodeFacts): boolean {
  if (host.state === 'answers') return true;
  if (host.state === 'unusable' && (host.refusesKey ?? host.isOutdated) === true) return true;
  // A refusal comes from the machine's own kernel, unless a proxy or a forwarded port stands in front of it.
  const isDirect = spec?.ssh?.port === 22 && spec.ssh.host === spec.redis.host;
  if (redis.state === 'refused') return isDirect && host.state === 'silent';
  return redis.state !== 'silent' && redis.state !== 'unusable';
}
