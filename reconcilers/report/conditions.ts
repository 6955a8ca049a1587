import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { Internal } from '../../crd/status/internal-status.ts';
import type { Condition } from '../../crd/status.ts';
import { joined } from '../facts/advice.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { pausedFinding } from '../findings/group-state.ts';
import {
  causeIn,
  type Found,
  findingsForStatus,
  isAcknowledged,
  isSameFinding,
  type Pass,
} from '../findings/reported.ts';
import type { Plan } from '../plan/plan.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { type ConditionType, type Finding, Reason } from '../reasons.ts';
import { findingList, partsOfReady } from './finding-list.ts';
import { guardDoubts } from './guard-findings.ts';
import { passRecord } from './pass-record.ts';
import { formatTime } from './quantities.ts';
import { whyNotCompared } from './settings-alike.ts';

type State = Pick<Condition, 'status'> & Finding;

/** How one condition is computed from the findings (detected faults) that keep it from being True. */
interface View {
  /** Whether the group has this condition. Default: every group has it. */
  readonly applies?: (group: GroupFacts) => boolean;
  /** Returns the reason and message when there are findings. Default: those of the first finding. */
  readonly summary?: (findings: readonly [Found, ...Found[]], group: GroupFacts) => Found;
  /** Returns the state when there are no findings: True, or Unknown if the checks could not run. */
  readonly otherwise: (pass: Pass) => State;
}

const yes = (reason: Reason, message: string): State => ({ status: 'True', reason, message });
const unknown = (reason: Reason, message: string): State => ({ status: 'Unknown', reason, message });
const mergeFindings = (findings: readonly [Found, ...Found[]]): Found => ({
  reason: findings[0].reason,
  ...joined(findings, '\n'),
});

/** The rule for each condition, in the order of `status.conditions`. Ready comes before them, and Paused after. */
const rules: Readonly<Record<Exclude<ConditionType, 'Ready' | 'Paused'>, View>> = {
  PrimaryAvailable: {
    otherwise: ({ verdict }) => yes(Reason.PrimaryAlive, `${verdict.current} answers as the primary.`),
  },
  PrimaryAsRequested: {
    otherwise: ({ group }) =>
      yes(Reason.AsRequested, `${group.spec.primary} is primary, as spec.primary asks.`),
  },
  ReplicaInSync: {
    summary: (findings, group) => {
      const fault = findings.find(({ subject: name = '' }) => !nodeOf(group, name).isDrained);
      const reason = findings.length < group.nodes.length - 1 ? fault?.reason : fault && Reason.NoReplica;
      return { ...mergeFindings(findings), reason: reason ?? Reason.NodeDrained };
    },
    otherwise: ({ primary }) => {
      if (primary === undefined) return unknown(Reason.NoPrimaryKnown, 'No primary is known.');
      if (primary.primary !== undefined) return yes(Reason.InSync, 'Every replica is connected and in sync.');
      const message = `${primary.name} does not answer as the primary, so no replica can be in sync with it.`;
      return unknown(Reason.PrimaryNotAnswering, message);
    },
  },
  UnitsPlaced: {
    otherwise: ({ group: { spec, held }, verdict, primary }) => {
      if (spec.units.length === 0) return yes(Reason.NoUnits, 'The group has no units.');
      if (primary === undefined || !verdict.settled)
        return unknown(Reason.UnitsWaitForPrimary, 'Units start when it is clear which node is primary.');
      const except =
        held.length === 0 ? '' : `, except ${held.map(({ name }) => name).join(', ')}, which you hold`;
      return yes(Reason.Placed, `Every unit runs on ${primary.name} and nowhere else${except}.`);
    },
  },
  ProgramsAlive: {
    applies: (group) => group.spec.units.some(({ heartbeat }) => heartbeat),
    otherwise: () => yes(Reason.ProgramsAlive, 'Every program with a heartbeat gives signs of life.'),
  },
  FailoverReady: {
    summary: (findings, { spec }) => {
      const unacknowledged = findings.filter((one) => !isAcknowledged(spec, one));
      const [first = findings[0], ...others] = unacknowledged;
      // Append WriteFenceUnproven: the fault behind it comes first, but does not say what a failover would cost.
      const cost = others.filter(({ reason }) => reason === Reason.WriteFenceUnproven);
      return cost.length === 0 ? first : { ...first, ...joined([first, ...cost], '\n') };
    },
    otherwise: () => yes(Reason.WouldSucceed, 'A failover would succeed now.'),
  },
  SettingsAlike: {
    summary: mergeFindings,
    otherwise: ({ group, primary }) => {
      const why = whyNotCompared(group, primary);
      return why === undefined
        ? yes(Reason.SettingsSame, 'All nodes have the same settings and users.')
        : unknown(Reason.SettingsNotCompared, why);
    },
  },
  ResyncGuarded: {
    applies: (group) =>
      group.nodes.some(({ data }) => data?.guard !== undefined) &&
      (!group.spec.paused || group.status.currentPrimary !== undefined),
    summary: mergeFindings,
    otherwise: ({ group }) => {
      const doubts = guardDoubts(group);
      return doubts.length === 0
        ? yes(
            Reason.ResyncGuardAvailable,
            'Replicas resync only from a primary that the controller has checked.',
          )
        : unknown(Reason.ResyncGuardUnverified, doubts.join('\n'));
    },
  },
  DrillsPass: {
    applies: (group) => group.spec.drill !== undefined,
    otherwise: ({ group: { status } }) =>
      status.drills?.lastPassTime === undefined
        ? yes(Reason.NoDrillYet, 'The schedule is in force, and no drill was due yet.')
        : yes(Reason.DrillPassed, `The last good drill was on ${formatTime(status.drills.lastPassTime)}.`),
  },
  BackupsGood: {
    applies: (group) => group.spec.backup?.schedule !== undefined,
    otherwise: ({ group: { status } }) =>
      status.backups?.lastGoodTime === undefined
        ? yes(Reason.NoBackupYet, 'The schedule is in force, and no backup was due yet.')
        : yes(
            Reason.BackupMade,
            `The last good backup on record was made on ${formatTime(status.backups.lastGoodTime)}.`,
          ),
  },
  NotificationsDelivered: {
    applies: (group) => (group.spec.notify ?? []).length > 0,
    summary: mergeFindings,
    otherwise: () => yes(Reason.Delivered, 'Every sink takes its messages.'),
  },
};

const ruleTypes = Object.keys(rules) as (keyof typeof rules)[];

/** Returns the findings of one condition. A condition is read alone, so each message also names its root cause. */
const findingsOf = (found: readonly Found[], type: ConditionType): Found[] =>
  found
    .filter(({ condition }) => condition === type)
    .map((one) => {
      const { message, cause } = found.find((first) => isSameFinding(first, one)) ?? one;
      const why = causeIn(found, { cause });
      return { ...one, message: why === undefined ? message : `${message} ${why.message}` };
    });

function stateOf({ summary, otherwise }: View, [first, ...others]: readonly Found[], pass: Pass): State {
  if (first === undefined) return otherwise(pass);
  const status = first.isUncertain === true ? 'Unknown' : 'False';
  return { ...(summary?.([first, ...others], pass.group) ?? first), status };
}

/**
 * Computes Ready. Its reason is the first of: an overriding finding, a primary fault, a failed part, its own finding.
 */
function ready(found: readonly Found[], states: ReadonlyMap<ConditionType, State>): State {
  const findings = findingsOf(found, 'Ready');
  // A heartbeat that cannot be read says nothing against the programs.
  const failedPart = partsOfReady
    .map((type) => states.get(type))
    .find((state) => state && state.status !== 'True' && state.reason !== Reason.HeartbeatUnreadable);
  // The last finding says why no standby takes over, which helps more than the first: what is wrong with the primary.
  const outage = findingsOf(found, 'PrimaryAvailable').at(-1);
  const cause = findings.find(({ overrides }) => overrides) ?? outage ?? failedPart ?? findings[0];
  if (cause === undefined) return yes(Reason.Converged, 'Healthy');
  // If another finding overrides the primary's, append the latter's command: writes may be down until it is run.
  const hidesRemedy = outage?.remedies !== undefined && cause !== outage;
  return { ...cause, ...(hidesRemedy ? joined([cause, outage], '\n') : {}), status: 'False' };
}

const pausedState = (group: GroupFacts): State =>
  group.spec.paused
    ? { status: 'True', ...pausedFinding(group) }
    : { status: 'False', reason: Reason.NotPaused, message: 'The group is not paused.' };

type Moment = Pick<GroupFacts, 'status' | 'generation' | 'now' | 'wall'>;

/** Builds an entry of `status.conditions`. `lastTransitionTime` changes only when the condition's status does. */
export function asCondition(at: Moment, type: string, { status, reason, message }: State): Condition {
  const before = at.status.conditions?.find((condition) => condition.type === type);
  const lastTransitionTime = before?.status === status ? before.lastTransitionTime : stamp(at.wall, at.now);
  return { type, status, reason, message, observedGeneration: at.generation, lastTransitionTime };
}

interface Report {
  readonly conditions: Condition[];
  readonly findings: ReportedFinding[];
  /** True if a finding asks the operator to run `accept-data-of`, which gives up the other nodes' data. */
  readonly asksForData: boolean;
  readonly record: Internal;
}

/**
 * Runs all checks, and returns `status.findings`, `status.conditions` and, as `record`, fields for `status.internal`.
 */
export function conditionsOf(group: GroupFacts, verdict: PrimaryVerdict, plan: Plan): Report {
  const primary = verdict.current === undefined ? undefined : nodeOf(group, verdict.current);
  const pass = { group, verdict, primary, plan };
  const types = ruleTypes.filter((type) => rules[type].applies?.(group) ?? true);
  const found = findingList(pass, ['Ready', ...types]);
  const states = new Map(types.map((type) => [type, stateOf(rules[type], findingsOf(found, type), pass)]));
  // Hide a True ResyncGuarded while paused: a `pause` command may wait until it is no longer True.
  if (group.spec.paused && states.get('ResyncGuarded')?.status === 'True') states.delete('ResyncGuarded');
  const all = [['Ready', ready(found, states)] as const, ...states, ['Paused', pausedState(group)] as const];
  return {
    conditions: all.map(([type, state]) => asCondition(group, type, state)),
    findings: findingsForStatus(group.spec, found),
    asksForData: all.some(([, state]) => state.asksForData === true),
    record: passRecord(pass, found, states.get('ResyncGuarded')?.status),
  };
}
