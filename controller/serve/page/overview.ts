import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import type { GroupHealth } from '../render/conditions.ts';
import { type Banner, bannerOf } from '../render/headline.ts';

/** One group in the web UI's overview. */
export interface GroupRow {
  readonly key: string;
  readonly level: Banner['level'] | 'unknown';
  readonly verdict: string;
  readonly primary?: string | undefined;
  /** Whether a failover would succeed. Absent: unknown. */
  readonly canFailOver?: boolean;
}

export function groupRow(key: string, health: GroupHealth, spec: FailoverGroupSpec): GroupRow {
  const { level, message } = bannerOf(health, spec);
  return {
    key,
    level,
    verdict: level === 'good' ? 'Healthy' : message,
    primary: health.currentPrimary,
    canFailOver: isTrue(health, 'FailoverReady'),
  };
}

export const unprobedRow = (key: string): GroupRow => ({
  key,
  level: 'unknown',
  verdict: 'Waiting for the first probe.',
});

const ranks = { bad: 0, warn: 1, unknown: 2, good: 3 } as const;

export const worstFirst = (one: GroupRow, other: GroupRow): number =>
  ranks[one.level] - ranks[other.level] ||
  Number(one.canFailOver === true) - Number(other.canFailOver === true) ||
  (one.key < other.key ? -1 : 1);
