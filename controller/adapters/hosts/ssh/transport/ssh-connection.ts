import { RoundTrip } from '../../../redis/transport/round-trip.ts';
import type { Deadline } from '../../../time/deadline.ts';
import { openSession } from './open-session.ts';
import { loginName, type SshLogin, type Unreached } from './ssh-login.ts';
import { SshSession } from './ssh-session.ts';

/** The round trips from the TCP handshake to the first reply of the node script. */
const loginTrips = 16;

/** Maintains one SSH connection to a host: connects on first use, and again on the next use after it was lost. */
export class SshConnection {
  readonly #login: SshLogin;
  readonly #roundTrip = new RoundTrip();
  readonly #listeners: (() => void)[] = [];
  #session: SshSession | undefined;
  #attempt: Promise<SshSession | Unreached> | undefined;
  #isClosed = false;

  constructor(login: SshLogin) {
    this.#login = login;
  }

  get name(): string {
    return loginName(this.#login);
  }

  /**
   * The deadline of a call. It includes the round trips of the first login, so that a distant host is not reported as
   * unreachable at the start. No call waits longer for a later login, since that would delay the probes of other nodes.
   */
  deadline(floorMs: number): Deadline {
    return this.#roundTrip.deadline(floorMs, this.#session === undefined ? loginTrips : 0);
  }

  /**
   * Returns the open session, or why there is none by the deadline. Concurrent callers share one connection attempt.
   */
  async session(deadline: Deadline): Promise<SshSession | Unreached> {
    if (this.#session?.isOpen === true) return this.#session;
    this.#attempt ??= this.#open().finally(() => {
      this.#attempt = undefined;
    });
    return deadline.race(this.#attempt, {
      state: 'silent',
      detail: `${this.name} did not answer in time`,
    } as const);
  }

  /** Calls the listener when an established connection is lost, but not after `close`. */
  onLost(listener: () => void): void {
    this.#listeners.push(listener);
  }

  close(): void {
    this.#isClosed = true;
    this.#session?.close();
  }

  async #open(): Promise<SshSession | Unreached> {
    const opened = await openSession(this.#login, undefined, this.#roundTrip);
    if (!(opened instanceof SshSession)) return opened;
    if (this.#isClosed) {
      opened.close();
      return { state: 'silent', detail: 'closed' };
    }
    this.#session = opened;
    void opened.ended.then(() => {
      if (!this.#isClosed) for (const listener of this.#listeners) listener();
    });
    return opened;
  }
}
