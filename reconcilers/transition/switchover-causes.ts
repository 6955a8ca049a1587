import type { Reason } from '../reasons.ts';

/** How the planner treats a switchover or failback, depending on its cause. The table below has a row per cause. */
interface CauseTraits {
  /** Who requests the switchover. Each origin resumes its own unfinished one (`begunRequest`). */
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
   * The effect on a request in `spec.primary`. `answers`: the switchover fulfils it. `overrides`: the request
   * is set aside, and only a new one moves the primary again. `leaves`: the request stays as it is.
   */
  readonly request: 'answers' | 'overrides' | 'leaves';
  /** True if the primary works and is not going away. False if the switchover ends or prevents an outage. */
  readonly canWait: boolean;
  /** True if notifications report the switchover as an incident. */
  readonly isIncident: boolean;
  /** True if the purpose is to test the programs, so a crash reverts it even if that program was failing before. */
  readonly triesAllPrograms: boolean;
  /** True if the fault may still be on the old primary, so that only an operator moves the primary back. */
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
} as const satisfies Partial<Record<Reason, CauseTraits>>;

/** A `Request` must have one of these, so a new cause does not compile without its row. */
export type SwitchoverCause = keyof typeof switchoverCauses;
export type Origin = CauseTraits['origin'];

export const isSwitchoverCause = (cause: string | undefined): cause is SwitchoverCause =>
  cause !== undefined && Object.hasOwn(switchoverCauses, cause);

/** The traits of a cause. Empty for a failover, an adoption, or an unknown cause that another version has recorded. */
export const switchoverCause = (cause: string | undefined): Partial<CauseTraits> =>
  isSwitchoverCause(cause) ? switchoverCauses[cause] : {};
