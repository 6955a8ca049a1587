import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';

/** The IP addresses of a host name; rejects when there are none. */
export type LookUp = (host: string) => Promise<readonly string[]>;

const systemLookUp: LookUp = async (host) =>
  (await lookup(host, { all: true })).map(({ address }) => address).sort();

interface Resolution {
  readonly ips: readonly string[];
  /** The last lookup failed. The name then keeps the addresses that it had before, if any. */
  readonly failed: boolean;
}

/** Resolves the nodes' host names in advance and caches them, so that a promotion never waits for DNS. */
export class HostAddresses {
  readonly #lookUp: LookUp;
  readonly #cache = new Map<string, Resolution>();
  readonly #inFlight = new Map<string, Promise<void>>();

  constructor(lookUp: LookUp = systemLookUp) {
    this.#lookUp = lookUp;
  }

  /** undefined: not resolved yet. Empty: the name cannot be resolved. An IP address is returned as it is. */
  of(host: string): readonly string[] | undefined {
    return isIP(host) === 0 ? this.#cache.get(host)?.ips : [host];
  }

  hasFailed(host: string): boolean {
    return this.#cache.get(host)?.failed === true;
  }

  /** Resolves the hosts that were never resolved. */
  async learn(hosts: readonly string[]): Promise<void> {
    const newHosts = hosts.filter((host) => this.of(host) === undefined);
    await Promise.all(newHosts.map((host) => this.#query(host)));
  }

  /** Resolves all these hosts again, and forgets every other. */
  async refresh(hosts: ReadonlySet<string>): Promise<void> {
    for (const host of [...this.#cache.keys()]) if (!hosts.has(host)) this.#cache.delete(host);
    await Promise.all([...hosts].filter((host) => isIP(host) === 0).map((host) => this.#query(host)));
  }

  #query(host: string): Promise<void> {
    const query = this.#inFlight.get(host) ?? this.#resolve(host);
    this.#inFlight.set(host, query);
    return query;
  }

  async #resolve(host: string): Promise<void> {
    try {
      this.#cache.set(host, { ips: await this.#lookUp(host), failed: false });
    } catch {
      this.#cache.set(host, { ips: this.#cache.get(host)?.ips ?? [], failed: true });
    } finally {
      this.#inFlight.delete(host);
    }
  }
}
