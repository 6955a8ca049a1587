import { createHash } from 'node:crypto';
import { z } from 'zod';
import { attempt } from '../../ports/error-code.ts';
import type { StorePort } from '../../ports/store.ts';
import { ApiFault } from './api-fault.ts';
import { type KubeAccess, type KubeObject, PatchType } from './kube-access.ts';
import { shardedName } from './shards/shard.ts';

const timeoutMs = 2_000;
const retryMs = 10_000;
const maxPasswords = 5;

/** `groups`: UIDs. A later group with the same names may belong to somebody else, and must not get these passwords. */
const entrySchema = z.object({ groups: z.array(z.string()), passwords: z.array(z.string()) });
type Entry = z.infer<typeof entrySchema>;

interface PasswordStoreOptions {
  /** The controller's own namespace. */
  readonly namespace: string;
  /** Each shard has its own Secret, since it removes the passwords of groups that it does not see. */
  readonly selector?: string | undefined;
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  readonly onFault: (fault: ApiFault) => void;
}

const keyOf = (place: string): string => createHash('sha256').update(place).digest('hex').slice(0, 32);
const encode = (entry: Entry): string => Buffer.from(JSON.stringify(entry)).toString('base64');

function decode(data = ''): Entry | undefined {
  return attempt(() => entrySchema.parse(JSON.parse(Buffer.from(data, 'base64').toString())));
}

/**
 * Keeps the groups' recent Redis passwords in one Secret of the controller, for one term of leading. If a group's Secret
 * is edited while no leader watches it, the next leader can still log in and rotate the password.
 */
export class PasswordStore {
  /** The Secret was first read after passwords had been handed out, so connections must be made again. */
  isLate = false;
  readonly #access: Pick<KubeAccess, 'call'>;
  readonly #options: PasswordStoreOptions;
  /** The passwords that this process has seen, newest first. */
  readonly #seen = new Map<string, readonly string[]>();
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
  }

  /** Saves the passwords of `namespace/name/key` before they are used, and adds those of earlier leaders. Never rejects. */
  async remember(place: string, passwords: readonly string[]): Promise<readonly string[]> {
    const key = keyOf(place);
    this.#seen.set(key, passwords);
    // Also removes the passwords of deleted groups.
    if (!this.#isStopped) this.#timer ??= setInterval(() => void this.#sync(), retryMs).unref();
    if (!this.#hasFailed && this.#entries.get(key)?.passwords[0] !== passwords[0]) await this.#sync();
    return [...new Set([...passwords, ...(this.#entries.get(key)?.passwords ?? [])])];
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
  }

  /** One request at a time, for all who wait. */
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

  get #name(): string {
    return shardedName('understudy-passwords', this.#options.selector);
  }

  get #collection(): string {
    return `/api/v1/namespaces/${this.#options.namespace}/secrets`;
  }

  async #load(): Promise<Record<string, string>> {
    const path = this.#collection;
    const secret: KubeObject = await this.#access
      .call({ method: 'GET', path: `${path}/${this.#name}`, timeoutMs })
      .catch((cause: unknown) => {
        if (!(cause instanceof ApiFault) || cause.code !== 'NotFound') throw cause;
        // The manifests create it. This serves a controller that runs with an administrator's kubeconfig.
        const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name: this.#name } };
        return this.#access.call({ method: 'POST', path, body, timeoutMs });
      });
    this.isLate ||= this.#hasFailed;
    return (secret.data ?? {}) as Record<string, string>;
  }

  async #save(): Promise<void> {
    this.#data ??= await this.#load();
    const before = this.#data;
    this.#entries = this.#wanted(before);
    const after = Object.fromEntries([...this.#entries].map(([key, entry]) => [key, encode(entry)]));
    const changed = Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
    if (changed.length === 0) return;
    const body = { data: Object.fromEntries(changed.map((key) => [key, after[key] ?? null])) };
    const path = `${this.#collection}/${this.#name}`;
    await this.#access.call({ method: 'PATCH', path, body, patch: PatchType.Merge, timeoutMs });
    this.#data = after;
  }

  #wanted(data: Readonly<Record<string, string>>): Map<string, Entry> {
    const { store } = this.#options;
    const groups = store.keys().flatMap((key) => store.get(key)?.group ?? []);
    const users = Map.groupBy(groups, ({ metadata, spec }) => {
      const secret = spec.redis.auth?.passwordFrom.secret;
      return keyOf(`${metadata.namespace}/${secret?.name}/${secret?.key}`);
    });
    const entries = new Map<string, Entry>();
    for (const [key, using] of users) {
      const uids = using.map(({ metadata }) => metadata.uid ?? '').sort();
      const stored = decode(data[key]);
      const earlier = stored?.groups.some((uid) => uids.includes(uid)) ? stored.passwords : [];
      const passwords = [...new Set([...(this.#seen.get(key) ?? []), ...earlier])].slice(0, maxPasswords);
      if (passwords.length > 0) entries.set(key, { groups: uids, passwords });
    }
    return entries;
  }
}
