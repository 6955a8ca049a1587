import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Counts } from './heap-census.ts';

export interface Workload {
  /** What is counted, such as `passes`. */
  readonly unit: string;
  /** How many the first stretch has. */
  readonly count: number;
  /** A kind has grown in the first stretch if it has this many more. */
  readonly limit: number;
  readonly work: (count: number) => Promise<void>;
  readonly measure: () => Promise<Counts>;
}

/** For its first hour, the web UI gains a point of each node's lag every 10 s, however few rounds a busy machine plays. */
const allowanceFor = (kind: string, ms: number): number =>
  kind.endsWith(': Array') ? 2 * Math.ceil(ms / 10_000) : 0;

/**
 * Fails if some kind of thing grows in each of three stretches. Each is twice as long as the one before, with twice the
 * limit, so neither a cache that fills nor a moment of more work fails it. Nor does a leak pass by being freed between
 * two stretches, as by a connection that times out during a heap snapshot. Ends with the first stretch that clears all.
 */
export async function assertLevel(
  t: TestContext,
  { unit, count, limit, work, measure }: Workload,
): Promise<void> {
  await work(Math.ceil(count / 2));
  let before = await measure();
  let suspects: readonly string[] | undefined;
  let figures = '';
  for (const times of [1, 2, 4]) {
    const begunAt = performance.now();
    await work(times * count);
    const after = await measure();
    const growthOf = (kind: string): number => (after.get(kind) ?? 0) - (before.get(kind) ?? 0);
    const kinds = [...(suspects ?? after.keys())].sort((one, other) => growthOf(other) - growthOf(one));
    const largest = kinds.slice(0, 8).map((kind) => `${kind} ${growthOf(kind)}`);
    figures = `growth in ${times * count} ${unit}: ${largest.join(', ')}`;
    t.diagnostic(figures);
    const ms = performance.now() - begunAt;
    suspects = kinds.filter((kind) => growthOf(kind) >= times * limit + allowanceFor(kind, ms));
    if (suspects.length === 0) return;
    before = after;
  }
  assert.fail(`${suspects?.join(', ')} kept growing; ${figures}`);
}

export const repeat =
  (round: () => Promise<unknown>) =>
  async (count: number): Promise<void> => {
    for (let done = 0; done < count; done += 1) await round();
  };

/** Joins counts, with the name of their owner before each kind. */
export const byOwner = (counts: Readonly<Record<string, readonly Counts[]>>): Counts =>
  new Map(
    Object.entries(counts).flatMap(([owner, all]) =>
      all.flatMap((one) => [...one].map(([kind, count]) => [`${owner}: ${kind}`, count] as const)),
    ),
  );
