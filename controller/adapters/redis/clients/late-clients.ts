import { type Answer, type Command, textOf } from '../answers.ts';
import { type ClientLine, fewClients, fieldOf, hasFlag, idOf } from '../client-list.ts';

export const readCounters: readonly Command[] = [
  ['info', 'errorstats'],
  ['info', 'commandstats'],
];

/**
 * When (ms after the demotion) to disconnect all subscribers again. Only twice: some may use the replica on purpose.
 */
const sweepsMs = [2_000, 10_000];
/** After a long CLIENT LIST, the next one waits this long per client, to cap the traffic. */
const waitPerClientMs = 10;
/** The backoff between disconnects for refused writes. A writer that still returns is assumed to want this node. */
const dropBackoffMs = [1_000, 2_000, 4_000, 8_000, 16_000, 32_000];
/** How long after the demotion clients are watched. One that first writes later is assumed to want this node. */
const windowMs = 900_000;

/** The counter of refused writes. */
const refusals = /^errorstat_READONLY:.*/gm;
/** Redis 6.2 counts a script's refused write only as a failed script. */
const failedScripts = /(?<=^cmdstat_eval(sha)?:.*)failed_calls=[1-9]\d*/gm;
/** The counters of published messages, including those replicated from the primary. */
const publications = /^cmdstat_s?publish:calls=\d+/gm;

/** Counts the writes that a node refused with MISCONF because it cannot save. It gives PING the same answer. */
const unsavedWritesIn = (counters: string): number =>
  Number(/^errorstat_MISCONF:count=(\d+)/m.exec(counters)?.[1] ?? 0) -
  Number(/^cmdstat_ping:.*rejected_calls=(\d+)/m.exec(counters)?.[1] ?? 0);

const isPublisher = (line: ClientLine): boolean =>
  /^s?publish$/.test(fieldOf(line, 'cmd')) && !hasFlag(line, /[MS]/);

/**
 * Decides when to disconnect clients that a stale address has led back to a demoted primary. Times are in ms.
 * - Some libraries stay connected despite READONLY. So when INFO counts more refused writes, all that may
 *   write are disconnected.
 * - Subscribers get no error at all, so they are disconnected at fixed times, the sweeps.
 * - Publishers get no error either. Until the last sweep, CLIENT LIST finds them if INFO counts more messages.
 */
export class LateClients {
  readonly until: number;
  /**
   * True if another controller demoted the node, or it restarted as a replica. Then only refused writes cause kills.
   */
  readonly isInherited: boolean;
  #sweeps: readonly number[];
  #nextListAt = 0;
  #drops = 0;
  #nextDropAt = 0;
  /** The baseline for changes: INFO errorstats and commandstats, as of the last disconnect of the writers. */
  #counters: string | undefined;
  /** The lowest `unsavedWritesIn` since then. A PING that is refused for another reason, such as LOADING, lowers it. */
  #unsavedWrites = Number.POSITIVE_INFINITY;

  constructor(demotedAt: number, how?: 'inherited') {
    this.until = demotedAt + windowMs;
    this.isInherited = how === 'inherited';
    this.#sweeps = this.isInherited ? [] : sweepsMs.map((ms) => demotedAt + ms);
  }

  noteCounters(answers: readonly Answer[]): void {
    this.#counters = answers.map(textOf).join('');
    this.#unsavedWrites = unsavedWritesIn(this.#counters);
  }

  /** Decides whom to disconnect, from the replies to `readCounters`: the writers if a write was refused meanwhile. */
  chooseTargets(
    answers: readonly Answer[],
    now: number,
    version = '',
  ): Record<'writers' | 'subscribers' | 'publishers', boolean> {
    const counters = answers.map(textOf).join('');
    this.#counters ??= counters;
    const hasChanged = (pattern: RegExp): boolean =>
      `${counters.match(pattern)}` !== `${this.#counters?.match(pattern)}`;
    const isSweepDue = this.#sweeps.some((at) => at <= now);
    this.#sweeps = this.#sweeps.filter((at) => at > now);
    this.#unsavedWrites = Math.min(this.#unsavedWrites, unsavedWritesIn(counters));
    const hasRefused =
      hasChanged(refusals) ||
      unsavedWritesIn(counters) > this.#unsavedWrites ||
      (version.startsWith('Redis 6.') && hasChanged(failedScripts));
    const writers = hasRefused && now >= this.#nextDropAt;
    if (writers) this.#nextDropAt = now + (dropBackoffMs[this.#drops++] ?? windowMs);
    const mayListClients = isSweepDue || (this.#sweeps.length > 0 && now >= this.#nextListAt);
    return { writers, subscribers: isSweepDue, publishers: mayListClients && hasChanged(publications) };
  }

  publishersIn(lines: readonly ClientLine[], now: number): number[] {
    this.#nextListAt = now + (lines.length > fewClients ? lines.length * waitPerClientMs : 0);
    return lines.filter(isPublisher).map(idOf);
  }
}
