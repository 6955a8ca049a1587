import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { groupName, redisUnit } from '../scenarios/group-document.ts';
import type { Stage } from '../scenarios/stage.ts';
import { type ClientOutcome, ClientRun, type Way } from './client-run.ts';
import type { Library } from './libraries.ts';

export const events = ['planned', 'crash', 'silent'] as const;
type EventName = (typeof events)[number];

interface Seen extends ClientOutcome {
  /** Acknowledged writes that the new primary does not have. */
  readonly lost: number;
}

/** One library on one way: what it saw of each event. */
export interface Row extends Partial<Readonly<Record<EventName, Seen>>> {
  readonly name: string;
  readonly by: Way;
  /** While no controller ran, and when one was back. */
  readonly away?: ClientOutcome;
}

export interface WayOptions {
  readonly by: Way;
  readonly host: string;
  readonly port: number;
  readonly libraries: readonly Library[];
  readonly startController: () => void;
  readonly say: (line: string) => void;
}

/** How many planned moves are made: the figure is the middle one. */
const moves = 3;

const other = (node: string): string => (node === 'ct100' ? 'ct101' : 'ct100');
const leader = ({ status }: Stage): string => status.currentPrimary ?? 'ct100';

/** What happens to the primary, and how the group gets well again. */
const strikes: Readonly<Record<EventName, (stage: Stage) => Promise<() => Promise<void>>>> = {
  planned: async (stage) => {
    await stage.command('switchover', other(leader(stage)));
    return async () => undefined;
  },
  crash: async (stage) => {
    const old = leader(stage);
    await stage.crash(old, redisUnit);
    return async () => {
      await stage.tookOver(other(old));
    };
  },
  silent: async (stage) => {
    const old = leader(stage);
    await stage.lab.cut(old, 'drop');
    return async () => {
      await stage.tookOver(other(old));
      await stage.lab.heal(old);
    };
  },
};

/** Runs every library side by side, moves the primary in each way, and says what they saw. */
export async function playWay(stage: Stage, options: WayOptions): Promise<readonly Row[]> {
  const { by, host, port, say } = options;
  const password = readFileSync(stage.lab.passwordFile, 'utf8').trim();
  const behind = stage.lab.enter([]);
  const clients = options.libraries.map(
    (library) => new ClientRun(library, { by, host, port, name: groupName, password, behind }),
  );
  try {
    const begun = performance.now();
    for (const client of clients) await client.writes(20, begun);
    const seen = new Map<string, Partial<Record<EventName, Seen>>>(clients.map(({ key }) => [key, {}]));
    for (const event of events) {
      const outcomes: ClientOutcome[][] = [];
      for (let move = 0; move < (event === 'planned' ? moves : 1); move += 1)
        outcomes.push(await oneEvent(stage, clients, event));
      const lost = await lostWrites(stage, clients);
      clients.forEach(({ key, library }, index) => {
        const own = outcomes.flatMap((all) => all[index] ?? []).sort((one, two) => one.gapMs - two.gapMs);
        const middle = own[Math.floor(own.length / 2)] ?? { gapMs: 0, errors: 0 };
        const outcome = { ...middle, lost: lost[index] ?? 0 };
        Object.assign(seen.get(key) ?? {}, { [event]: outcome });
        say(
          `${by} ${event} ${library.name}: no writes for ${outcome.gapMs} ms, ${outcome.errors} errors, ${outcome.lost} lost`,
        );
      });
    }
    // A proxy must not take the primary out because no controller answers it.
    const away = by === 'haproxy' ? await withoutController(stage, clients, options) : [];
    return clients.map(({ key, library }, index) => ({
      name: library.name,
      by,
      ...seen.get(key),
      ...(away[index] === undefined ? {} : { away: away[index] }),
    }));
  } finally {
    for (const client of clients) client.end();
  }
}

async function oneEvent(
  stage: Stage,
  clients: readonly ClientRun[],
  event: EventName,
): Promise<ClientOutcome[]> {
  const begin = performance.now();
  const repair = await strikes[event](stage);
  // Those that wrote before it was felt have to write after it.
  await stage.tookOver(leader(stage));
  await repair();
  const over = performance.now();
  for (const client of clients) await client.writes(20, over);
  const outcomes = clients.map((client) => client.since(begin));
  await stage.settled(leader(stage));
  return outcomes;
}

async function lostWrites(stage: Stage, clients: readonly ClientRun[]): Promise<readonly number[]> {
  return Promise.all(
    clients.map(async ({ key, acked }) => {
      const acknowledged = [...acked];
      const there = new Set(
        (await stage.lab.redis(leader(stage), 'LRANGE', key, '0', '-1')).split('\n').map(Number),
      );
      return acknowledged.filter((count) => !there.has(count)).length;
    }),
  );
}

/** How long (ms) the controller is away. */
const awayMs = 3_000;

async function withoutController(
  stage: Stage,
  clients: readonly ClientRun[],
  { say, startController }: WayOptions,
): Promise<readonly ClientOutcome[]> {
  const begin = performance.now();
  await stage.stopController();
  await delay(awayMs);
  startController();
  await stage.logged('the controller to look again', ({ msg }) => msg === 'primary analysis changed');
  const over = performance.now();
  for (const client of clients) await client.writes(20, over);
  const outcomes = clients.map((client) => client.since(begin));
  say(
    `haproxy, the controller away: no writes for ${Math.max(...outcomes.map(({ gapMs }) => gapMs))} ms at most`,
  );
  return outcomes;
}
