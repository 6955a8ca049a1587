import { Looker } from '../operations/look.ts';
import type { SecretsPort } from '../ports/secrets.ts';
import type { StorePort } from '../ports/store.ts';
import type { Look } from '../render/look.ts';
import type { FindDocument, GroupFeed } from '../serve/page/group-feed.ts';
import { refuseLocalHosts } from '../stores/kubernetes/no-local-hosts.ts';

interface StandbyOptions {
  readonly feed: GroupFeed;
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  readonly secrets: Pick<SecretsPort, 'read' | 'version'>;
  readonly find: FindDocument;
  /** While the store is reachable, a standby implies a leader. */
  readonly isStoreReachable: () => boolean;
}

interface Probe {
  /** The group and secrets that `looker` was connected with. */
  readonly version: string;
  readonly looker: Promise<Looker>;
  isBusy: boolean;
}

const everyMs = 1_000;

/** Feeds the web UI of a standby replica. Like `status --watch` it probes read-only, and only while a page is open. */
export class StandbyPage {
  readonly #options: StandbyOptions;
  readonly #probes = new Map<string, Probe>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: StandbyOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer ??= setInterval(() => this.#tick(), everyMs);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const key of this.#probes.keys()) this.#drop(key);
    this.#options.feed.clear();
  }

  #tick(): void {
    const { feed, store } = this.#options;
    const groups = store.keys().flatMap((key) => store.get(key) ?? []);
    const viewed = feed.mirror(new Map(groups.map(({ key, status }) => [key, status])));
    for (const key of this.#probes.keys()) if (!viewed.includes(key)) this.#drop(key);
    for (const key of viewed) void this.#show(key);
  }

  async #show(key: string): Promise<void> {
    const { feed, find, secrets } = this.#options;
    const document = find(key);
    if (document === undefined) return;
    const version = JSON.stringify([document.group, secrets.version(document.group)]);
    if (this.#probes.get(key)?.version !== version) this.#drop(key);
    const probe = this.#probes.get(key) ?? { version, looker: this.#connect(key, document), isBusy: false };
    this.#probes.set(key, probe);
    if (probe.isBusy) return;
    probe.isBusy = true;
    try {
      const look = await (await probe.looker).look();
      if (this.#probes.get(key) === probe) feed.show(key, look);
      probe.isBusy = false;
    } catch (cause) {
      if (this.#probes.get(key) !== probe) return;
      this.#drop(key);
      feed.note({ kind: 'fault', key, cause });
    }
  }

  async #connect(key: string, document: Look['document']): Promise<Looker> {
    const { store, secrets, isStoreReachable } = this.#options;
    refuseLocalHosts(document.group);
    const { generation = 0 } = document.group.metadata;
    return Looker.connect({
      ...document,
      secrets,
      record: async () => ({ generation, status: store.get(key)?.status ?? {} }),
      isControllerRunning: async () => isStoreReachable(),
    });
  }

  #drop(key: string): void {
    this.#probes.get(key)?.looker.then(
      (looker) => looker.close(),
      () => undefined,
    );
    this.#probes.delete(key);
  }
}
