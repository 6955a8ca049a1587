import { readFileSync, unwatchFile, watchFile } from 'node:fs';
import { resolve } from 'node:path';
import type { FailoverGroup, SecretSource } from '../../../crd/failover-group.ts';
import { secretSourcesIn } from '../../../crd/spec/secret-source.ts';
import { decodeText } from '../../../crd/yaml/encoding.ts';
import { attempt } from '../../ports/error-code.ts';
import { Secret } from '../../ports/secret.ts';
import type { LoginBackoffs, SecretPlace, SecretsPort, SecretValue } from '../../ports/secrets.ts';
import { GroupPasswords } from './group-passwords.ts';
import { connectionSecrets } from './redis-secrets.ts';
import { resolveSecret, type SecretSurroundings, withoutNewline } from './resolve-secret.ts';
import { readablePath } from './secret-path.ts';
import { WatchedSecret } from './watched-secret.ts';

/**
 * How often (ms) a file is checked for changes. The time and size of a link's target count, so a swapped link
 * is noticed.
 */
const pollMs = 900;
/** New content counts once it has not changed for this long (ms): before that, it may be half written. */
const settleMs = 250;

interface WatchedFile {
  readonly secret: WatchedSecret;
  readonly stop: () => void;
}

/** Reads secrets from files and environment variables, and watches the files. `masker` hides their values in output. */
export class FileSecrets implements SecretsPort {
  readonly loginBackoffs: LoginBackoffs;
  readonly #surroundings: SecretSurroundings;
  readonly #passwords: GroupPasswords;
  readonly #watched = new Map<string, WatchedFile>();
  #listener: () => void = () => undefined;

  /** `keepIn`: a folder where passwords are kept for the next process. Absent: they are not kept. */
  constructor(surroundings: SecretSurroundings, keepIn?: string, loginBackoffs: LoginBackoffs = new Map()) {
    this.loginBackoffs = loginBackoffs;
    this.#surroundings = surroundings;
    this.#passwords = new GroupPasswords(keepIn);
  }

  async read(source: SecretSource, place: SecretPlace): Promise<SecretValue> {
    const current = await resolveSecret(source, place, this.#surroundings);
    const file = source.file === undefined ? undefined : resolve(this.#surroundings.folder, source.file);
    this.#surroundings.masker?.add(current, file === undefined ? undefined : this);
    const value = file === undefined ? { current } : this.#track(file, current, place);
    if (place.passwordOf === undefined) return value;
    const former = await this.#passwords.remember(place.passwordOf, value.current.reveal());
    return { ...value, former: former.map((password) => new Secret(password)) };
  }

  differsInWhitespace(source: SecretSource): boolean {
    return this.#watchedAt(source)?.differsInWhitespace === true;
  }

  version({ spec }: FailoverGroup): string {
    const changeCounts = connectionSecrets(spec).map((source) => this.#watchedAt(source)?.changes ?? 0);
    return changeCounts.join(' ');
  }

  onChange(listener: () => void): void {
    this.#listener = listener;
  }

  /** Forgets the passwords of all groups but these, and stops watching the files that none of these groups uses. */
  keepOnly(groups: readonly FailoverGroup[]): void {
    const { folder, masker } = this.#surroundings;
    const sources = groups.flatMap(({ spec }) => secretSourcesIn(spec));
    const filesInUse = new Set(sources.map(([, { file = '' }]) => resolve(folder, file)));
    for (const [file, { stop }] of this.#watched) {
      if (filesInUse.has(file)) continue;
      stop();
      this.#watched.delete(file);
    }
    const passwords = this.#passwords.keepOnly(groups);
    masker?.keepOnly(this, [
      ...passwords,
      ...[...this.#watched.values()].map(({ secret }) => secret.lastRead),
    ]);
  }

  close(): void {
    this.#listener = () => undefined;
    this.keepOnly([]);
  }

  #watchedAt({ file }: SecretSource): WatchedSecret | undefined {
    return file === undefined
      ? undefined
      : this.#watched.get(resolve(this.#surroundings.folder, file))?.secret;
  }

  /** Watches the file and returns its value. A password edited only in outer white space stays as Redis knows it. */
  #track(file: string, read: Secret, { isPassword = false, passwordOf }: SecretPlace): SecretValue {
    const inUse = passwordOf && this.#passwords.recall(passwordOf)[0];
    const { secret } =
      this.#watched.get(file) ?? this.#watch(file, new WatchedSecret(read.reveal(), isPassword, inUse));
    secret.note(read.reveal());
    return secret.valueFor(read);
  }

  #watch(file: string, secret: WatchedSecret): WatchedFile {
    const path = readablePath(file, this.#surroundings.env);
    const check = (): void => this.#check(file, path);
    watchFile(path, { interval: pollMs, persistent: false }, check);
    const watched = { secret, stop: () => unwatchFile(path, check) };
    this.#watched.set(file, watched);
    return watched;
  }

  #check(file: string, path: string): void {
    const watched = this.#watched.get(file);
    const text = textIn(path);
    setTimeout(() => {
      // No longer watched, or the file has changed again, which triggers another check.
      if (watched === undefined || this.#watched.get(file) !== watched || textIn(path) !== text) return;
      if (watched.secret.note(text)) this.#listener();
    }, settleMs).unref();
  }
}

function textIn(file: string): string | undefined {
  return attempt(() => withoutNewline(decodeText(readFileSync(file))));
}
