import type { Remedy, Severity } from '../crd/status/finding-status.ts';
import { catalogue } from './reasons/catalogue.ts';

export type Reason = keyof typeof catalogue;

/** Every reason, shared by findings, conditions, events, logs and metrics. Each is defined in a YAML file in ./reasons. */
export const Reason = Object.fromEntries(Object.keys(catalogue).map((name) => [name, name])) as {
  readonly [Name in Reason]: Name;
};

interface Traits {
  /** The reason in plain words, for notifications and the web UI. */
  readonly title?: string;
  /** Of its findings, unless the check sets one. */
  readonly severity?: Severity;
  /** Its findings advise commands. safe: they resolve it and lose no write. judgement: a person must decide or diagnose. */
  readonly advice?: 'safe' | 'judgement';
  /** It follows from a node's configuration alone, parts of which the controller reads only now and then. */
  readonly configFault?: true;
  /** `doctor` lists it as a problem even with severity info, which is otherwise a note. */
  readonly failsDoctor?: true;
  /** Released values of `doctor --json` that differ from its name and severity. */
  readonly inDoctor?: { readonly subject?: string; readonly reason?: string; readonly urgency?: 1 | 2 | 3 };
  /** This check of `doctor` knows more about that fault. It replaces the group's finding, and takes its reason. */
  readonly sameFault?: Reason;
  /**
   * What resolves it, for `status.settling`. start, data: it resolves itself, in the time of a start or of a data transfer.
   * person: waiting does not help. Any other fault counts as stuck only after its deadline.
   */
  readonly waitsFor?: 'start' | 'data' | 'person';
  /** What `setup` does about this obstacle. Default: it stops. */
  readonly setup?: 'fixes' | 'warns';
}

/** What the catalogue says about a reason. A record from another version may have one that it does not know. */
export const traitsOf = (reason: string): Traits =>
  Object.hasOwn(catalogue, reason) ? catalogue[reason as Reason] : {};

/** A message, and the commands in it as data. `say` (facts/advice.ts) builds both from one template. */
export interface Advice {
  readonly message: string;
  readonly remedies?: readonly Remedy[] | undefined;
}

/** A reason with its message: the fact, the reason for it, and the next step. Reason and subject identify it. */
export interface Finding extends Advice {
  readonly reason: Reason;
  /** A node, a unit, a sink, or NODE/DETAIL. Default: the group. */
  readonly subject?: string;
  /** Default: that of the reason, usually warning. */
  readonly severity?: Severity;
  /** The operator is asked whose data may be given up; an answer holds as long as that is asked. */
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
