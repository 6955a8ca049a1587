import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

const sessionMs = 12 * 3_600_000;
/** Rate limit: this many failed logins per address within `rateWindowMs`. */
const maxAttempts = 10;
const rateWindowMs = 60_000;

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/** The web UI's login sessions. Each lasts twelve hours, or until the process exits. */
export class Sessions {
  readonly #token: () => Promise<string>;
  readonly #sessions = new Map<string, { readonly until: number; readonly token: Buffer }>();
  #attempts: readonly { readonly at: number; readonly from: string }[] = [];

  /** `token` reads the expected token. It is called for every check, so that a new token takes effect at once. */
  constructor(token: () => Promise<string>) {
    this.#token = token;
  }

  /** Returns a new session's ID, `wrong` for an invalid token, or `tooMany` if the address is rate-limited. */
  async open(token: string, from: string): Promise<{ readonly id: string } | 'wrong' | 'tooMany'> {
    const now = performance.now();
    this.#attempts = this.#attempts.filter(({ at }) => now - at < rateWindowMs);
    if (this.#attempts.filter((one) => one.from === from).length >= maxAttempts) return 'tooMany';
    // Counted before the token is read: attempts may be concurrent.
    const attempt = { at: now, from };
    this.#attempts = [...this.#attempts, attempt];
    const expected = digest(await this.#token());
    if (!timingSafeEqual(digest(token.trim()), expected)) return 'wrong';
    this.#attempts = this.#attempts.filter((one) => one !== attempt);
    const id = randomBytes(32).toString('base64url');
    for (const [known, { until }] of this.#sessions) if (until < now) this.#sessions.delete(known);
    this.#sessions.set(id, { until: now + sessionMs, token: expected });
    return { id };
  }

  isOpen(id: string | undefined): boolean {
    return id !== undefined && (this.#sessions.get(id)?.until ?? 0) > performance.now();
  }

  /** Whether the session is open, and the token has not changed since its login. */
  async isAuthorized(id: string | undefined): Promise<boolean> {
    const saved = id === undefined ? undefined : this.#sessions.get(id)?.token;
    return this.isOpen(id) && saved !== undefined && timingSafeEqual(saved, digest(await this.#token()));
  }

  close(id: string | undefined): void {
    if (id !== undefined) this.#sessions.delete(id);
  }
}
