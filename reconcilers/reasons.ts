import type { MessageParts, Remedy, Severity } from '../crd/status/finding-status.ts';
import { catalogue } from './reasons/catalogue.ts';

export type Reason = keyof typeof catalogue;

/**
 * Every reason, shared by findings, conditions, events, logs and metrics. Each is defined in a YAML file in ./reasons.
 */
export const Reason = Object.fromEntries(Object.keys(catalogue).map((name) => [name, name])) as {
  readonly [Name in Reason]: Name;
};

interface Traits {
  /** The reason in plain words, for notifications and the web UI. */
  readonly title?: string;
  /** The first step of its `remedy`, for a headline whose message gives only the fact. */
  readonly step?: string;
  readonly severity?: Severity;
  /**
   * The kind of commands that it advises. `safe`: they fix it and lose no write. `judgement`: an operator must decide.
   */
  readonly advice?: 'safe' | 'judgement';
  /** It follows from a node's configuration alone, parts of which the controller reads only now and then. */
  readonly configFault?: true;
  /** `doctor` lists it as a problem even with severity info, which is otherwise a note. */
  readonly failsDoctor?: true;
  /**
   * What `doctor --json` prints in place of the reason's name and severity, as the manual lists it.
   */
  readonly inDoctor?: { readonly subject?: string; readonly reason?: string; readonly urgency?: 1 | 2 | 3 };
  /**
   * The reason for which this `doctor` check has more detail. The check replaces that finding, and takes its reason.
   */
  readonly sameFault?: Reason;
  /**
   * What resolves it, for `status.settling`. start, data: it resolves itself, in the time of a start or of a
   * data transfer. person: waiting does not help. Any other fault counts as stuck only after its deadline.
   */
  readonly waitsFor?: 'start' | 'data' | 'person';
  /** What `setup` does about this obstacle. Default: it stops. */
  readonly setup?: 'fixes' | 'warns';
}

/**
 * Looks a reason up in the catalogue. Returns no traits for an unknown one, which another version may have recorded.
 */
export const traitsOf = (reason: string): Traits =>
  Object.hasOwn(catalogue, reason) ? catalogue[reason as Reason] : {};

/**
 * A message, with its commands and its parts as data. `say` (facts/advice.ts) builds one from a template, and
 * `worded` (facts/wording.ts) from parts. A message without parts is a single statement.
 */
export interface Advice extends MessageParts {
  readonly message: string;
  readonly remedies?: readonly Remedy[] | undefined;
}

/**
 * A problem or a wait to report. The message gives the fact, its cause and the next step. Its key is reason
 * and subject.
 */
export interface Finding extends Advice {
  readonly reason: Reason;
  /** A node, a unit, a sink, or NODE/DETAIL. Default: the group. */
  readonly subject?: string;
  /** Default: that of the reason, usually warning. */
  readonly severity?: Severity;
  /** True if it waits for `accept-data-of`. The operator's choice stays valid for as long as such a finding lasts. */
  readonly asksForData?: boolean;
  /** The node whose data the operator is asked to give up without a snapshot. */
  readonly uncopied?: string;
  /** The delay (ms) until the next check, if time alone may change the finding. */
  readonly retryInMs?: number;
}

/** The types of `status.conditions`, in this order. A new one also needs its view in report/conditions.ts. */
export type ConditionType =
  | 'Ready'
  | 'PrimaryAvailable'
  | 'PrimaryAsRequested'
  | 'ReplicaInSync'
  | 'UnitsPlaced'
  | 'ProgramsAlive'
  | 'FailoverReady'
  | 'SettingsAlike'
  | 'ResyncGuarded'
  | 'DrillsPass'
  | 'BackupsGood'
  | 'NotificationsDelivered'
  | 'Paused';

/** Whether PrimaryAsRequested is False only because the primary has moved. No request is waiting then. */
export const hasMoved = (reason: string): boolean =>
  reason === Reason.FailedOver || reason === Reason.Restored;
