import { refuseLocalHosts } from '../../loop/connect/no-local-hosts.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { StorePort } from '../../ports/store.ts';
import type { GroupFeed } from '../../serve/page/group-feed.ts';
import type { FindDocument } from '../../serve/render/group-view.ts';
import { FollowerProbe } from './follower-probe.ts';

interface StandbyOptions {
  readonly feed: GroupFeed;
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  readonly secrets: Pick<SecretsPort, 'read' | 'version'>;
  readonly find: FindDocument;
  /** True while the store is reachable. This standby then assumes that another replica leads. */
  readonly isStoreReachable: () => boolean;
}

const refreshMs = 1_000;

/** Feeds the web UI of a controller pod that is not the leader. It probes read-only, and only while the UI is open. */
export class StandbyPage {
  readonly #options: StandbyOptions;
  readonly #probes = new Map<string, FollowerProbe>();
  readonly #runningProbes = new Set<FollowerProbe>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: StandbyOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer ??= setInterval(() => this.#tick(), refreshMs);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const key of this.#probes.keys()) this.#drop(key);
    this.#options.feed.clear();
  }

  #tick(): void {
    const { feed, store, isStoreReachable } = this.#options;
    const groups = store.keys().flatMap((key) => store.get(key) ?? []);
    const viewedKeys = feed.mirror(
      new Map(groups.map(({ key, status }) => [key, status])),
      isStoreReachable(),
    );
    for (const key of this.#probes.keys()) if (!viewedKeys.includes(key)) this.#drop(key);
    for (const key of viewedKeys) void this.#show(key);
  }

  async #show(key: string): Promise<void> {
    const { feed, find, store, secrets, isStoreReachable } = this.#options;
    const [stored, document] = [store.get(key), find(key)];
    if (stored === undefined || document === undefined) return;
    if (this.#probes.get(key)?.fits(stored.group) === false) this.#drop(key);
    const probe = this.#probes.getOrInsertComputed(key, () => new FollowerProbe({ secrets }));
    if (this.#runningProbes.has(probe)) return;
    this.#runningProbes.add(probe);
    try {
      refuseLocalHosts(document.group);
      const view = await probe.probe(document, stored, isStoreReachable());
      if (this.#probes.get(key) === probe) feed.show(key, view);
    } catch (cause) {
      if (this.#probes.get(key) !== probe) return;
      this.#drop(key);
      feed.note({ kind: 'fault', key, cause });
    } finally {
      this.#runningProbes.delete(probe);
      // Close a probe that was dropped while it was still connecting.
      if (this.#probes.get(key) !== probe) probe.close();
    }
  }

  #drop(key: string): void {
    this.#probes.get(key)?.close();
    this.#probes.delete(key);
  }
}
