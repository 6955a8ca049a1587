import { Secret } from '../../ports/secret.ts';
import type { SecretValue } from '../../ports/secrets.ts';
import { whyNoSecret, withoutBom } from './secret-text.ts';

/**
 * Tracks the value of one secret as its source changes. An unusable text, such as a template, never replaces the value.
 */
export class WatchedSecret {
  readonly isPassword: boolean;
  #value: string | undefined;
  /** The last usable text. An edit of only the white space around a password is ignored, so `#value` may differ. */
  #text: string | undefined;
  #isUnusable = false;
  changes = 0;
  /** The value that was last read. It stays masked in output, as callers may use it after the source has changed. */
  lastRead = '';

  /** `inUse` is the password that Redis last had. It is kept if `value` differs from it only in outer white space. */
  constructor(value: string | undefined, isPassword: boolean, inUse?: string) {
    this.isPassword = isPassword;
    this.#value = inUse;
    this.note(value);
    this.changes = 0;
  }

  /** True if the password in use differs from its source in outer white space. A finding then warns the user. */
  get differsInWhitespace(): boolean {
    return this.#text !== undefined && this.#text !== withoutBom(this.#value ?? '');
  }

  /** Wraps a secret just read. If Redis accepts it only with other white space, callers pass that to `respell`. */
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
    const isUnusable = text === undefined || whyNoSecret(text, this.isPassword) !== undefined;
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
}
