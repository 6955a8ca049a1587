import { setTimeout as delay } from 'node:timers/promises';
import { type Percentiles, percentiles } from '../percentile.ts';
import type { WorldProcess } from './played-processes.ts';
import type { FromWorld } from './world-messages.ts';

/** How many primaries died at once, in how many rounds, and from death to promotion (ms). */
export interface Deaths {
  readonly failedAtOnce: number;
  readonly rounds: number;
  readonly promotionMs: Percentiles;
}

interface DeathOptions {
  readonly groups: number;
  readonly failAtOnce: number;
  readonly rounds: number;
  readonly progress: (line: string) => void;
}

/** How long all of them may take. */
const patienceMs = 400_000;
const betweenRoundsMs = 3_000;

/** Rounds of deaths, each of other groups than those before. */
export async function measureDeaths(
  world: WorldProcess,
  { groups, failAtOnce, rounds, progress }: DeathOptions,
): Promise<Deaths> {
  const failedAtOnce = Math.max(1, Math.min(failAtOnce, Math.floor(groups / rounds)));
  const times: number[] = [];
  // Spread over the groups, so that every phase of the second is met.
  const stride = Math.floor(groups / (failedAtOnce * rounds));
  for (let round = 0; round < rounds; round += 1) {
    const pairs = Array.from({ length: failedAtOnce }, (_, index) => (index * rounds + round) * stride);
    const taken = await killAll(world, pairs);
    progress(`${groups} groups, round ${round + 1}: ${JSON.stringify(percentiles(taken))}`);
    times.push(...taken);
    await delay(betweenRoundsMs);
  }
  return { failedAtOnce, rounds, promotionMs: percentiles(times) };
}

function killAll(world: WorldProcess, pairs: readonly number[]): Promise<number[]> {
  const died = new Map<number, number>();
  const promoted = new Map<number, number>();
  const { promise, resolve, reject } = Promise.withResolvers<number[]>();
  const take = (message: FromWorld): void => {
    if (message.kind === 'died') died.set(message.pair, message.ms);
    if (message.kind === 'promoted') promoted.set(message.pair, message.ms);
    if (pairs.some((pair) => !died.has(pair) || !promoted.has(pair))) return;
    resolve(pairs.map((pair) => (promoted.get(pair) ?? 0) - (died.get(pair) ?? 0)));
  };
  world.news.on('message', take);
  const timer = setTimeout(
    () => reject(new Error(`only ${promoted.size} of ${pairs.length} were promoted`)),
    patienceMs,
  );
  world.send({ kind: 'kill', pairs });
  return promise.finally(() => {
    clearTimeout(timer);
    world.news.off('message', take);
  });
}
