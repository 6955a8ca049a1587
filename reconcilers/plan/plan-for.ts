import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import { isTimer } from '../../crd/spec/unit-spec.ts';
import type { Effect, EffectOf } from '../action.ts';
import { blockedBy } from '../checklist.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { wantedPrograms } from '../facts/programs/held-units.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { behindSince } from '../facts/replication/sync-state.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { withoutWording, worded, wordingOf } from '../facts/wording.ts';
import { withFields } from '../fields.ts';
import type { Analysis } from '../primary/analysis.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { type Finding, Reason } from '../reasons.ts';
import type { Change } from '../transition/change.ts';
import { isUnderWay, openTransition, stepOf } from '../transition/open-transition.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import {
  admissibleNodes,
  admitOnly,
  revokeWhileDown,
  separatePrimaries,
  whyNotAdmitted,
} from './admission.ts';
import { failover } from './failover.ts';
import { refusedRole, restoreGuards } from './followers.ts';
import { pausedPlan, primaryToOpenWhileIdle } from './paused-plan.ts';
import type { Plan } from './plan.ts';
import { preserveStep, wouldBeWiped } from './preserve.ts';
import { stopDuplicates } from './programs/unit-placement.ts';
import { endUnits } from './programs/unit-stop.ts';
import { crashedRedisStarts } from './redis-starts.ts';
import { withSafeResyncs } from './resync-gate.ts';
import { closeRivals } from './rival-primaries.ts';
import { withSharedRewrites } from './settings/config-files.ts';
import { withBacklogFor } from './settings/raised-backlog.ts';
import { canLiftWait, liftWriteFence, openReplicas } from './settings/write-fence.ts';
import { endStandbyScripts } from './standby-scripts.ts';
import { steadyStatePlan } from './steady-state.ts';
import { switchOnAfterDrill, switchOnWrongNodes } from './switched-off.ts';
import { switchover } from './switchover.ts';

/**
 * Returns the actions of one pass: first the removal (`lift`) of the primary's write fence (`min-replicas-to-write`),
 * then the plan for the verdict on which node is primary, then the actions that are due in any state.
 */
export function planFor(group: GroupFacts, verdict: PrimaryVerdict): Plan {
  const lift = fenceLift(group, verdict);
  const plan = withSafeResyncs(group, mainPlan(group, verdict, lift));
  const finalActions = [
    ...(isContested(group, verdict, plan) ? closeRivals(group, verdict.change?.to ?? verdict.current) : []),
    ...endStandbyScripts(group, verdict),
    ...drillFault(group),
    ...switchOnWrongNodes(group),
    ...switchOnAfterDrill(group, plan.actions),
    ...allowStop(group, verdict, plan.actions),
  ];
  const actions = [...withSharedRewrites(plan.actions), ...finalActions];
  if (lift === undefined) return { ...plan, actions };
  // Status should first record that the lift outdates the config file. An urgent lift (`Plan.lift`) runs before that.
  const isUrgent = !canLiftWait(group, nodeOf(group, lift.node));
  return { ...plan, actions: [lift, ...actions], ...(isUrgent && { lift }) };
}

/** Whether the controller is in charge, but the plan settles on no primary. Rival primaries may then be closed. */
function isContested({ spec }: GroupFacts, { settled, blocked }: PrimaryVerdict, { actions }: Plan): boolean {
  if (settled || spec.paused || blocked?.reason === Reason.OtherFailoverAgent) return false;
  return !actions.some(({ kind }) => kind === 'promote' || kind === 'repoint');
}

/** Plans the lift of the write fence. The controller set it, so it lifts it even if paused or beside another agent. */
function fenceLift(group: GroupFacts, verdict: PrimaryVerdict): EffectOf<'applyConfig'> | undefined {
  const isIdle = group.spec.paused || verdict.blocked?.reason === Reason.OtherFailoverAgent;
  if (!isIdle && !verdict.settled) return undefined;
  const primary = isIdle ? primaryToOpenWhileIdle(group, verdict) : verdict.current;
  return primary === undefined ? undefined : liftWriteFence(group, nodeOf(group, primary));
}

function mainPlan(group: GroupFacts, verdict: PrimaryVerdict, lift: Effect | undefined): Plan {
  const { spec, nodes } = group;
  const { current, change, settled, remedy, analysis, blocked } = verdict;
  if (verdict.blocked?.reason === Reason.OtherFailoverAgent) return { actions: [] };
  // safeguard: paused
  if (spec.paused) return pausedPlan(group, verdict, lift);
  if (change !== undefined) return changePrimary(group, change, verdict.analysis);
  if (settled && current !== undefined) return steadyStatePlan(group, nodeOf(group, current), lift);
  // From here on, no primary is confirmed and none can be promoted yet. `group.held`: units stopped by
  // `understudy hold`.
  const heldUnits = group.held.map(({ name }) => name);
  const others = [
    ...stopDuplicates(nodes, current ?? spec.primary),
    ...nodes.flatMap((node) => endUnits(node, heldUnits, group.now)),
    ...openReplicas(nodes),
    ...(current === undefined ? separatePrimaries(group) : restoreGuards(group, nodeOf(group, current))),
    ...(current === undefined ? [] : revokeWhileDown(group, nodeOf(group, current))),
  ];
  // A stale primary has restarted without its newest data. A `remedy` tries to revive a Redis, such as by starting it.
  const isStale = current !== undefined && analysis?.reason === Reason.PrimaryRestartedStale;
  if (isStale && blocked?.reason === Reason.NoEligibleCandidate) {
    const plan = preserveAndResync(group, nodeOf(group, current), blocked);
    return { ...plan, actions: [...others, ...plan.actions, ...(remedy === undefined ? [] : [remedy])] };
  }
  if (remedy !== undefined) return { actions: [...others, remedy] };
  // A group's first choice of primary waits for every node. With two down, one might resync old data from the
  // one we start.
  const isFirstChoice = current === undefined && nodes.filter(({ data }) => data === undefined).length <= 1;
  // So start a crashed Redis only if that choice waits for it alone, or if a restarted primary waits for its standby.
  if (!isFirstChoice && analysis?.reason !== Reason.PrimaryUnverified) return { actions: others };
  const { actions, repairs } = crashedRedisStarts(group);
  return { actions: [...others, ...actions], ...(repairs.length === 0 ? {} : { repairs }) };
}

/**
 * Preserves and resyncs the replicas of a primary that restarted without their data. `refusal`: why none may take over.
 */
function preserveAndResync(group: GroupFacts, primary: NodeFacts, refusal: Finding): Plan {
  // A standby that is shutting down keeps its data, and the primary then waits for its return.
  if (!group.nodes.some(isGuarded) || group.nodes.some(({ isLeaving }) => isLeaving)) return { actions: [] };
  const preservations = group.nodes.flatMap((node) => whyNotAdmitted(group, node, primary) ?? []);
  const actions = [
    ...admitOnly(primary, admissibleNodes(group, primary)),
    ...preservations.flatMap(({ action }) => action ?? []),
  ];
  const [first] = preservations;
  if (first === undefined) return { actions };
  const { finding, retryInMs } = first;
  const blocked = { ...withoutWording(finding), ...worded(wordingOf(refusal), finding) };
  return { actions, blocked, ...(retryInMs === undefined ? {} : { retryInMs }) };
}

/**
 * Injects a drill's fault. This happens once, in the pass that records the step: the next pass records another step.
 */
function drillFault({ status, spec }: GroupFacts): Effect[] {
  const drill = status.drills?.open;
  if (drill?.step !== 'Strike') return [];
  const { kind, from: node } = drill;
  if (kind === 'power-off') return [{ kind: 'cutPower', node }];
  // A run of a timer's job that was killed would not be repeated.
  const services = spec.units.map(({ name }) => name).filter((name) => !isTimer(name));
  const units = kind === 'kill-redis' ? [redisUnitOf(spec, node)] : services;
  return [{ kind: 'kill', node, units }];
}

/** How long (ms) a stopping primary's host waits for an absent standby: longer than a reboot takes. */
const standbyWaitMs = 60_000;

/** Lets Redis stop on hosts that delay their shutdown for a switchover, once there is nothing more to wait for. */
function allowStop(
  group: GroupFacts,
  { current, change }: Pick<PrimaryVerdict, 'current' | 'change'>,
  planned: readonly Effect[],
): EffectOf<'allowStop'>[] {
  const isBusy = ({ name }: NodeFacts) =>
    change !== undefined || planned.some((action) => 'node' in action && action.node === name);
  const mayStop = (node: NodeFacts): boolean => {
    if (group.spec.paused) return true;
    if (isBusy(node)) return false;
    return node.name === current ? hasNoStandby(group, node) : node.primary === undefined;
  };
  return group.nodes
    .filter((node) => node.host.state === 'answers' && node.host.leaving === 'waits' && mayStop(node))
    .map(({ name: node }) => ({ kind: 'allowStop', node }));
}

/**
 * Whether no standby is worth waiting for. A shutdown stops the programs first, and from then on the wait is downtime.
 */
function hasNoStandby(group: GroupFacts, primary: NodeFacts): boolean {
  const { nodes, spec, now } = group;
  const programs = wantedPrograms(group);
  const areProgramsDown =
    programs.length > 0 && !programs.some(({ name }) => primary.activeUnits?.includes(name));
  return othersThan(nodes, primary).every((node) => {
    const awayMs = observedMs(group, behindSince(node.memory.sync) ?? now);
    const isUnreachable = node.data === undefined && awayMs >= spec.failover.unreachableAfterSeconds * 1000;
    const isAway = node.isLeaving || isUnreachable;
    return node.isDrained || (isAway && areProgramsDown) || awayMs >= standbyWaitMs;
  });
}

/** Plans a switchover or failover. For a new one, `opened` is the status that records it under a new epoch. */
function changePrimary(group: GroupFacts, change: Change, analysis: Analysis | undefined): Plan {
  const { spec, nodes } = group;
  const from = nodeOf(group, change.from);
  const to = nodeOf(group, change.to);
  const preservation = change.how === 'promote' ? preserveBeforePromotion(group, from, to) : undefined;
  if (preservation !== undefined) return preservation;
  const opensSwitchover = change.how === 'handOver' && !isUnderWay(group, change);
  const status = opensSwitchover ? withBacklogFor(group, to) : group.status;
  const steps =
    change.how === 'handOver'
      ? switchover({ ...group, status }, from, to)
      : failover(group, from, to, analysis);
  if ('reason' in steps) return { actions: stopDuplicates(nodes, from.name), ...blockedBy(steps) };
  if (isUnderWay(group, change)) {
    const blocked = refusedRole(to);
    return blocked === undefined ? steps : { ...steps, blocked };
  }
  const transition = openTransition(group, change, stepOf(steps.actions));
  const opened = {
    ...status,
    epoch: transition.epoch,
    transition,
    // What the controller does by itself overrides the last request. The primary moves again only after a new request.
    ...(isAutomatic(change) ? { lastRequestedPrimary: spec.primary } : {}),
    // A demoted primary that becomes primary again continues from its present replication ID. If that were
    // not recorded, its next ID would look as if it had come back without its data.
    ...(from.name === to.name && to.data !== undefined
      ? { primaryReplicationId: to.data.replicationId }
      : {}),
  };
  return { ...steps, opened };
}

const isAutomatic = ({ kind, cause }: Change): boolean =>
  kind === 'Failover' || switchoverCause(cause).request === 'overrides';

/** Preserves data that only a replica of the new primary has. The replica would lose it right after the promotion. */
function preserveBeforePromotion(group: GroupFacts, from: NodeFacts, to: NodeFacts): Plan | undefined {
  const [pending] = othersThan(group.nodes, to)
    .filter((node) => wouldBeWiped(group, node, to))
    .flatMap((node) => preserveStep(group, node, to.name) ?? []);
  if (pending === undefined) return undefined;
  const { finding: blocked, action, retryInMs } = pending;
  const actions = [...stopDuplicates(group.nodes, from.name), ...(action === undefined ? [] : [action])];
  return withFields<Plan>({ actions, blocked }, { retryInMs });
}
