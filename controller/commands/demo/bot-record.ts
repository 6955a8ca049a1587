import { openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Endpoint } from '../../ports/redis-node.ts';
import { longestGap, type Window } from './traffic/gap.ts';
import { monotonicMs } from './traffic/monotonic.ts';

/** The settings of a bot (the demo's sample program), read from the JSON file that its unit names. */
export interface BotSettings {
  readonly bot: string;
  readonly node: string;
  /** The servers to try, each with the name of its node. */
  readonly endpoints: readonly (Endpoint & { readonly name: string })[];
  readonly passwordFile: string;
  readonly records: string;
  /** While this file exists, the bot ignores SIGTERM. */
  readonly deafFile?: string;
}

interface BotAck {
  readonly at: number;
  /** The node whose Redis acknowledged the write. */
  readonly server: string;
}

/** The key and value that a bot writes as its heartbeat. */
export const heartbeatOf = (bot: string): [key: string, value: string] => [`bot:${bot}`, String(Date.now())];

/** One run of a bot's process, parsed from its log. Times are in monotonic ms. */
export interface BotRun {
  readonly bot: string;
  readonly node: string;
  readonly pid: number;
  /** When the bot passed its gate, where it waits until its node is primary. */
  readonly start: number;
  /** The times of its work cycles, ascending. */
  readonly ticks: readonly number[];
  /** Its acknowledged writes, oldest first. */
  readonly acks: readonly BotAck[];
  /** The time of its last log entry of any kind. */
  readonly last: number;
}

type Entry = [kind: 'start' | 'tick' | 'end'] | [kind: 'ack', server: string];

/** A bot's log, one file per run. Writes are unbuffered, so no entry is lost when the process is killed. */
export class BotRecord {
  readonly file: string;
  readonly #descriptor: number;

  constructor(folder: string, bot: string, node: string) {
    this.file = join(folder, `${bot}@${node}.${process.pid}.log`);
    this.#descriptor = openSync(this.file, 'a');
    this.note('start');
  }

  note(...[kind, ...server]: Entry): void {
    writeSync(this.#descriptor, `${[kind, monotonicMs().toFixed(3), ...server].join(' ')}\n`);
  }
}

/** Reads the bots' logs in the folder, optionally of one node, sorted by start time. */
export function readBotRuns(folder: string, onlyNode?: string): BotRun[] {
  const runs = readdirSync(folder).flatMap((name) => {
    const match = /^(.+)@(.+)\.(\d+)\.log$/.exec(name);
    const [, bot, node, pid] = match ?? [];
    if (bot === undefined || node === undefined || node !== (onlyNode ?? node)) return [];
    const run = parseBotRun(readFileSync(join(folder, name), 'utf8'), { bot, node, pid: Number(pid) });
    return run === undefined ? [] : [run];
  });
  return runs.sort((a, b) => a.start - b.start);
}

/** Ignores an incomplete last line. Returns undefined if the process has not logged its start. */
export function parseBotRun(text: string, who: Pick<BotRun, 'bot' | 'node' | 'pid'>): BotRun | undefined {
  const ticks: number[] = [];
  const acks: BotAck[] = [];
  let start: number | undefined;
  let last = Number.NEGATIVE_INFINITY;
  for (const line of text.split('\n').slice(0, -1)) {
    const [kind, time, server = ''] = line.split(' ');
    const at = Number(time);
    if (kind === 'start') start ??= at;
    else if (kind === 'tick') ticks.push(at);
    else if (kind === 'ack') acks.push({ at, server });
    last = Math.max(last, at);
  }
  return start === undefined ? undefined : { ...who, start, ticks, acks, last };
}

/**
 * How long (ms) within the window a bot had more than one instance running, on any nodes. A run lasts from
 * passing the gate to its last log entry. Summed over all bots; anything but 0 is a failure.
 */
export function overlapMs(runs: readonly BotRun[], window: Window): number {
  let total = 0;
  for (const botRuns of Map.groupBy(runs, ({ bot }) => bot).values()) {
    let countedUntil = window.from;
    let earlierEnd = Number.NEGATIVE_INFINITY;
    for (const { start, last } of botRuns.toSorted((a, b) => a.start - b.start)) {
      // A run overlaps until it, or the last of the earlier runs, has ended. No moment counts twice.
      const [from, to] = [Math.max(start, countedUntil), Math.min(last, earlierEnd, window.to)];
      total += Math.max(0, to - from);
      countedUntil = Math.max(countedUntil, to);
      earlierEnd = Math.max(earlierEnd, last);
    }
  }
  return total;
}

/** Returns the longest time in the window during which some bot worked on no node, such as while it moved. */
export function unitsGapMs(runs: readonly BotRun[], window: Window): number {
  const gaps = [...Map.groupBy(runs, ({ bot }) => bot).values()].map((botRuns) =>
    longestGap(
      botRuns.flatMap((run) => run.ticks).sort((a, b) => a - b),
      window,
    ),
  );
  return Math.max(0, ...gaps.map(({ gapMs }) => gapMs));
}

/**
 * The longest time (ms) from a bot's start to its first tick, among the runs that began within the window. No
 * controller can shorten it. undefined if no run began.
 */
export function ownStartMs(runs: readonly BotRun[], window: Window): number | undefined {
  const times = runs
    .filter(({ start }) => start >= window.from && start <= window.to)
    .flatMap(({ start, ticks: [first] }) => (first === undefined ? [] : [first - start]));
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Whether every bot has had a write acknowledged on `node` after `since`. */
export function allWorkOn(
  runs: readonly BotRun[],
  bots: readonly string[],
  { node, since }: { node: string; since: number },
): boolean {
  return bots.every((bot) =>
    runs.some((run) => run.bot === bot && run.node === node && (run.acks.at(-1)?.at ?? 0) > since),
  );
}
