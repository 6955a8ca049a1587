import { formatBytes } from '../../../reconcilers/report/quantities.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Entry } from '../rdb/read-rdb.ts';
import type { LivePrimary } from './live-primary.ts';

export const memoryOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);

/** What a batch needs while it is written, beyond its estimate: allocator rounding, the query buffer and the backlog. */
export const marginOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { memoryBytes, body }) => sum + memoryBytes / 2 + 2 * body.length, 0);

/** Keeps a restore below `maxmemory`, where the primary would evict live keys or refuse the programs' writes. */
export class MemoryGuard {
  readonly #primary: LivePrimary;
  #evictedBefore: number | undefined;

  constructor(primary: LivePrimary) {
    this.#primary = primary;
  }

  /** Throws UnderstudyError if `bytes` more do not fit, or if keys were evicted since the first call. */
  async require(bytes: number): Promise<void> {
    const { name } = this.#primary;
    const info = await this.#primary.info();
    this.#evictedBefore ??= info('evicted_keys');
    const evicted = info('evicted_keys') - this.#evictedBefore;
    const free = Math.max(0, info('maxmemory') - info('used_memory') + info('mem_not_counted_for_evict'));
    const advice = 'Raise maxmemory, or select fewer keys.';
    if (evicted > 0)
      throw new UnderstudyError(
        'BackupFailed',
        `${name} evicted ${evicted} keys during the restore. ${advice}`,
      );
    if (info('maxmemory') > 0 && bytes > free)
      throw new UnderstudyError(
        'BackupFailed',
        `The keys need about ${formatBytes(Math.ceil(bytes))}, and ${name} has ${formatBytes(free)} left before it evicts keys or refuses writes. ${advice}`,
      );
  }
}
