import type { Effect } from '../action.ts';
import { blockedBy } from '../checklist.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isPowerOff } from '../fencing/fence-commands.ts';
import { hasProvenLease } from '../fencing/lease.ts';
import { historyOf } from '../lineage/history.ts';
import type { Analysis } from '../primary/analysis.ts';
import { followsOlderData } from '../primary/stale-primary.ts';
import { type Finding, Reason } from '../reasons.ts';
import { admitForFailover, revokeForFailover } from './admission.ts';
import { fenceOldPrimary } from './fence-old-primary.ts';
import { moveFollowers } from './followers.ts';
import type { Plan } from './plan.ts';
import {
  addressAndPrograms,
  startUnitsOn,
  stopDuplicates,
  stopsBeforeStart,
  type UnitStart,
  withoutActive,
} from './programs/unit-placement.ts';

/**
 * Plans a failover: fence the old primary, promote the standby, and start the programs there. To restore
 * writes first, the old node's units stop after the promotion, but before any start. A returned finding says
 * why `from` is not fenced yet.
 */
export function failover(
  group: GroupFacts,
  from: NodeFacts,
  to: NodeFacts,
  analysis: Analysis | undefined,
): Plan | Finding {
  const fence = fenceOldPrimary(group, from, analysis);
  if (fence.waitsFor !== undefined) return awaitFence(group, from, fence.power, fence.waitsFor);
  const [address, programs] = addressAndPrograms(group);
  const start = moveUnits(programs, to);
  const ipMove = address === undefined ? undefined : addressMove(address, from, to);
  const obstacle = start.blocked ?? ipMove?.blocked;
  // The expiry of the old primary's lease is known only once its replicas have left it, so the next pass reports it.
  const blocked =
    obstacle?.reason === Reason.UnitsNotProvedStopped && hasProvenLease(from) ? undefined : obstacle;
  const repoints = moveFollowers(group, { from, to, how: 'promote' });
  // If the old primary only refuses writes because it has no replica, it accepts them as soon as one
  // connects. So its replicas are repointed before the promotion.
  const repointsFirst = fence.byRefusal;
  return {
    actions: [
      ...fence.power,
      ...(ipMove?.earlyStops ?? []),
      ...fence.actions,
      ...admitForFailover(group, to),
      ...(repointsFirst ? repoints.map((action) => ({ ...action, beforePromotion: true })) : []),
      promotion(group, from, to),
      // The virtual IP moves without waiting for the programs to stop on the old primary.
      ...(ipMove?.actions ?? []),
      ...start.actions,
      ...revokeForFailover(group, to),
      ...(repointsFirst ? [] : repoints),
      { kind: 'persistRole', node: to.name },
    ],
    ...(blocked === undefined ? {} : { unitsBlocked: blocked }),
  };
}

/** Plans the wait for the fence. If a power action is due, it returns a plan, so that status records the failover. */
function awaitFence(
  group: GroupFacts,
  from: NodeFacts,
  power: readonly Effect[],
  finding: Finding,
): Plan | Finding {
  if (power.length === 0) return finding;
  const { blocked, ...retry } = blockedBy(finding);
  // A power-off is normal progress, so the wait counts as `blocked` only if none is due or the power fence has failed.
  const isPoweringOff = power.some(isPowerOff) && from.powerFence?.failure === undefined;
  const actions = [...power, ...stopDuplicates(group.nodes, from.name)];
  return { actions, ...retry, ...(isPoweringOff ? {} : { blocked }) };
}

interface AddressMove extends UnitStart {
  readonly earlyStops: readonly Effect[];
}

function addressMove(address: GroupFacts, from: NodeFacts, to: NodeFacts): AddressMove {
  const units = addressUnitsToStop(address, from, to);
  if (units.length === 0) return { earlyStops: [], ...moveUnits(address, to) };
  const stop: Effect = { kind: 'stopUnits', node: to.name, units };
  return { earlyStops: [stop], ...moveUnits(withoutActive(address, to.name), to) };
}

/** Returns the virtual IP units that an unfinished switchover left on `to`, if they must stop before the promotion. */
function addressUnitsToStop(address: GroupFacts, from: NodeFacts, to: NodeFacts): readonly string[] {
  // Such a unit takes the IP as soon as `to` is primary, so the old host must have removed it first. That is
  // certain if the old host's unit has stopped. If its Redis is a replica, its unit removes the IP by itself.
  const isRemoved = nodeOf(address, from.name).activeUnits?.length === 0;
  // safeguard: address-removed-first
  return from.replica !== undefined || isRemoved ? [] : (nodeOf(address, to.name).activeUnits ?? []);
}

function moveUnits(group: GroupFacts, { name }: NodeFacts): UnitStart {
  const to = nodeOf(group, name);
  const stops = stopsBeforeStart(group, to);
  const { actions, ...blocked } = startUnitsOn(group, to, stops);
  return { actions: [...stops, ...actions], ...blocked };
}

const promotion = (
  group: GroupFacts,
  from: NodeFacts,
  { name, data, replica, integrity }: NodeFacts,
): Effect => ({
  kind: 'promote',
  node: name,
  // A sync may soon replace better data if the old primary still answers as one, or if the recorded primary itself
  // follows a node with less data. The promotion must then interrupt that sync, instead of waiting for it.
  evenWhileSyncing: from.primary !== undefined || (from.name === name && followsOlderData(group, from)),
  ...(data === undefined ? {} : { expectedData: historyOf(data) }),
  // The old primary may send writes until it is fenced. If the replica rejects one, its error count rises, and the
  // promotion is refused. A replica that was chosen although it may already lack data is exempt from that check.
  ...(replica?.errorReplies !== undefined &&
    integrity?.fault === undefined && { knownErrorReplies: replica.errorReplies }),
  onlyIfPrimaryUnreachable: from.data === undefined,
  ...(group.status.internal?.primaryMaxMemoryBytes !== undefined && {
    primaryMaxMemoryBytes: group.status.internal.primaryMaxMemoryBytes,
  }),
});
