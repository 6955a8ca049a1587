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
  'resumed-primary': { subject: 'split brain', simulator: 0.3 },
  'restarted-primary': { subject: 'split brain', simulator: 10, chaos: 3 },
  'former-primary': { subject: 'split brain', simulator: 0.1, chaos: 3 },
  'late-replica': { subject: 'split brain', simulator: 0.1 },
  'unknown-replica': { subject: 'split brain', simulator: 0.1 },
  'second-primary-out-of-reach': { subject: 'split brain', simulator: 2, chaos: 1 },
  'undecided-split-brain': { subject: 'split brain', simulator: 0.7 },
  'split-brain-while-primary-down': { subject: 'split brain', simulator: 0.1 },
  'restored-status-overlap': { subject: 'split brain', simulator: 0.1 },
  'promoted-mid-switchover': { subject: 'split brain', simulator: 0.1 },
  'stale-command': { subject: 'split brain', simulator: 0.1 },
  'brief-overlap': { subject: 'split brain', simulator: 0.1 },
  'unguarded-resync': { subject: 'data loss', simulator: 1 },
  'unseen-promotion-resync': { subject: 'data loss', simulator: 0.1 },
  'resync-after-status-loss': { subject: 'data loss', simulator: 0.1 },
  'setting-changed-mid-switchover': { subject: 'data loss', simulator: 0.1 },
  'unobserved-lag': { subject: 'data loss', simulator: 0.5 },
  'slow-link': { subject: 'data loss', simulator: 0.1 },
  'hung-replica-lag': { subject: 'data loss', simulator: 0.1 },
  'promotion-without-status': { subject: 'data loss', simulator: 0.1 },
  'rescue-skips-replica': { subject: 'data loss', simulator: 0.1 },
  'aof-replica-not-compared': { subject: 'data loss', simulator: 0.1 },
  'eviction-after-failover': { subject: 'data loss', chaos: 0.5 },
  'killed-without-aof': { subject: 'data loss', chaos: 1 },
  'data-gone-before-snapshot': { subject: 'data loss', chaos: 2 },
  'failure-during-recovery': { subject: 'data loss', chaos: 0.5 },
  'low-loss-estimate': { subject: 'loss reports', simulator: 0.7 },
  'unobserved-loss': { subject: 'loss reports', simulator: 0.1 },
  'untraceable-loss': { subject: 'loss reports', simulator: 0.2 },
  'loss-seen-by-dead-controller': { subject: 'loss reports', simulator: 0.1 },
  'second-primary-unreported': { subject: 'loss reports', simulator: 0.1, chaos: 3 },
  'status-lost-unreported': { subject: 'loss reports', simulator: 0.1 },
  'first-sync-unreported': { subject: 'loss reports', simulator: 0.1 },
  'uncounted-rejoin': { subject: 'loss reports', simulator: 0.1 },
  'late-loss-report': { subject: 'loss reports', simulator: 0.1 },
  'loss-shown-as-condition': { subject: 'loss reports', simulator: 0.1 },
  'writes-after-report': { subject: 'loss reports', simulator: 0.7 },
  'no-controller': { subject: 'availability', simulator: 1 },
  'primary-not-restarted': { subject: 'availability', simulator: 0.1 },
  'standby-not-known-in-sync': { subject: 'availability', simulator: 0.1 },
  'write-fenced-promotion': { subject: 'availability', simulator: 0.1 },
  'slow-preserve': { subject: 'availability', simulator: 0.1 },
  'primary-back-too-late': { subject: 'availability', simulator: 0.7 },
  'early-timeout': { subject: 'availability', simulator: 0.2 },
  'operator-needed': { subject: 'availability', simulator: 0.1, chaos: 1 },
  'failback-abandoned': { subject: 'availability', simulator: 0.2 },
  'election-restarted': { subject: 'availability', simulator: 0.1 },
  'config-rewrite-retries': { subject: 'availability', simulator: 0.1 },
  'best-effort-fencing': { subject: "operator's choice", simulator: 0.1 },
  'accepted-data-loss': { subject: "operator's choice", simulator: 5 },
  'accepted-candidate': { subject: "operator's choice", simulator: 0.7 },
  'accepted-unfenced': { subject: "operator's choice", simulator: 0.3 },
  'manual-promotion': { subject: "operator's choice", simulator: 3, chaos: 2 },
  'manual-change-loss': { subject: "operator's choice", simulator: 1.5 },
  'automation-off': { subject: "operator's choice", simulator: 0.3 },
  'stopped-primary': { subject: "operator's choice", simulator: 0.1 },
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
