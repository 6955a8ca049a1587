import { createHash } from 'node:crypto';
import { z } from 'zod';
import { attempt } from '../../../ports/error-code.ts';
import type { StorePort } from '../../../ports/store.ts';
import { newestPasswords } from '../../secrets/group-passwords.ts';
import { ApiFault, unlessNotFound } from './api-fault.ts';
import { type KubeAccess, type KubeObject, PatchType } from './kube-access.ts';
import { hasRevokedFormer, type PasswordHistory } from './password-rollback.ts';
import { shardedName } from './shards/shard.ts';

const timeoutMs = 2_000;
const retryMs = 10_000;

/**
 * `groups`: UIDs, since a later group with the same name may belong to somebody else. Each group has its own
 * entry, but releases up to 0.3.0 wrote one for all groups that shared a Secret.
 */
const entrySchema = z.object({
  groups: z.array(z.string()),
  passwords: z.array(z.string()),
  sources: z.array(z.string()).default([]),
  revoked: z.array(z.string()).default([]),
});
type Entry = z.infer<typeof entrySchema>;

interface Recent extends Pick<PasswordHistory, 'passwords' | 'sources'> {
  /** The periodic syncs since the password was last handed out. After two, status has caught up with it. */
  syncs: number;
}

interface PasswordStoreOptions {
  /** The controller's own namespace. */
  readonly namespace: string;
  /** Each shard has its own Secret, since it removes the passwords of groups that it does not see. */
  readonly selector?: string | undefined;
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  readonly onFault: (fault: ApiFault) => void;
}

const keyOf = (uid: string): string => createHash('sha256').update(uid).digest('hex').slice(0, 32);
const encode = (entry: Entry): string => Buffer.from(JSON.stringify(entry)).toString('base64');

function decode(data = ''): Entry | undefined {
  return attempt(() => entrySchema.parse(JSON.parse(Buffer.from(data, 'base64').toString())));
}

/**
 * Saves the groups' recent Redis passwords in one Secret of the controller, while this controller leads. If a group
 * gets a new password while no leader runs, from whichever Secret, the next leader can still log in and rotate it.
 */
export class PasswordStore {
  /** The Secret was first read after passwords had been handed out, so connections must be made again. */
  isLate = false;
  readonly #access: Pick<KubeAccess, 'call'>;
  readonly #options: PasswordStoreOptions;
  readonly #name: string;
  readonly #collection: string;
  /** By group UID: what was seen since this controller became the leader. */
  readonly #recent = new Map<string, Recent>();
  #entries = new Map<string, Entry>();
  #data: Readonly<Record<string, string>> | undefined;
  #hasFailed = false;
  #running: Promise<void> = Promise.resolve();
  #queued: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(access: Pick<KubeAccess, 'call'>, options: PasswordStoreOptions) {
    this.#access = access;
    this.#options = options;
    this.#name = shardedName('understudy-passwords', options.selector);
    this.#collection = `/api/v1/namespaces/${options.namespace}/secrets`;
  }

  /** Never rejects. */
  async historyOf(uid: string): Promise<PasswordHistory> {
    if (this.#data === undefined && !this.#hasFailed) await this.#sync();
    return merged(this.#recent.get(uid), this.#entries.get(uid));
  }

  /** Saves a group's password before it is used, and returns it with those before it, newest first. Never rejects. */
  async remember(uid: string, password: string, source: string): Promise<readonly string[]> {
    const recent = merged({ passwords: [password], sources: [source] }, this.#recent.get(uid));
    this.#recent.set(uid, { ...recent, syncs: 0 });
    // The periodic sync retries failed saves, and removes the passwords of deleted groups.
    if (!this.#isStopped) this.#timer ??= setInterval(() => this.#syncPeriodically(), retryMs).unref();
    const saved = this.#entries.get(uid);
    if (!this.#hasFailed && (saved?.passwords[0] !== password || saved.sources[0] !== source))
      await this.#sync();
    return (await this.historyOf(uid)).passwords;
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
  }

  #syncPeriodically(): void {
    for (const recent of this.#recent.values()) recent.syncs += 1;
    void this.#sync();
  }

  /** Saves with one request at a time. All waiting callers share the next request. */
  #sync(): Promise<void> {
    this.#queued ??= this.#running.then(async () => {
      this.#queued = undefined;
      try {
        if (!this.#isStopped) await this.#save();
        this.#hasFailed = false;
      } catch (cause) {
        const fault = cause instanceof ApiFault ? cause : new ApiFault('Unknown', 'unexpected', { cause });
        if (fault.code === 'NotFound') this.#data = undefined;
        if (!this.#hasFailed) this.#options.onFault(fault);
        this.#hasFailed = true;
      }
    });
    this.#running = this.#queued;
    return this.#queued;
  }

  async #load(): Promise<Record<string, string>> {
    const path = this.#collection;
    const found = await this.#access
      .call({ method: 'GET', path: `${path}/${this.#name}`, timeoutMs })
      .catch(unlessNotFound);
    // The manifests create it. This serves a controller that runs with an administrator's kubeconfig.
    const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name: this.#name } };
    const secret: KubeObject = found ?? (await this.#access.call({ method: 'POST', path, body, timeoutMs }));
    this.isLate ||= this.#hasFailed;
    return (secret.data ?? {}) as Record<string, string>;
  }

  async #save(): Promise<void> {
    this.#data ??= await this.#load();
    const before = this.#data;
    this.#entries = this.#desiredEntries(before);
    const after = Object.fromEntries([...this.#entries].map(([uid, entry]) => [keyOf(uid), encode(entry)]));
    const changed = Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
    if (changed.length === 0) return;
    const body = { data: Object.fromEntries(changed.map((key) => [key, after[key] ?? null])) };
    const path = `${this.#collection}/${this.#name}`;
    await this.#access.call({ method: 'PATCH', path, body, patch: PatchType.Merge, timeoutMs });
    this.#data = after;
  }

  #desiredEntries(data: Readonly<Record<string, string>>): Map<string, Entry> {
    const { store } = this.#options;
    const stored = new Map(
      Object.values(data)
        .flatMap((text) => decode(text) ?? [])
        .flatMap((entry) => entry.groups.map((uid) => [uid, entry] as const)),
    );
    const entries = new Map<string, Entry>();
    for (const one of store.keys().flatMap((key) => store.get(key) ?? [])) {
      const { uid = '' } = one.group.metadata;
      const history = merged(this.#recent.get(uid), stored.get(uid));
      const [current, ...former] = history.passwords;
      if (current === undefined) continue;
      const isRevoked = (this.#recent.get(uid)?.syncs ?? 0) >= 2 && hasRevokedFormer(one);
      entries.set(uid, { groups: [uid], ...history, ...(isRevoked && { revoked: former }) });
    }
    for (const uid of this.#recent.keys()) if (!entries.has(uid)) this.#recent.delete(uid);
    return entries;
  }
}

/** A revoked password that has become the current one again is no longer revoked. */
function merged(recent: Partial<PasswordHistory> | undefined, earlier: Partial<PasswordHistory> | undefined) {
  const passwords = newestPasswords(recent?.passwords ?? [], earlier?.passwords ?? []);
  return {
    passwords,
    sources: newestPasswords(recent?.sources ?? [], earlier?.sources ?? []),
    revoked: passwords.slice(1).filter((one) => earlier?.revoked?.includes(one)),
  };
}
