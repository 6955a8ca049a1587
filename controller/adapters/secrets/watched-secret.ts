import { Secret } from '../../ports/secret.ts';
import type { SecretValue } from '../../ports/secrets.ts';
import { whyNoSecret, withoutBom } from './secret-text.ts';

/** Tracks the value of one secret as its source changes. An unusable text, such as a template, never replaces the value. */
export class WatchedSecret {
  readonly isPassword: boolean;
  #value: string | undefined;
  /** The last usable text. For a password, a change of only its outer white space leaves `#value` alone. */
  #text: string | undefined;
  /** The present text is missing or cannot be the secret. */
  #isUnusable = false;
  changes = 0;
  /** The value that was last read. Callers may still use it, even if the source has changed since. */
  lastRead = '';

  /** `inUse`: the password as the servers knew it last. It stays if `value` differs from it only in outer white space. */
  constructor(value: string | undefined, isPassword: boolean, inUse?: string) {
    this.isPassword = isPassword;
    this.#value = inUse;
    this.note(value);
    this.changes = 0;
  }

  get differsInWhitespace(): boolean {
    return this.#text !== undefined && this.#text !== withoutBom(this.#value ?? '');
  }

  /** Returns the value to use for a secret just read. `respell` records which white-space variant the servers accept. */
  valueFor(read: Secret): SecretValue {
    this.lastRead = read.reveal();
    const isRespelled = this.#isSame(read.reveal()) && read.reveal() !== this.#value;
    const respell = (accepted: Secret): void => {
      if (this.#isSame(accepted.reveal())) this.#value = accepted.reveal();
    };
    return {
      current: isRespelled ? new Secret(this.#value ?? '') : read,
      saved: read,
      respell,
    };
  }

  /** Records the source's current text. Returns whether anything changed. */
  note(saved: string | undefined): boolean {
    const text = saved === undefined ? undefined : withoutBom(saved);
    const isUnusable = !this.#isSecret(text);
    const isSameText = text === this.#text;
    if (!isUnusable) this.#text = text;
    if (isUnusable === this.#isUnusable && (isUnusable || isSameText)) return false;
    this.#isUnusable = isUnusable;
    if (!isUnusable && !this.#isSame(text)) this.#value = text;
    this.changes += 1;
    return true;
  }

  #isSame(text: string | undefined): boolean {
    return this.isPassword ? text?.trim() === this.#value?.trim() : text === this.#value;
  }

  #isSecret(text: string | undefined): boolean {
    return text !== undefined && whyNoSecret(text, this.isPassword) === undefined;
  }
}
