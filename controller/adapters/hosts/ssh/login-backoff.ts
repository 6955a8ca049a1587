import { Deadline } from '../../redis/transport/deadline.ts';
import type { Unreached } from './transport/ssh-login.ts';
import type { SshSession } from './transport/ssh-session.ts';

/** `question`: somebody waits for its answer. */
export type LoginPurpose = 'order' | 'question' | 'routine';

/** OpenSSH 9.8 and later add 5 s of penalty for each refused login, in whole seconds. Above 15 s, they lock the address out. */
const penaltyMs = 6_000;
/** A routine check waits this long (ms) after the penalties have run out. */
const routinePauseMs = 10_000;
/** How long (ms) a check waits for another login that is under way, to learn whether the key is refused. */
const sharingMs = 1_000;

/** Spaces the logins of all fences that share a host, user and key, while that key is refused. */
export class LoginBackoff {
  readonly #now: () => number;
  #refusal: Unreached | undefined;
  /** When (ms) the host's penalties for our attempts run out. */
  #freeAt = Number.NEGATIVE_INFINITY;
  #latest: Promise<SshSession | Unreached> | undefined;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** The new session, or why there is none. That may be the refusal of an earlier attempt. */
  async logIn(
    purpose: LoginPurpose,
    open: () => Promise<SshSession | Unreached>,
  ): Promise<SshSession | Unreached> {
    if (this.#latest !== undefined && (purpose !== 'order' || !this.#mayTry(purpose))) {
      await new Deadline(sharingMs).race(this.#latest, undefined);
      if (this.#refusal !== undefined) return this.#refusal;
    }
    if (this.#refusal !== undefined && !this.#mayTry(purpose)) return this.#refusal;
    // An attempt that is likely to be refused counts from its start, so that others do not begin beside it.
    const isCounted = this.#refusal !== undefined;
    if (isCounted) this.#addPenalty();
    const attempt = open().then((opened) => {
      this.#refusal = 'refusesKey' in opened ? opened : undefined;
      if (this.#refusal !== undefined && !isCounted) this.#addPenalty();
      if (this.#latest === attempt) this.#latest = undefined;
      return opened;
    });
    this.#latest = attempt;
    return attempt;
  }

  /** Routine checks always leave room for an order, and orders for one login of an operator. */
  #mayTry(purpose: LoginPurpose): boolean {
    const owedMs = this.#freeAt - this.#now();
    return this.#refusal === undefined || owedMs <= (purpose === 'routine' ? -routinePauseMs : penaltyMs);
  }

  #addPenalty(): void {
    this.#freeAt = Math.max(this.#freeAt, this.#now()) + penaltyMs;
  }
}
