import type { Subscribers } from '../../../../reconcilers/facts/clients/client-view.ts';
import type { ReplicaView } from '../../../../reconcilers/facts/observation.ts';
import type { Answer, Command } from '../answers.ts';
import { type ClientLine, fewClients, hasFlag, idOf, linesOf } from '../client-list.ts';
import { countCalls, hasCarriedMessages, isPublisher, onlyListens } from './subscribers.ts';

/** By then (ms), a proxy or a library that closes connections to a former primary has done so. */
const firstCheckMs = 300;
/** Subscribers wait this long (ms) for a first message on a server that has never carried one. */
const quietMs = 2_000;
/** A link that is down for this long (ms) may need more than a partial resync. */
const linkDownMs = 5_000;
/** For this long (ms), a proxy that lags may still send publishers here. */
const arrivalsMs = 10_000;
/** After a long list, the next one waits this long (ms) for each client. That caps their traffic. */
const restPerClientMs = 10;

/**
 * Watches the clients that remain on a demoted primary, and says which must go (docs/design/switchover.md#subscribers).
 * Times are in ms.
 */
export class RemainingClients {
  static readonly questions: readonly Command[] = [['client', 'LIST'], countCalls];

  readonly #demotedAt: number;
  #kept: ReadonlySet<number>;
  #disconnected: number;
  #isSettled = false;
  #checkAt: number;
  #linkedAt: number;

  constructor(kept: readonly number[], disconnected: number, now: number) {
    this.#kept = new Set(kept);
    this.#disconnected = disconnected;
    this.#demotedAt = now;
    this.#linkedAt = now;
    this.#checkAt = now + firstCheckMs;
  }

  /** undefined: the primary had no subscriber. */
  subscribers(now: number): Subscribers | undefined {
    if (this.#kept.size + this.#disconnected === 0) return undefined;
    const isSettled = this.#isSettled || this.#kept.size === 0 || now > this.#demotedAt + arrivalsMs;
    return { disconnected: this.#disconnected, isSettled };
  }

  /** Adds the subscribers that have arrived since the demotion. */
  keep(ids: readonly number[]): void {
    this.#kept = new Set([...this.#kept, ...ids]);
  }

  /** Whether to ask the `questions` after this probe. */
  isDue(view: ReplicaView, now: number): boolean {
    if (view.link === 'up') this.#linkedAt = now;
    if (this.#kept.size === 0) return now >= this.#checkAt && now < this.#demotedAt + arrivalsMs;
    return now >= this.#checkAt || this.#hasGap(view, now);
  }

  /** The clients to disconnect, by the answers to the `questions`. */
  take([listed, calls]: readonly Answer[], view: ReplicaView, now: number): number[] {
    const lines = linesOf(listed);
    if (lines.length === 0) return [];
    const isQuiet = !this.#isSettled && !hasCarriedMessages(calls);
    // Where nothing was ever published there is nothing to pass on, and subscribers are safer on the primary.
    const mustMove = this.#hasGap(view, now) || (isQuiet && now >= this.#demotedAt + quietMs);
    const present = lines.filter((line) => this.#kept.has(idOf(line)));
    const stays = (line: ClientLine): boolean => !mustMove && onlyListens(line);
    const going = present.filter((line) => !stays(line));
    // Later on, a subscriber that has gone has probably just ended.
    if (!this.#isSettled) this.#disconnected += this.#kept.size - present.length;
    this.#disconnected += going.filter((line) => hasFlag(line, /P/)).length;
    this.#kept = new Set(present.filter(stays).map(idOf));
    this.#isSettled ||= view.link === 'up' && !isQuiet;
    const restMs = lines.length > fewClients ? lines.length * restPerClientMs : 0;
    this.#checkAt = now + (this.#isSettled || this.#kept.size === 0 ? restMs : firstCheckMs);
    return [...new Set([...going, ...lines.filter(isPublisher)].map(idOf))];
  }

  /** A full resync carries no messages, and clears the previous replication ID. */
  #hasGap({ link, previousReplicationId }: ReplicaView, now: number): boolean {
    if (link === 'down') return now - this.#linkedAt >= linkDownMs;
    return link === 'syncing' || previousReplicationId === undefined;
  }
}
