import type { ExcuseId } from './table.ts';

export interface Incidents {
  readonly count: number;
  /** How many incidents share the seed of an average one, rounded up. A seed's setting makes the same limit recur. */
  readonly cluster: number;
  /** It was counted in a run of this length, instead of the measurement's. */
  readonly length?: number;
}

export interface Measurement {
  readonly source: string;
  /** Simulated days, or minutes of chaos. */
  readonly length: number;
  /** `incidents` in the simulator's JSON. Excuses that never fired are absent. */
  readonly incidents: Readonly<Partial<Record<ExcuseId, Incidents>>>;
}

/** `nodes` is the simulator with `--placement nodes`. */
export type RunKind = 'simulator' | 'nodes' | 'chaos';

/**
 * How often each excuse fires. ceilings.ts derives the ceilings from this.
 *
 * The 200 days were run without the closed start. The split between `restarted-primary` and `undecided-split-brain` is
 * an estimate: each seed with hosts begins with one incident of the latter.
 */
export const measured: Readonly<Record<RunKind, Measurement>> = {
  simulator: {
    source: 'npm run simulate -- --seeds 200 --setup varied --json',
    length: 200,
    incidents: {
      'accepted-candidate': { count: 82, cluster: 2 },
      'accepted-data-loss': { count: 280, cluster: 10 },
      'accepted-unfenced': { count: 13, cluster: 2 },
      'automation-off': { count: 13, cluster: 2 },
      'best-effort-fencing': { count: 4, cluster: 1 },
      'early-timeout': { count: 1, cluster: 1 },
      'failback-abandoned': { count: 1, cluster: 1 },
      'former-primary': { count: 3, cluster: 1 },
      'loss-seen-by-dead-controller': { count: 1, cluster: 1 },
      'low-loss-estimate': { count: 60, cluster: 2 },
      'manual-change-loss': { count: 94, cluster: 4 },
      'manual-promotion': { count: 388, cluster: 6 },
      'no-controller': { count: 56, cluster: 2 },
      'opened-after-start': { count: 0, cluster: 1, length: 20 },
      'operator-needed': { count: 4, cluster: 1 },
      'primary-back-too-late': { count: 25, cluster: 2 },
      'rescue-skips-replica': { count: 1, cluster: 1 },
      'restarted-primary': { count: 745, cluster: 10 },
      'resumed-primary': { count: 11, cluster: 2 },
      'second-primary-out-of-reach': { count: 105, cluster: 3 },
      'second-primary-unreported': { count: 1, cluster: 1 },
      'setting-changed-mid-switchover': { count: 1, cluster: 1 },
      'split-brain-while-primary-down': { count: 5, cluster: 3 },
      'stale-command': { count: 3, cluster: 1 },
      'stopped-primary': { count: 6, cluster: 3 },
      'undecided-split-brain': { count: 213, cluster: 2 },
      'unguarded-resync': { count: 47, cluster: 4 },
      'unguarded-start': { count: 1, cluster: 1, length: 20 },
      'unobserved-lag': { count: 32, cluster: 2 },
      'unseen-promotion-resync': { count: 4, cluster: 1 },
      'unsaved-promotion': { count: 2, cluster: 1, length: 15 },
      'untraceable-loss': { count: 1, cluster: 1 },
      'writes-after-report': { count: 37, cluster: 5 },
    },
  },
  nodes: {
    source: 'npm run simulate -- --seeds 20 --setup varied --placement nodes --json',
    length: 20,
    incidents: {
      'accepted-candidate': { count: 4, cluster: 1 },
      'accepted-unfenced': { count: 1, cluster: 1 },
      'former-primary': { count: 1, cluster: 1 },
      'low-loss-estimate': { count: 1, cluster: 1 },
      'manual-change-loss': { count: 4, cluster: 2 },
      'manual-promotion': { count: 39, cluster: 5 },
      'opened-after-start': { count: 3, cluster: 3 },
      'primary-back-too-late': { count: 2, cluster: 1 },
      'restarted-primary': { count: 33, cluster: 8 },
      'restored-status-overlap': { count: 1, cluster: 1 },
      'resumed-primary': { count: 2, cluster: 1 },
      'second-primary-out-of-reach': { count: 3, cluster: 1 },
      'second-primary-unreported': { count: 1, cluster: 1 },
      'undecided-split-brain': { count: 21, cluster: 2 },
      'unguarded-resync': { count: 2, cluster: 2 },
      'unguarded-start': { count: 1, cluster: 1 },
      'unobserved-lag': { count: 5, cluster: 3 },
      'unseen-promotion-resync': { count: 1, cluster: 1 },
    },
  },
  chaos: {
    source: 'upper estimates, not a run',
    length: 1000,
    incidents: {
      'cancelled-change': { count: 500, cluster: 1 },
      'data-gone-before-snapshot': { count: 2000, cluster: 1 },
      'eviction-after-failover': { count: 500, cluster: 1 },
      'failure-during-recovery': { count: 500, cluster: 1 },
      'former-primary': { count: 3000, cluster: 1 },
      'killed-without-aof': { count: 1000, cluster: 1 },
      'manual-promotion': { count: 2000, cluster: 1 },
      'operator-needed': { count: 1000, cluster: 1 },
      'restarted-primary': { count: 3000, cluster: 1 },
      'second-primary-out-of-reach': { count: 1000, cluster: 1 },
      'second-primary-unreported': { count: 3000, cluster: 1 },
      'unattributed-loss': { count: 500, cluster: 1 },
      'untracked-writes': { count: 3000, cluster: 1 },
    },
  },
};
