import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { attempt } from '../ports/error-code.ts';
import { Secret } from '../ports/secret.ts';
import type { SecretValue } from '../ports/secrets.ts';
import { writeDurably } from '../stores/file/durable-write.ts';
import { whyNoSecret, withoutBom } from './secret-text.ts';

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

const keptSchema = z.object({
  value: z.string().optional(),
  former: z.string().optional(),
  /** The passwords before `former`, the newest first. */
  earlier: z.array(z.string()).optional(),
});

/** A password and its former values. The next process needs them for nodes that still accept only an old one. */
type Passwords = z.infer<typeof keptSchema>;

/** Keeps passwords in a folder in memory (systemd's RuntimeDirectory), which a reboot empties. */
export class KeptPassword {
  readonly #file: string;

  /** `source`: the file that the password comes from. */
  constructor(folder: string, source: string) {
    this.#file = join(folder, `password-${createHash('sha256').update(source).digest('hex').slice(0, 16)}`);
  }

  read(): Passwords {
    return attempt(() => keptSchema.parse(JSON.parse(this.#text() ?? ''))) ?? {};
  }

  /** A failed write is ignored: only a process that starts in the middle of a password change needs the file. */
  async write(passwords: Passwords): Promise<void> {
    const text = JSON.stringify(passwords);
    if (text === this.#text()) return;
    await writeDurably(this.#file, text, 0o600).catch(() => undefined);
  }

  #text(): string | undefined {
    return attempt(() => readFileSync(this.#file, 'utf8'));
  }
}
