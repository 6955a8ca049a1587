import type { Status } from '../crd/status.ts';
import type { Action } from './action.ts';
import { withDrill } from './drill/drill-progress.ts';
import { derive, withMemory, withStatus } from './facts/derive.ts';
import type { GroupFacts } from './facts/group-facts.ts';
import type { Memory } from './facts/memory.ts';
import { withAbsentPods } from './facts/pods.ts';
import { withGateProofs } from './facts/programs/gate-proofs.ts';
import { epochOf, type Situation } from './facts/situation.ts';
import { fencesAfter } from './fencing/fence-commands.ts';
import { withFields } from './fields.ts';
import { withKeyCollapse } from './findings/key-collapse.ts';
import { noteProbe } from './note-probe.ts';
import { afterDeliveries, withNotices } from './notices/with-notices.ts';
import type { Plan } from './plan/plan.ts';
import { planFor } from './plan/plan-for.ts';
import { repetitionsAfter, withoutBackedOff } from './plan/repeated-actions.ts';
import { withEarlierSettings } from './plan/settings/apply-imposed.ts';
import { withNewPassword } from './plan/settings/password-rotation.ts';
import { isRiskyLift } from './plan/settings/write-fence.ts';
import { withSnapshotQuestion } from './plan/snapshot-question.ts';
import { decidePrimary, isServing, type PrimaryVerdict } from './primary/decide-primary.ts';
import { withLeftFaults } from './primary/left-faults.ts';
import { recordVerdict } from './primary/record-verdict.ts';
import { Reason } from './reasons.ts';
import { withOutage } from './report/downtime/outage.ts';
import { withSettling } from './report/downtime/settling.ts';
import { isMomentary, isWorthWriting } from './report/is-worth-writing.ts';
import { askedWait, nextProbe, waitsOf } from './report/next-probe.ts';
import { withBackup } from './report/schedule-findings.ts';
import { nodeStatuses, reportStatus } from './report/status-report.ts';
import { withoutExpired } from './requests/expired-overrides.ts';
import { afterRestore, planOfRestore, verdictOfRestore, withLastResort } from './restore/around-restore.ts';
import { withRequestedRestore } from './restore/open-restore.ts';
import { withRestore } from './restore/restore-progress.ts';
import { withoutSidelined, withReleasedNodes } from './restore/sidelined.ts';
import { withRollout } from './rollout/rollout.ts';
import { closeTransition, isFinished } from './transition/close-transition.ts';
import { withTakeoverEpoch } from './transition/open-transition.ts';
import { withProgress } from './transition/progress.ts';
import { withoutFailedChange } from './transition/roll-back.ts';

export interface Decision {
  readonly verdict: PrimaryVerdict;
  readonly plan: Plan;
  /** What to execute, in order. `record` writes status, and only turning off `min-replicas-to-write` may precede it. */
  readonly actions: readonly Action[];
  /** All actions are done under this epoch: a node that has seen a higher one refuses. */
  readonly epoch: number;
  readonly status: Status;
  readonly memory: Memory;
  /** The delay (ms) until the next probe, even if nothing reports a change. undefined: the usual interval. */
  readonly lookAgainInMs?: number;
}

/** The steps that advance long-running work in status, in order. Of two conflicting requests, the earlier step wins. */
const recordedWork: readonly ((group: GroupFacts) => Status)[] = [
  withoutFailedChange,
  withKeyCollapse,
  // A backup comes early because it has begun already, outside the loop.
  withBackup,
  withReleasedNodes,
  withRestore,
  withRequestedRestore,
  withEarlierSettings,
  withNewPassword,
  withGateProofs,
  withDrill,
  withRollout,
];

/**
 * Decides one pass: derives the facts, chooses the primary, plans the actions and computes status.
 *
 * It is pure. The same situation gives the same decision, so a command can predict the controller, and a
 * report can be replayed. It acts on the state that it is given, never on what has changed: the caller may
 * skip a pass, repeat one, or lose `memory` at any time.
 *
 * The caller runs `actions` in order and under `epoch`, stops if `record` fails, and hands `memory` to the
 * next pass. It need not finish them, since that pass plans whatever is left.
 */
export function reconcile(situation: Situation): Decision {
  const facts = advanceRecordedWork(gatherFacts(situation));
  const verdict = choosePrimary(facts);
  const group = recordVerdict(facts, verdict, nodeStatuses(facts, verdict.current));
  const plan = planActions(group, verdict);
  const changed = withStatus(group, plan.opened ?? closeIfDone(situation, { group, verdict, plan }));
  const outcome = withSnapshotQuestion(changed, { verdict, plan, asked: situation.overrides });
  const withFences = withMemory(group, fencesAfter(group, plan.actions, situation.status));
  const counted = withMemory(withFences, repetitionsAfter(withFences, plan, epochOf(outcome)));
  const planned = { group: counted, verdict, plan, outcome };
  const { status, memory } = report(situation, planned);
  return buildDecision(situation, { ...planned, group: { ...counted, memory } }, status);
}

/** What a controller decides: it first takes over a change that another has begun, and then reconciles. */
export const decide = (situation: Situation): Decision => takeOver(situation) ?? reconcile(situation);

const choosePrimary = (group: GroupFacts): PrimaryVerdict =>
  verdictOfRestore(group) ?? withLastResort(group, decidePrimary(withoutSidelined(group)));

function planActions(group: GroupFacts, verdict: PrimaryVerdict): Plan {
  const ofRestore = planOfRestore(group, verdict);
  if (ofRestore !== undefined) return ofRestore;
  if (isServing(verdict)) return afterRestore(group, planFor(group, verdict));
  return planFor(withoutSidelined(group), verdict);
}

interface Planned {
  readonly group: GroupFacts;
  readonly verdict: PrimaryVerdict;
  readonly plan: Plan;
  /** Status with the change of primary that the plan begins or ends, and the nodes that wait for `accept-data-of`. */
  readonly outcome: Status;
}

function gatherFacts(situation: Situation): GroupFacts {
  const current = withoutExpired(situation);
  return withProbe(derive({ ...current, status: afterDeliveries(current, situation.observation.sinks) }));
}

const advanceRecordedWork = (facts: GroupFacts): GroupFacts =>
  recordedWork.reduce((group, step) => withStatus(group, step(group)), facts);

function report(
  situation: Situation,
  { group, verdict, plan, outcome }: Planned,
): Pick<Decision, 'status' | 'memory'> {
  const changed = withStatus(group, outcome);
  const after = withStatus(changed, withLeftFaults(changed));
  const reported = reportStatus(after, { verdict, plan, asked: situation.overrides });
  const { status: before } = situation;
  const settling = withSettling({ group: { ...after, status: reported }, verdict, before });
  const status = withSource(situation, withAbsentPods(after, before, settling));
  const accounted = withOutage({ ...after, status, before, previous: situation.memory, verdict });
  return { ...accounted, status: withNotices(situation, accounted.status) };
}

/** Updates `status.source`, the state of the Git repository that the spec comes from. */
function withSource({ observation }: Situation, { source: recorded, ...status }: Status): Status {
  const { source = recorded ?? 'none' } = observation;
  return source === 'none' ? status : { ...status, source };
}

/** Leaves out the actions in backoff, and adds the status write, if one is due, and the time of the next probe. */
function buildDecision(
  situation: Situation,
  { group, verdict, plan, outcome }: Planned,
  status: Status,
): Decision {
  const hasChanged = isWorthWriting(situation.status, status, situation.wall);
  const defersWrite =
    hasChanged && plan.actions.length === 0 && isMomentary(situation.status, group, verdict);
  const duePlan = withoutBackedOff(group, plan);
  const waits = waitsOf(group, verdict, duePlan, defersWrite);
  // If lifting the write fence risks a split brain, first write status, even unchanged, to prove this controller leads.
  const needsStore =
    situation.isElected === true && duePlan.actions.some((action) => isRiskyLift(group, action));
  // Only a recorded change makes another controller rely on the write fence. Without one, the lift need not
  // wait for status.
  const mayPrecede = !needsStore && hasStablePrimary(situation, status);
  const earlyLift = duePlan.actions.filter((action) => action === plan.lift && mayPrecede);
  const rest = duePlan.actions.filter((action) => !earlyLift.includes(action));
  // safeguard: record-first
  const recorded =
    (hasChanged && !defersWrite) || needsStore ? [recordAction(situation.status, status), ...rest] : rest;
  return {
    verdict,
    plan,
    actions: [...earlyLift, ...recorded],
    epoch: epochOf(outcome),
    status,
    ...nextProbe({ memory: memoryAfter(group, verdict), now: group.now }, waits),
  };
}

/** True if the primary and the epoch stay the same in this pass, and status certainly has no open change. */
const hasStablePrimary = ({ status: before, memory }: Situation, after: Status): boolean =>
  before.currentPrimary === after.currentPrimary &&
  epochOf(before) === epochOf(after) &&
  before.transition === undefined &&
  memory.isChangeInDoubt !== true;

/** Takes over a change of primary that another controller began, by raising its epoch. undefined: there is none. */
function takeOver(situation: Situation): Decision | undefined {
  if (situation.status.transition === undefined) return undefined;
  const facts = derive(situation);
  const status = withTakeoverEpoch(facts);
  if (status === undefined) return undefined;
  const group = withProbe(facts);
  return {
    verdict: decidePrimary(group),
    // This replaces `reconcile` for one pass, and acts on nothing that this probe shows.
    plan: { actions: [] },
    actions: [{ kind: 'record', status, opens: true }],
    epoch: epochOf(status),
    status,
    ...nextProbe(group, [askedWait(1)]),
  };
}

const withProbe = (group: GroupFacts): GroupFacts => withMemory(group, noteProbe(group));

/** Closes the change of primary in status if it has finished. While the group is paused, it stays open. */
function closeIfDone({ observation }: Situation, { group, verdict, plan }: Omit<Planned, 'outcome'>): Status {
  const mayClose = !group.spec.paused && verdict.change === undefined && observation.isPlacingUnits !== true;
  return mayClose && isFinished(group, plan.actions) ? closeTransition(group) : group.status;
}

function recordAction(before: Status, status: Status): Action {
  const { transition } = status;
  const opens = transition !== undefined && transition.epoch !== before.transition?.epoch;
  return { kind: 'record', status, ...(opens ? { opens } : {}) };
}

/** Returns the next memory. It tracks the open change, even another controller's, once the target is the primary. */
function memoryAfter({ status, memory, now }: GroupFacts, verdict: PrimaryVerdict): Memory {
  const open = status.transition;
  const isPrimary = isServing(verdict) && open?.to === verdict.current;
  const refusesOverFiles = verdict.blocked?.reason === Reason.FilesDiffer || undefined;
  return withFields(isPrimary ? withProgress(memory, open, now) : memory, { refusesOverFiles });
}
