import { Secret } from '../ports/secret.ts';
import type { SecretValue } from '../ports/secrets.ts';
import type { Passwords } from './kept-password.ts';
import { withoutBom } from './saved-secret.ts';
import { whyNoSecret } from './secret-text.ts';

/** How many former values are kept: the controller can still log in to a node that missed this many changes. */
const maxFormer = 4;

/** One secret and its former values. A text that cannot be the secret, such as a template, never enters the history. */
export class SecretHistory {
  readonly isPassword: boolean;
  #value: string | undefined;
  /** The last usable text. For a password, a change of only its outer white space leaves `#value` alone. */
  #text: string | undefined;
  /** The newest first. */
  #former: readonly string[];
  /** The present text is missing or cannot be the secret. */
  #isSpoilt = false;
  /** How many changes were noticed. */
  changes = 0;

  /** `before`: the passwords that the previous process kept. */
  constructor(value: string | undefined, isPassword: boolean, before: Passwords = {}) {
    this.isPassword = isPassword;
    this.#value = before.value;
    this.#former = [before.former ?? [], before.earlier ?? []].flat();
    this.note(value);
    this.changes = 0;
  }

  get former(): Required<Pick<SecretValue, 'former'>> {
    return { former: this.#former.map((value) => new Secret(value)) };
  }

  get passwords(): Passwords {
    const [former, ...earlier] = this.#former;
    return { value: this.#value, former, ...(earlier.length === 0 ? {} : { earlier }) };
  }

  get differsInWhitespace(): boolean {
    return this.#text !== undefined && this.#text !== withoutBom(this.#value ?? '');
  }

  /** The value to use for a secret that was just read. */
  valueFor(read: Secret): SecretValue {
    const isRespelled = this.#isSame(read.reveal()) && read.reveal() !== this.#value;
    const respell = (accepted: Secret): void => {
      if (this.#isSame(accepted.reveal())) this.#value = accepted.reveal();
    };
    return {
      current: isRespelled ? new Secret(this.#value ?? '') : read,
      ...this.former,
      saved: read,
      respell,
    };
  }

  /** Takes the present text. True when something changed. */
  note(saved: string | undefined): boolean {
    const text = saved === undefined ? undefined : withoutBom(saved);
    const isSpoilt = !this.#isSecret(text);
    const isSameText = text === this.#text;
    if (!isSpoilt) this.#text = text;
    if (isSpoilt === this.#isSpoilt && (isSpoilt || isSameText)) return false;
    this.#isSpoilt = isSpoilt;
    if (!isSpoilt && !this.#isSame(text)) {
      const before = [this.#value ?? [], this.#former].flat();
      this.#former = before.filter((value) => value !== text).slice(0, maxFormer);
      this.#value = text;
    }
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
