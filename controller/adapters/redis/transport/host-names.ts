import { ADDRCONFIG, type LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP, type LookupFunction } from 'node:net';
import { Deadline } from '../../time/deadline.ts';

type Resolve = (host: string) => Promise<LookupAddress[]>;

/** After this long (ms) without an answer, a connection goes to the last known address. */
const dnsWaitMs = 100;
/** One lost packet costs a resolver 5 s, so only a longer wait (ms) is reported. */
const unreachableMs = 6_000;

interface CacheEntry {
  last?: LookupAddress[];
  pending?: Promise<LookupAddress[]> | undefined;
  /** When (ms) the oldest unanswered DNS query was sent. */
  unansweredSince?: number | undefined;
}

export interface Resolution {
  readonly addresses: LookupAddress[];
  /** Only if the addresses are the last known ones: the query that has failed, or is still open. */
  readonly lateAnswer?: Promise<LookupAddress[]>;
}

/** Adapts `resolve` to the `lookup` option of `net.connect`. */
export const lookupWith =
  (resolve: Resolve): LookupFunction =>
  (host, { all }, callback) => {
    resolve(host).then(
      (found) => (all ? callback(null, found) : callback(null, found[0]?.address ?? '', found[0]?.family)),
      (error: Error) => callback(error, ''),
    );
  };

/** Resolves host names for each new connection, and falls back to the last known address if DNS is slow or down. */
export class HostNames {
  readonly #resolve: Resolve;
  readonly #names = new Map<string, CacheEntry>();

  constructor(resolve: Resolve = (host) => lookup(host, { all: true, hints: ADDRCONFIG })) {
    this.#resolve = resolve;
  }

  readonly lookup: LookupFunction = lookupWith((host) => this.addressesOf(host));

  /** Seeds the cache with an address from status, for a process that starts while the name server is unreachable. */
  assume(host: string, address: string | undefined): void {
    if (address !== undefined) this.#entryOf(host).last ??= [{ address, family: isIP(address) }];
  }

  async addressesOf(host: string): Promise<LookupAddress[]> {
    return (await this.resolve(host)).addresses;
  }

  /** Resolves the host. Rejects if the name does not exist, or if DNS fails and no address is cached. */
  async resolve(host: string): Promise<Resolution> {
    const entry = this.#entryOf(host);
    const [wasAnswering, { last }] = [entry.unansweredSince === undefined, entry];
    const answer = this.#query(host, entry);
    const fresh = answer.then((addresses) => ({ addresses }));
    if (last === undefined) return fresh;
    const cached = { addresses: last, lateAnswer: answer };
    const freshOrCached = fresh.catch((error) => (isTemporary(error) ? cached : Promise.reject(error)));
    return new Deadline(wasAnswering ? dnsWaitMs : 0).ignoreStalls().race(freshOrCached, cached);
  }

  isWaitingFor(host: string): boolean {
    return this.#names.get(host)?.unansweredSince !== undefined;
  }

  /** Whether the name server has stopped answering. Until it answers, each call makes sure that it is being asked. */
  isDnsUnreachable(host: string): boolean {
    const entry = this.#names.get(host);
    if (entry?.unansweredSince === undefined) return false;
    this.#query(host, entry).catch(() => undefined);
    return performance.now() - entry.unansweredSince >= unreachableMs;
  }

  #entryOf(host: string): CacheEntry {
    return this.#names.getOrInsert(host, {});
  }

  /** Runs one DNS query per host at a time, since each holds a thread until the resolver gives up. */
  #query(host: string, entry: CacheEntry): Promise<LookupAddress[]> {
    entry.unansweredSince ??= performance.now();
    entry.pending ??= this.#resolve(host).then(
      (found) => {
        Object.assign(entry, { last: found, pending: undefined, unansweredSince: undefined });
        return found;
      },
      (error) => {
        entry.pending = undefined;
        if (!isTemporary(error)) entry.unansweredSince = undefined;
        throw error;
      },
    );
    return entry.pending;
  }
}

const isTemporary = ({ code }: NodeJS.ErrnoException): boolean => code === 'EAI_AGAIN';
