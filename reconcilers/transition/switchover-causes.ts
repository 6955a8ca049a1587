import type { Reason } from '../reasons.ts';

/** What the rest of the planner needs to know about a cause of a switchover or failback. */
interface Cause {
  /** Who asks for it. Each origin resumes its own open switchover (`begunRequest`). */
  readonly origin:
    | 'operator'
    | 'failback'
    | 'rollback'
    | 'departure'
    | 'drill'
    | 'rollout'
    | 'programs'
    | 'refusal';
  /**
   * Its effect on a request in spec.primary. answers: it carries one out. overrides: only a new request moves the primary
   * again. leaves: the request stays as it is.
   */
  readonly request: 'answers' | 'overrides' | 'leaves';
  /** The primary works and stays, so the switchover can wait. Otherwise it ends or prevents an outage. */
  readonly canWait: boolean;
  /** It is notified as an incident. */
  readonly isIncident: boolean;
  /** It exists to try the programs, so those that were failing already are on trial too. */
  readonly triesAllPrograms: boolean;
  /** The fault may still be on the node that it leaves, so only a person moves the primary back. */
  readonly blocksFailback: boolean;
}

const routine = { canWait: true, isIncident: false, triesAllPrograms: false, blocksFailback: false } as const;
const forced = { ...routine, request: 'overrides', canWait: false, isIncident: true } as const;

export const switchoverCauses = {
  Requested: { ...routine, origin: 'operator', request: 'answers' },
  FailbackRequested: { ...routine, origin: 'operator', request: 'answers' },
  FailbackPolicy: { ...routine, origin: 'failback', request: 'answers' },
  PutBack: { ...routine, origin: 'rollback', request: 'leaves', canWait: false },
  NodeDrained: { ...routine, origin: 'departure', request: 'overrides' },
  Drill: { ...routine, origin: 'drill', request: 'overrides', triesAllPrograms: true },
  Rollout: { ...routine, origin: 'rollout', request: 'overrides', triesAllPrograms: true },
  NodeStopping: { ...forced, origin: 'departure' },
  PowerOffPending: { ...forced, origin: 'departure' },
  ProgramHung: { ...forced, origin: 'programs', blocksFailback: true },
  ProgramFailed: { ...forced, origin: 'programs', blocksFailback: true },
  // A restart of Redis hides a failing disk until the next save.
  PrimaryRefusesWrites: { ...forced, origin: 'refusal', blocksFailback: true },
} as const satisfies Partial<Record<Reason, Cause>>;

/** A `Request` must have one of these, so a new cause does not compile without its row. */
export type SwitchoverCause = keyof typeof switchoverCauses;
export type Origin = Cause['origin'];

export const isSwitchoverCause = (cause: string | undefined): cause is SwitchoverCause =>
  cause !== undefined && Object.hasOwn(switchoverCauses, cause);

/** The traits of a cause. Empty for a failover, an adoption, or an unknown cause that another version has recorded. */
export const switchoverCause = (cause: string | undefined): Partial<Cause> =>
  isSwitchoverCause(cause) ? switchoverCauses[cause] : {};
