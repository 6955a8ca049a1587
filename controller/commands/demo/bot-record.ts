import { openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Endpoint } from '../../ports/redis-node.ts';
import { longestGap, type Window } from './traffic/gap.ts';
import { monotonicMs } from './traffic/monotonic.ts';

/** What a bot is told, in a JSON file that its unit names. */
export interface BotSettings {
  readonly bot: string;
  readonly node: string;
  readonly endpoints: readonly Endpoint[];
  readonly passwordFile: string;
  /** The folder of the bots' records. */
  readonly records: string;
  /** As long as this file is there, it does not end when it is told to. */
  readonly deafFile?: string;
}

/** One life of a bot's process, from its own record. Times in monotonic ms. */
export interface BotRun {
  readonly bot: string;
  readonly node: string;
  readonly pid: number;
  /** When it had passed its gate: before that it did nothing. */
  readonly start: number;
  /** Each time that it worked, ascending. */
  readonly ticks: readonly number[];
  /** Each write that Redis acknowledged to it, ascending. */
  readonly acks: readonly number[];
  /** Its last sign of life of any kind. */
  readonly last: number;
}

type Kind = 'start' | 'tick' | 'ack' | 'end';

/** A bot's own record: one file a run, appended to without a buffer, so that nothing of it dies with the process. */
export class BotRecord {
  readonly file: string;
  readonly #descriptor: number;

  constructor(folder: string, bot: string, node: string) {
    this.file = join(folder, `${bot}@${node}.${process.pid}.log`);
    this.#descriptor = openSync(this.file, 'a');
    this.note('start');
  }

  note(kind: Kind): void {
    writeSync(this.#descriptor, `${kind} ${monotonicMs().toFixed(3)}\n`);
  }
}

/** Every run on record in the folder (of this node only, when one is given), in the order of their starts. */
export function readBotRuns(folder: string, only?: string): BotRun[] {
  const runs = readdirSync(folder).flatMap((name) => {
    const match = /^(.+)@(.+)\.(\d+)\.log$/.exec(name);
    const [, bot, node, pid] = match ?? [];
    if (bot === undefined || node === undefined || node !== (only ?? node)) return [];
    const run = parseBotRun(readFileSync(join(folder, name), 'utf8'), { bot, node, pid: Number(pid) });
    return run === undefined ? [] : [run];
  });
  return runs.sort((a, b) => a.start - b.start);
}

/** A last line that is not whole is left out; nothing when the process has not even recorded its start. */
export function parseBotRun(text: string, who: Pick<BotRun, 'bot' | 'node' | 'pid'>): BotRun | undefined {
  const times: Record<Kind, number[]> = { start: [], tick: [], ack: [], end: [] };
  let last = Number.NEGATIVE_INFINITY;
  for (const line of text.split('\n').slice(0, -1)) {
    const [kind, time] = line.split(' ');
    times[kind as Kind].push(Number(time));
    last = Math.max(last, Number(time));
  }
  const [start] = times.start;
  return start === undefined ? undefined : { ...who, start, ticks: times.tick, acks: times.ack, last };
}

/**
 * How long, in ms within the window, any bot ran more than once at the same time: from when it passed its gate
 * to its last sign of life, on whichever nodes. Summed over the bots; 0 is the only good answer.
 */
export function overlapMs(runs: readonly BotRun[], window: Window): number {
  let total = 0;
  for (const own of Map.groupBy(runs, ({ bot }) => bot).values()) {
    const edges = own.flatMap((run) => {
      const [from, to] = [Math.max(run.start, window.from), Math.min(run.last, window.to)];
      return from < to
        ? [
            { at: from, change: 1 },
            { at: to, change: -1 },
          ]
        : [];
    });
    // At one instant an end comes before a start: touching is not overlapping.
    edges.sort((a, b) => a.at - b.at || a.change - b.change);
    let running = 0;
    let since = 0;
    for (const { at, change } of edges) {
      if (running >= 2) total += at - since;
      running += change;
      since = at;
    }
  }
  return total;
}

/**
 * The longest time within the window in which a bot did not work on any node, for the worst bot. Of a bot that moved:
 * from its last tick on the old node to its first on the new one.
 */
export function unitsGapMs(runs: readonly BotRun[], window: Window): number {
  const gaps = [...Map.groupBy(runs, ({ bot }) => bot).values()].map((own) =>
    longestGap(
      own.flatMap((run) => run.ticks).sort((a, b) => a - b),
      window,
    ),
  );
  return Math.max(0, ...gaps.map(({ gapMs }) => gapMs));
}

/**
 * How long, in ms, the bots' own programs took from the start of their processes to their first tick, at worst, of
 * the runs that began within the window: a time that no controller can shorten. undefined when none began.
 */
export function ownStartMs(runs: readonly BotRun[], window: Window): number | undefined {
  const times = runs
    .filter(({ start }) => start >= window.from && start <= window.to)
    .flatMap(({ start, ticks: [first] }) => (first === undefined ? [] : [first - start]));
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Whether each of the bots has, since then, had a write acknowledged in a run on this node. */
export function allWorkOn(
  runs: readonly BotRun[],
  bots: readonly string[],
  { node, since }: { node: string; since: number },
): boolean {
  return bots.every((bot) =>
    runs.some((run) => run.bot === bot && run.node === node && (run.acks.at(-1) ?? 0) > since),
  );
}
