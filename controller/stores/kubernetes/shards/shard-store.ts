import type { Status } from '../../../../crd/status.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import { guarded } from '../../../leadership/guarded-nodes.ts';
import { guardedStore } from '../../../leadership/guarded-store.ts';
import type { Leadership } from '../../../leadership/leadership.ts';
import type { ConnectGroup } from '../../../loop/connected-groups.ts';
import type { RejectedGroup, StoredGroup, StorePort } from '../../../ports/store.ts';
import { type ClaimsOptions, ShardClaims } from './shard-claims.ts';

const noHold: Leadership = { leftMs: () => 0 };

/** The store as a shard's leader may use it: it has only the groups that the shard holds. */
export class ShardStore implements StorePort {
  readonly #inner: StorePort;
  readonly #claims: ShardClaims;

  constructor(options: ClaimsOptions) {
    this.#inner = options.store;
    this.#claims = new ShardClaims(options);
  }

  /** Connections that change nothing once the hold under which they were made is over. */
  guard(connect: ConnectGroup): ConnectGroup {
    return (group, status) => {
      const { namespace, name } = group.metadata;
      return guarded(connect, this.#claims.holdOn(`${namespace}/${name}`) ?? noHold)(group, status);
    };
  }

  start(onChange: (key: string) => void): Promise<void> {
    return this.#claims.start(onChange);
  }

  keys(): readonly string[] {
    return this.#inner.keys().filter((key) => this.#claims.holdOn(key) !== undefined);
  }

  get(key: string): StoredGroup | undefined {
    return this.#claims.holdOn(key) && this.#inner.get(key);
  }

  rejected(key: string): RejectedGroup | undefined {
    return this.#claims.holdOn(key) && this.#inner.rejected(key);
  }

  claim(key: string): Promise<Outcome> {
    return this.#inner.claim(key);
  }

  letGo(key: string): Promise<Outcome> {
    return this.#guarded(key).letGo(key);
  }

  writeStatus(key: string, status: Status, version: string): Promise<Outcome> {
    return this.#guarded(key).writeStatus(key, status, version);
  }

  handOver(key: string): void {
    this.#claims.handOver(key);
  }

  stop(): Promise<void> {
    return this.#claims.stop();
  }

  #guarded(key: string): StorePort {
    return guardedStore(this.#inner, this.#claims.holdOn(key) ?? noHold);
  }
}
