import { setImmediate as nextTurn } from 'node:timers/promises';
import PQueue from 'p-queue';
import type { FailoverGroup, SecretSource } from '../../../../crd/failover-group.ts';
import { secretSourcesIn } from '../../../../crd/spec/secret-source.ts';
import { decodeText } from '../../../../crd/yaml/encoding.ts';
import { type Masker, Secret } from '../../../ports/secret.ts';
import type { LoginBackoffs, SecretPlace, SecretsPort, SecretValue } from '../../../ports/secrets.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { GroupPasswords } from '../../secrets/group-passwords.ts';
import { connectionSecrets } from '../../secrets/redis-secrets.ts';
import { validated, withoutNewline } from '../../secrets/resolve-secret.ts';
import { SavedSecret } from '../../secrets/secret-text.ts';
import { WatchedSecret } from '../../secrets/watched-secret.ts';
import { Deadline } from '../../time/deadline.ts';
import { ApiFault } from './api-fault.ts';
import type { KubeAccess, KubeObject } from './kube-access.ts';
import { isRolledBack, type OfferedPassword, sourceOf } from './password-rollback.ts';
import type { PasswordStore } from './password-store.ts';
import { Reflector } from './reflector.ts';

/** How long (ms) a read waits for the list of its Secret. */
const firstListMs = 5_000;
/** Each Secret needs a TLS connection. Hundreds of handshakes in one turn of the event loop would delay the Lease. */
const listsPerTurn = 8;

interface Mirror {
  readonly reflector: Reflector;
  /**
   * Resolves when the list is requested. Until then it waits in our own queue, which does not count toward the timeout.
   */
  readonly requested: Promise<void>;
  readonly listed: Promise<void>;
}

/**
 * Watches and caches the Secrets that groups name. A group can use only Secrets of its own namespace, and none of the
 * controller's files or environment: else anybody who may write a group could have those sent to their own host.
 */
export class KubernetesSecrets implements SecretsPort {
  readonly inCluster = true;
  readonly loginBackoffs: LoginBackoffs = new Map();
  readonly #access: KubeAccess;
  readonly #masker: Masker | undefined;
  readonly #onFault: ((fault: ApiFault) => void) | undefined;
  /** By namespace/name. */
  readonly #mirrors = new Map<string, Mirror>();
  readonly #listQueue = new PQueue({ concurrency: listsPerTurn });
  /** By namespace/name/key. */
  readonly #watched = new Map<string, WatchedSecret>();
  /**
   * Recent passwords, in memory. They survive a loss of leadership, and serve while the `PasswordStore` is unreadable.
   */
  readonly #recentPasswords = new GroupPasswords();
  /** The UIDs of the groups that keep their password, although their Secret has an earlier one. */
  readonly #rolledBack = new Set<string>();
  #passwords: PasswordStore | undefined;
  #listener: () => void = () => undefined;

  constructor(access: KubeAccess, onFault?: (fault: ApiFault) => void, masker?: Masker) {
    this.#access = access;
    this.#masker = masker;
    this.#onFault = onFault;
  }

  async read(source: SecretSource, at: SecretPlace): Promise<SecretValue> {
    const { secret } = source;
    const { field, namespace } = at;
    if (secret === undefined || namespace === undefined) {
      const message = `${field}: in a cluster it comes from {secret: {name, key}} of the group's namespace; files and environment variables of the controller are not read.`;
      throw new UnderstudyError('NotSupported', message);
    }
    const place = `${field}: the Secret ${namespace}/${secret.name}`;
    const { reflector, requested, listed } = this.#ensureMirror(namespace, secret.name);
    await requested;
    if ((await new Deadline(firstListMs).ignoreStalls().race(listed, 'late')) === 'late')
      throw unavailable(`${place} cannot be read yet.`);
    const object = reflector.get(`${namespace}/${secret.name}`);
    const value = valueIn(object, secret.key);
    const watchKey = `${namespace}/${secret.name}/${secret.key}`;
    const watched = this.#watched.getOrInsertComputed(
      watchKey,
      () => new WatchedSecret(value, at.isPassword === true),
    );
    if (object === undefined) throw unavailable(`${place} does not exist. Create it.`);
    if (value === undefined) throw unavailable(`${place} has no key "${secret.key}". Add it.`);
    const origin = `the key "${secret.key}" of the Secret ${namespace}/${secret.name}`;
    const read = watched.valueFor(new SavedSecret(validated(value, origin, at)));
    this.#masker?.add(read.current, this);
    const { passwordOf: group } = at;
    if (group === undefined) return read;
    return this.#passwordOf(group, read, {
      password: read.current.reveal(),
      secret: object,
      key: secret.key,
    });
  }

  /** Returns the Secret's password with the previous ones. If a rollback has brought it back, the current one stays. */
  async #passwordOf(group: FailoverGroup, read: SecretValue, offered: OfferedPassword): Promise<SecretValue> {
    const { uid = '' } = group.metadata;
    const history = await this.#passwords?.historyOf(uid);
    const kept = history !== undefined && isRolledBack(offered, history) ? history : undefined;
    if (kept === undefined) this.#rolledBack.delete(uid);
    else this.#rolledBack.add(uid);
    const current = kept?.passwords[0] ?? offered.password;
    const recent = await this.#recentPasswords.remember(group, current);
    const saved =
      (await this.#passwords?.remember(uid, current, kept?.sources[0] ?? sourceOf(offered))) ?? [];
    const [, ...former] = new Set([current, ...saved, ...recent]);
    const value = kept === undefined ? read : { current: new Secret(current) };
    this.#masker?.add(value.current, this);
    return { ...value, former: former.map((password) => new Secret(password)) };
  }

  isRolledBack({ metadata }: FailoverGroup): boolean {
    return this.#rolledBack.has(metadata.uid ?? '');
  }

  /** Mirrors a group's Secrets before their first use, which may come while the API server is unreachable. */
  prefetch(group: FailoverGroup | undefined): void {
    for (const [, { secret }] of secretSourcesIn(group?.spec))
      if (secret !== undefined) this.#ensureMirror(group?.metadata.namespace ?? '', secret.name);
  }

  differsInWhitespace({ secret }: SecretSource, namespace?: string): boolean {
    return this.#watched.get(`${namespace}/${secret?.name}/${secret?.key}`)?.differsInWhitespace === true;
  }

  /**
   * Lists all Secrets again, so that a new leader never logs in with an old password. Each later read waits
   * only for its own Secret: one that cannot be listed must not hold up every group.
   */
  refresh(passwords?: PasswordStore): void {
    this.#passwords = passwords;
    for (const [key, { reflector }] of this.#mirrors) this.#list(key, reflector);
  }

  version({ spec, metadata }: FailoverGroup): string {
    const changes = connectionSecrets(spec).map(({ secret }) => {
      const key = `${metadata.namespace ?? ''}/${secret?.name}/${secret?.key}`;
      return this.#watched.get(key)?.changes ?? 0;
    });
    // If the saved previous passwords were loaded late, this changes the version, so that groups reconnect with them.
    return `${changes.join(' ')}${this.#passwords?.isLate === true ? ' late' : ''}`;
  }

  /** Replaces the listener. A new one is set each time this controller becomes the leader. */
  onChange(listener: () => void): void {
    this.#listener = listener;
  }

  /** Forgets all other groups and their secrets, and ends the watch of each Secret that none of these names. */
  keepOnly(groups: readonly FailoverGroup[]): void {
    const placesOf = ({ spec, metadata }: FailoverGroup): string[] =>
      secretSourcesIn(spec).map(([, { secret }]) => `${metadata.namespace}/${secret?.name}/${secret?.key}`);
    const keysInUse = new Set(groups.flatMap(placesOf));
    for (const place of this.#watched.keys()) if (!keysInUse.has(place)) this.#watched.delete(place);
    for (const uid of this.#rolledBack)
      if (!groups.some(({ metadata }) => metadata.uid === uid)) this.#rolledBack.delete(uid);
    const passwords = this.#recentPasswords.keepOnly(groups);
    this.#masker?.keepOnly(this, [
      ...passwords,
      ...[...this.#watched.values()].map(({ lastRead }) => lastRead),
    ]);
    const secretsInUse = new Set([...keysInUse].map((place) => place.slice(0, place.lastIndexOf('/'))));
    for (const [key, { reflector }] of this.#mirrors) {
      if (secretsInUse.has(key)) continue;
      this.#mirrors.delete(key);
      void reflector.stop();
    }
  }

  close(): void {
    this.#listener = () => undefined;
    for (const { reflector } of this.#mirrors.values()) void reflector.stop();
    this.#mirrors.clear();
  }

  #ensureMirror(namespace: string, name: string): Mirror {
    const known = this.#mirrors.get(`${namespace}/${name}`);
    if (known !== undefined) return known;
    const reflector = new Reflector(this.#access, {
      path: `/api/v1/namespaces/${namespace}/secrets`,
      query: { fieldSelector: `metadata.name=${name}` },
      onChange: (key, object) => this.#onSecretChange(key, object),
      ...(this.#onFault === undefined ? {} : { onFault: this.#onFault }),
    });
    return this.#list(`${namespace}/${name}`, reflector);
  }

  #list(key: string, reflector: Reflector): Mirror {
    const requested = this.#listQueue.add(() => nextTurn());
    const mirror = { reflector, requested, listed: requested.then(() => reflector.start()) };
    this.#mirrors.set(key, mirror);
    return mirror;
  }

  #onSecretChange(secret: string, object: KubeObject | undefined): void {
    const changed = [...this.#watched].filter(
      ([place, watched]) =>
        place.startsWith(`${secret}/`) && watched.note(valueIn(object, place.slice(secret.length + 1))),
    );
    if (changed.length > 0) this.#listener();
  }
}

/** Decodes a key's value without its outer blank lines: `kubectl create secret --from-file` keeps the final newline. */
function valueIn(object: KubeObject | undefined, key: string): string | undefined {
  const data = (object?.data ?? {}) as Readonly<Record<string, unknown>>;
  const encoded = Object.hasOwn(data, key) ? data[key] : undefined;
  return typeof encoded === 'string' ? withoutNewline(decodeText(Buffer.from(encoded, 'base64'))) : undefined;
}

const unavailable = (message: string): UnderstudyError => new UnderstudyError('SecretUnavailable', message);

/** Reads each secret once, for a command. The user who runs it needs only the right to get those Secrets. */
export const secretReader = (
  access: Pick<KubeAccess, 'call'>,
  masker?: Masker,
): Pick<SecretsPort, 'read'> => ({
  async read({ secret }: SecretSource, at: SecretPlace): Promise<SecretValue> {
    const { field, namespace = '' } = at;
    if (secret === undefined)
      throw new UnderstudyError(
        'NotSupported',
        `${field}: in a cluster it comes from {secret: {name, key}} of the group's namespace.`,
      );
    const { name, key } = secret;
    const place = `the key "${key}" of the Secret ${namespace}/${name}`;
    const path = `/api/v1/namespaces/${namespace}/secrets/${name}`;
    const object = await access.call({ method: 'GET', path }).catch((cause: unknown) => {
      if (!(cause instanceof ApiFault)) throw cause;
      throw new UnderstudyError('SecretUnavailable', `${field}: ${cause.message}.`, { cause });
    });
    const value = valueIn(object, key);
    if (value === undefined) throw unavailable(`${field}: there is no ${place}. Add it.`);
    const current = new SavedSecret(validated(value, place, at));
    masker?.add(current);
    return { current };
  },
});
