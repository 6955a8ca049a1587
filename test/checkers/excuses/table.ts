export type Checker = 'simulator' | 'chaos';

type Subject =
  | 'split brain'
  | 'data loss'
  | 'loss reports'
  | 'availability'
  | "operator's choice"
  | 'blind spots';

export interface Excuse {
  /** The section of docs/guarantees.md that has its row. */
  readonly subject: Subject;
  /** The ceiling, in incidents per simulated day. Absent: the simulator may not use this excuse. */
  readonly simulator?: number;
  /** The ceiling, in incidents per minute of chaos. Absent: chaos may not use this excuse. */
  readonly chaos?: number;
}

/** Every violation that the simulator or chaos lets through. docs/guarantees.md explains each under its ID. */
export const excuses = {
  'resumed-primary': { subject: 'split brain', simulator: 1 },
  'restarted-primary': { subject: 'split brain', simulator: 15, chaos: 3 },
  'former-primary': { subject: 'split brain', simulator: 0.5, chaos: 3 },
  'late-replica': { subject: 'split brain', simulator: 0.5 },
  'unknown-replica': { subject: 'split brain', simulator: 0.5 },
  'second-primary-out-of-reach': { subject: 'split brain', simulator: 3, chaos: 1 },
  'undecided-split-brain': { subject: 'split brain', simulator: 1 },
  'restored-status-overlap': { subject: 'split brain', simulator: 0.5 },
  'promoted-mid-switchover': { subject: 'split brain', simulator: 0.5 },
  'stale-command': { subject: 'split brain', simulator: 0.5 },
  'brief-overlap': { subject: 'split brain', simulator: 0.5 },
  'unguarded-resync': { subject: 'data loss', simulator: 0.5 },
  'unseen-promotion-resync': { subject: 'data loss', simulator: 0.5 },
  'resync-after-status-loss': { subject: 'data loss', simulator: 0.5 },
  'resync-through-second-primary': { subject: 'data loss', simulator: 0.5 },
  'snapshot-expired': { subject: 'data loss', simulator: 10 },
  'setting-changed-mid-switchover': { subject: 'data loss', simulator: 0.5 },
  'unobserved-lag': { subject: 'data loss', simulator: 1.5 },
  'slow-link': { subject: 'data loss', simulator: 0.5 },
  'hung-replica-lag': { subject: 'data loss', simulator: 0.5 },
  'promotion-without-status': { subject: 'data loss', simulator: 0.5 },
  'rescue-skips-replica': { subject: 'data loss', simulator: 0.5 },
  'aof-replica-not-compared': { subject: 'data loss', simulator: 0.5 },
  'eviction-after-failover': { subject: 'data loss', chaos: 0.5 },
  'killed-without-aof': { subject: 'data loss', chaos: 1 },
  'data-gone-before-snapshot': { subject: 'data loss', chaos: 2 },
  'failure-during-recovery': { subject: 'data loss', chaos: 0.5 },
  'low-loss-estimate': { subject: 'loss reports', simulator: 1 },
  'unobserved-loss': { subject: 'loss reports', simulator: 0.5 },
  'untraceable-loss': { subject: 'loss reports', simulator: 0.5 },
  'loss-seen-by-dead-controller': { subject: 'loss reports', simulator: 0.5 },
  'second-primary-unreported': { subject: 'loss reports', simulator: 0.5, chaos: 3 },
  'status-lost-unreported': { subject: 'loss reports', simulator: 0.5 },
  'first-sync-unreported': { subject: 'loss reports', simulator: 0.5 },
  'uncounted-rejoin': { subject: 'loss reports', simulator: 0.5 },
  'late-loss-report': { subject: 'loss reports', simulator: 0.5 },
  'loss-shown-as-condition': { subject: 'loss reports', simulator: 0.5 },
  'writes-after-report': { subject: 'loss reports', simulator: 3 },
  'no-controller': { subject: 'availability', simulator: 3 },
  'primary-not-restarted': { subject: 'availability', simulator: 0.5 },
  'standby-not-known-in-sync': { subject: 'availability', simulator: 0.5 },
  'write-fenced-promotion': { subject: 'availability', simulator: 0.5 },
  'slow-preserve': { subject: 'availability', simulator: 0.5 },
  'primary-back-too-late': { subject: 'availability', simulator: 1.5 },
  'early-timeout': { subject: 'availability', simulator: 0.5 },
  'operator-needed': { subject: 'availability', simulator: 0.5, chaos: 1 },
  'failback-abandoned': { subject: 'availability', simulator: 0.5 },
  'election-restarted': { subject: 'availability', simulator: 0.5 },
  'config-rewrite-retries': { subject: 'availability', simulator: 0.5 },
  'best-effort-fencing': { subject: "operator's choice", simulator: 0.5 },
  'accepted-data-loss': { subject: "operator's choice", simulator: 7 },
  'accepted-candidate': { subject: "operator's choice", simulator: 1.5 },
  'accepted-unfenced': { subject: "operator's choice", simulator: 0.5 },
  'manual-promotion': { subject: "operator's choice", simulator: 5, chaos: 2 },
  'manual-change-loss': { subject: "operator's choice", simulator: 4 },
  'automation-off': { subject: "operator's choice", simulator: 0.5 },
  'stopped-primary': { subject: "operator's choice", simulator: 0.5 },
  'unattributed-loss': { subject: 'blind spots', chaos: 0.5 },
  'untracked-writes': { subject: 'blind spots', chaos: 3 },
  'cancelled-change': { subject: 'blind spots', chaos: 0.5 },
} as const satisfies Record<string, Excuse>;

export type ExcuseId = keyof typeof excuses;

type ExcuseOf<C extends Checker> = {
  [Id in ExcuseId]: (typeof excuses)[Id] extends Record<C, number> ? Id : never;
}[ExcuseId];

export type SimulatorExcuse = ExcuseOf<'simulator'>;
export type ChaosExcuse = ExcuseOf<'chaos'>;
