import type { Bench } from './bench.ts';
import { isPart, missingFrom } from './history.ts';
import { isRescue } from './rescue.ts';
import type { Server } from './server.ts';
import { isThere, takesWrites } from './server.ts';

/** How long two primaries may take writes at once after a promotion of the controller's (ms): none by design. */
const toleratedOverlapMs = 50;
/**
 * If a controller freezes after its last look and sends its order late, only its successor can stop that order. The old primary
 * refuses writes min-replicas-max-lag and a second after it lost its last replica, or it is demoted as soon as a controller sees
 * it. While no controller can reach it, that may take any time.
 */
const toleratedOfLateOrdersMs = 15_000;

/** Redis answers an order within this (ms), or it is given again: the first one to a node that is back may be lost. */
const lostOrderMs = 550;

/**
 * What was stopped with a machine that nobody reaches goes on for a second by how many replicas it had then
 * (docs/guarantees.md, a stopped machine). Where its host answers there is no such excuse: it is ended first.
 */
const toleratedOfStoppedMs = 1_050 + lostOrderMs;

/** The old primary of a promotion, as it was known by then. */
interface Ended {
  readonly older: string;
  readonly incarnation: number;
  /** When (ms) anybody had last heard it. */
  readonly heardAt: number;
}

/** Judges that the old primary has ended, or refuses writes, where a new one takes them. */
export class Overlaps {
  readonly #bench: Bench;
  /** Which process of which node must have been ended, or kept from taking writes, when a node was promoted. */
  readonly #ended = new Map<string, Ended>();
  #toleratedMs = toleratedOverlapMs;
  #overlap = 0;
  #endedAt = 0;

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /**
   * An older record makes the old primary the one that counts, while the new one takes writes. That is closed first, and the
   * order for it may be lost.
   */
  restored(): void {
    this.#toleratedMs = toleratedOfStoppedMs;
  }

  promoting(server: Server, by: string, late: boolean): void {
    const { stage, store, sights, excuses } = this.#bench;
    this.#toleratedMs = late ? toleratedOfLateOrdersMs : toleratedOverlapMs;
    this.#ended.delete(server.name);
    const from = store.status.transition?.from;
    if (from === undefined || from === server.name) return;
    if (excuses.isUnfenced(stage.now)) return;
    const old = stage.server(from);
    // Another process of it, that came back by itself since anybody saw it, is demoted once it is seen.
    if (old.role !== 'primary' || sights.incarnationOf(from) !== old.incarnation) return;
    if (!isThere(old)) return;
    // Somebody has given up the old one's writes, and no watch runs there: nobody reached its host since it booted.
    const isUnwatched = stage.machine(from).leaseUntil === undefined;
    if (isUnwatched && excuses.isAccepted(server.name, store.status)) return;
    // Promoted by hand since anybody saw it: that is found by the next look.
    if (old.raisedBy === 'somebodyElse' && old.raisedAt > (sights.heardAt.get(from) ?? 0)) return;
    // A rescue leaves the one that came back with less writing until it is demoted, whatever it takes meanwhile.
    const held = sights.of(by, server.name) ?? server.data;
    if ([server.data, held].some((data) => isRescue(old, data, store.status))) return;
    const goesByThen = old.process === 'hung' || old.countsAgainAt > stage.now;
    if (goesByThen && !late && sights.isHostSilent(by, from)) this.#toleratedMs = toleratedOfStoppedMs;
    const heardAt = sights.heardAt.get(from) ?? 0;
    this.#ended.set(server.name, { older: from, incarnation: old.incarnation, heardAt });
  }

  overlapped(older: Server, newer: Server, milliseconds: number): void {
    const { tally, stage, sights, store, accuse } = this.#bench;
    const { now } = stage;
    if (newer.raisedBy !== 'controller' || milliseconds <= 0) return;
    const ended = this.#ended.get(newer.name);
    // One that came back later, or that holds less than what was promoted, is demoted once it is seen.
    const isAnother = ended?.older !== older.name || ended.incarnation !== older.incarnation;
    // Without a record, nobody knows which of the two was promoted last. Status asks whose data to keep.
    const isUndecided = store.status.currentPrimary === undefined;
    if (isAnother || isUndecided || this.#isKeptByLatecomer(older, newer, ended)) {
      tally.cameBackOverlapMs += milliseconds;
      return;
    }
    this.#overlap = now - this.#endedAt < 1 ? this.#overlap + milliseconds : milliseconds;
    this.#endedAt = now + milliseconds;
    tally.overlapMs += milliseconds;
    tally.longestOverlapMs = Math.max(tally.longestOverlapMs, this.#overlap);
    const wasLate = this.#toleratedMs === toleratedOfLateOrdersMs;
    if (wasLate && (sights.heardAt.get(older.name) ?? 0) < newer.raisedAt) return;
    if (this.#overlap > this.#toleratedMs)
      accuse(
        'overlap',
        `${older.name} and ${newer.name} have both taken writes for ${this.#overlap.toFixed(1)} ms`,
      );
  }

  /**
   * Whether the old primary accepts writes because of a replica that no controller could know about, or keep away. Either that
   * replica was down, and follows it again because of its own config file, or it is outside the spec and connected after the
   * last look. One that holds data of its own may not follow another node until that is copied: it restarted from its
   * append-only file, which names no history, or an operator chose a node that has less (docs/guarantees.md, Known limits).
   */
  #isKeptByLatecomer(older: Server, newer: Server, { heardAt }: Ended): boolean {
    const { stage } = this.#bench;
    const present = [...older.acknowledgedAt].filter(([name]) => {
      const replica = stage.servers.get(name);
      return replica === undefined
        ? (older.strangerSince ?? 0) <= heardAt
        : replica.runsSince <= newer.raisedAt && !holdsItsOwn(replica, newer);
    });
    if (present.length === older.acknowledgedAt.size) return false;
    return !takesWrites({ ...older, acknowledgedAt: new Map(present) }, stage.now);
  }
}

/** It has something that the new primary lacks, or its append-only file does not show that it has not. */
const holdsItsOwn = ({ appendOnly, data }: Server, newer: Server): boolean =>
  missingFrom(newer.data, data) > 0 || (appendOnly !== undefined && !isPart(data.segment, newer.data));
