import type { Notice } from '../../crd/notice-status.ts';
import type { NoticeKind } from '../../crd/spec/notify-spec.ts';
import type { Condition, Status } from '../../crd/status.ts';
import { withCause } from '../findings/current.ts';
import type { ConditionType } from '../reasons.ts';
import { Reason } from '../reasons.ts';

/** Something that is wrong now, in the words of a message. */
export interface Finding {
  readonly reason: string;
  readonly kind: NoticeKind;
  readonly severity: Notice['severity'];
  readonly title: string;
  readonly text: string;
}

type Conditions = (type: ConditionType) => Condition | undefined;

/** well: it is not so, or no longer. unclear: nobody can say now, so nothing is told, neither the one nor the other. */
type Judgement = Finding | 'well' | 'unclear';

/** One kind of trouble that people are told of when it lasts. */
export interface Row {
  readonly subject: string;
  /** How long (ms) it must last; absent: as the sink has it (afterSeconds). */
  readonly graceMs?: number;
  /** It is told again when it has another reason: then another command may help. */
  readonly toldAgain?: true;
  /** Acknowledging every finding of this condition silences the row. */
  readonly condition?: ConditionType;
  /** The message when it is over. */
  readonly over: string;
  readonly judge: (conditions: Conditions, status: Status) => Judgement;
}

const unusable: readonly string[] = [Reason.SpecInvalid, Reason.Unconnected, Reason.OtherController];
/** Units on their way. That ends by itself, or with another reason. */
const inMotion: readonly string[] = [Reason.UnitsStarting, Reason.UnitsStopping];
/** The change of primary tells these itself, or a person has just asked for them. */
const toldElsewhere: readonly string[] = [
  Reason.FailedOver,
  Reason.SwitchoverFailed,
  Reason.RetryingLater,
  Reason.NodeDrained,
  Reason.NodeStopping,
  Reason.Paused,
  Reason.SwitchoverInProgress,
  Reason.FailoverInProgress,
  Reason.FailbackInProgress,
  Reason.AdoptionInProgress,
  Reason.RolloutInProgress,
];

const isUnseen = (condition: Condition | undefined): boolean =>
  condition === undefined || unusable.includes(condition.reason);
const hasNoPrimary = (conditions: Conditions): boolean => conditions('PrimaryAvailable')?.status !== 'True';

/** In the order of urgency. A row is unclear while a row above it explains it. */
export const troubleTable: readonly Row[] = [
  {
    subject: 'settings',
    graceMs: 30_000,
    toldAgain: true,
    over: 'Understudy uses the present settings again',
    judge: (conditions) => {
      const ready = conditions('Ready');
      if (ready === undefined || !unusable.includes(ready.reason)) return 'well';
      const { reason, message } = ready;
      // While the other conditions are known, the controller works with the last settings that were valid.
      const meanwhile = isUnseen(conditions('PrimaryAvailable'))
        ? ''
        : '\nUntil then the last valid settings hold: a failover still happens.';
      const text = `${message}${meanwhile}`;
      const title = 'Understudy cannot use the present settings';
      return { reason, kind: 'ActionNeeded', severity: 'warning', title, text };
    },
  },
  {
    subject: 'primary',
    graceMs: 30_000,
    toldAgain: true,
    over: 'The primary takes writes again',
    judge: (conditions) => {
      const [available, ready] = [conditions('PrimaryAvailable'), conditions('Ready')];
      if (available === undefined || isUnseen(available)) return 'unclear';
      if (available.status === 'True') return 'well';
      const isRefused = available.reason === Reason.PrimaryIsolatedFromController;
      const title = isRefused ? 'Understudy cannot reach the primary' : 'No primary takes writes';
      const text = withCause(available, ready ?? available).message;
      const reason = ready?.reason ?? available.reason;
      return { reason, kind: 'ActionNeeded', severity: 'critical', title, text };
    },
  },
  {
    subject: 'second-primary',
    graceMs: 30_000,
    over: 'Only one node takes writes again',
    judge: (conditions, { currentPrimary: primary, transition, nodes = [] }) => {
      if (primary === undefined || transition !== undefined || hasNoPrimary(conditions)) return 'unclear';
      const others = nodes.filter(({ name, role }) => role === 'primary' && name !== primary);
      if (others.length === 0) return 'well';
      const names = others.map(({ name }) => name).join(' and ');
      const [paused, ready] = [conditions('Paused'), conditions('Ready')];
      const next = paused?.status === 'True' ? paused.message : (ready?.message ?? '');
      return {
        reason: Reason.SplitBrainUndecided,
        kind: 'ActionNeeded',
        severity: 'critical',
        title: 'Two nodes take writes',
        text: `${primary} is the primary, but ${names} would take writes, too. What is written there is missing on ${primary}. ${next}`,
      };
    },
  },
  {
    subject: 'units',
    graceMs: 30_000,
    toldAgain: true,
    over: 'Every program runs again',
    judge: (conditions) => {
      const placed = conditions('UnitsPlaced');
      if (placed === undefined || placed.status === 'Unknown' || hasNoPrimary(conditions)) return 'unclear';
      if (placed.status === 'True') return 'well';
      const { reason, message: text } = placed;
      if (inMotion.includes(reason)) return 'unclear';
      if (reason === Reason.UnitsNotProvedStopped)
        return {
          reason,
          kind: 'ActionNeeded',
          severity: 'critical',
          title: 'The programs wait for your answer',
          text,
        };
      const title =
        reason === Reason.UnitsMisplaced
          ? 'Programs run on a node that is not the primary'
          : 'A program does not run';
      return { reason, kind: 'ProgramTrouble', severity: 'critical', title, text };
    },
  },
  {
    subject: 'second-copy',
    graceMs: 5_000,
    over: 'Every program runs once again',
    judge: (conditions) => {
      const alive = conditions('ProgramsAlive');
      if (alive?.status !== 'False' || alive.reason !== Reason.RunsElsewhere) return 'well';
      const { reason, message: text } = alive;
      const title = 'A second copy of a program runs';
      return { reason, kind: 'ProgramTrouble', severity: 'critical', title, text };
    },
  },
  {
    subject: 'programs',
    // That it was restarted is told at once (change-notices.ts). This is for one that still hangs.
    graceMs: 30_000,
    toldAgain: true,
    over: 'Every program gives signs of life again',
    judge: (conditions) => {
      const alive = conditions('ProgramsAlive');
      if (alive === undefined) return 'well';
      if (alive.status === 'Unknown' || hasNoPrimary(conditions)) return 'unclear';
      if (alive.status === 'True' || alive.reason === Reason.RunsElsewhere) return 'well';
      const { reason, message: text } = alive;
      return { reason, kind: 'ProgramTrouble', severity: 'critical', title: 'A program hangs', text };
    },
  },
  {
    subject: 'request',
    condition: 'PrimaryAsRequested',
    graceMs: 60_000,
    toldAgain: true,
    over: 'No request waits any more',
    judge: (conditions) => {
      const asked = conditions('PrimaryAsRequested');
      if (isUnseen(asked) || asked === undefined || hasNoPrimary(conditions)) return 'unclear';
      if (asked.status !== 'False' || toldElsewhere.includes(asked.reason)) return 'well';
      const { reason, message: text } = asked;
      const title = 'The requested primary cannot take over';
      return { reason, kind: 'ActionNeeded', severity: 'warning', title, text };
    },
  },
  {
    subject: 'protection',
    condition: 'FailoverReady',
    toldAgain: true,
    over: 'Protected again: a failover would succeed now',
    judge: (conditions) => {
      const ready = conditions('FailoverReady');
      if (isUnseen(ready) || ready === undefined || hasNoPrimary(conditions)) return 'unclear';
      // Who drains a node knows that it does not take over.
      if (ready.reason === Reason.NodeDrained) return 'unclear';
      if (ready.status !== 'False') return ready.status === 'True' ? 'well' : 'unclear';
      const paused = conditions('Paused');
      const why = paused?.status === 'True' ? paused.message : ready.message;
      const text = `If the primary fails now, no other node takes over by itself. ${why}`;
      const title = 'No failover is possible';
      return { reason: ready.reason, kind: 'ProtectionLost', severity: 'warning', title, text };
    },
  },
  {
    subject: 'drills',
    condition: 'DrillsPass',
    over: 'Drills pass again',
    judge: (conditions) => {
      const drills = conditions('DrillsPass');
      // One that has just failed is told by itself.
      if (drills?.status !== 'False' || drills.reason === Reason.DrillFailed) return 'well';
      const { reason, message: text } = drills;
      return { reason, kind: 'ActionNeeded', severity: 'warning', title: 'No drill has passed lately', text };
    },
  },
  {
    subject: 'backups',
    condition: 'BackupsGood',
    over: 'There is a good backup again',
    judge: (conditions) => {
      const backups = conditions('BackupsGood');
      if (backups?.status !== 'False') return 'well';
      const { reason, message: text } = backups;
      return { reason, kind: 'ActionNeeded', severity: 'warning', title: 'There is no good backup', text };
    },
  },
  {
    subject: 'sinks',
    condition: 'NotificationsDelivered',
    // Most services are back by then.
    graceMs: 600_000,
    over: 'Messages arrive everywhere again',
    judge: (conditions) => {
      const arrive = conditions('NotificationsDelivered');
      if (arrive?.status !== 'False') return 'well';
      const { reason, message: text } = arrive;
      const title = 'Some messages do not arrive';
      return { reason, kind: 'ActionNeeded', severity: 'warning', title, text };
    },
  },
];

export function judgeRow({ judge }: Row, status: Status): Judgement {
  const { conditions = [] } = status;
  return judge((type) => conditions.find((condition) => condition.type === type), status);
}
