import type { FailedLogins, Observation, Validity } from '../../../../reconcilers/facts/observation.ts';
import { isExpiring } from '../../../../reconcilers/findings/certificate.ts';
import { wallNow } from '../../../ports/clock.ts';
import type { GroupNode, NewLogin } from '../../../ports/group-nodes.ts';
import { Job, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

/** The pause before the next attempt, in probe intervals of at most a second. */
export const loginPauses = {
  healthy: 300,
  /** A renewed certificate shows only in a new handshake. */
  expiring: 60,
  /** A rejected attempt raises the finding `ConnectionsRejected` for 30 s. Retry sooner, or the finding would flap. */
  failing: 20,
  /** Each attempt leaves lines in the host's log. */
  failingSsh: 60,
} as const;

export const loginPauseMs = (probes: number, probeMs: number): number => probes * Math.min(probeMs, 1_000);

/** A login is reported once it has failed this often in a row. */
export const confirmingFailures = 2;

type Target = keyof FailedLogins;
type Fault = NonNullable<FailedLogins[Target]>;

/** The state of the test logins with one set of credentials. Groups with the same SSH login (`id`) share it. */
interface Attempts {
  readonly id: string | undefined;
  /** The last attempt's job, which belongs to the group that started it. */
  job?: Job<void>;
  /** When (ms) the last finished attempt began. */
  triedAt: number;
  failures: number;
  fault?: Fault | undefined;
  wasExpired?: boolean;
}

interface Options extends Lifetime {
  readonly probeMs: number;
  /** From 0 to 1. It spreads the attempts of groups that were connected together. */
  readonly phase: number;
  readonly all: () => Iterable<LoginPoller>;
}

/**
 * Tests in the background that a new login to each reachable Redis and host still works. An open connection
 * would hide broken credentials until the next reconnect.
 */
export class LoginPoller implements Poller {
  readonly #options: Options;
  readonly #attempts = new Map<NewLogin<Fault>, Attempts>();
  readonly #lostAt = new Map<NewLogin<Fault>, number>();
  readonly #createdAt: number;

  constructor(options: Options) {
    this.#options = options;
    this.#createdAt = options.clock.now();
  }

  noteLost({ newLogins }: GroupNode, part: Target): void {
    const login = newLogins?.[part];
    if (login !== undefined) this.#lostAt.set(login, this.#options.clock.now());
  }

  /** Returns the logins that fail. Starts the attempts that are due, unless the primary is changing. */
  take({
    nodes,
    seen,
    status,
  }: Pick<PassContext, 'nodes' | 'seen' | 'status'>): Pick<Observation, 'failedLogins'> {
    const isChanging = status.transition !== undefined;
    let failedLogins: Record<string, FailedLogins> | undefined;
    for (const node of seen.nodes)
      for (const part of targets) {
        const [login, view] = [nodes.get(node.name)?.newLogins?.[part], node[part]];
        if (login === undefined || view.state !== 'answers') continue;
        const attempts = this.#attemptsOf(login, seen);
        const certificate = 'certificate' in view ? view.certificate : undefined;
        const isExpired = certificate !== undefined && certificate.to <= wallNow(this.#options.clock);
        if (!isChanging && this.#isDue(attempts, certificate, isExpired)) {
          attempts.job = new Job(this.#options);
          attempts.job.once(() => this.#attempt(login, attempts, isExpired));
        }
        // An expired certificate is not transient, so it needs no second failure.
        const fault = attempts.failures >= confirmingFailures || isExpired ? attempts.fault : undefined;
        if (fault !== undefined)
          failedLogins = { ...failedLogins, [node.name]: { ...failedLogins?.[node.name], [part]: fault } };
      }
    return failedLogins === undefined ? {} : { failedLogins };
  }

  /** Returns the login's state. If a connection was lost and a later probe is answered, a new login has succeeded. */
  #attemptsOf(login: NewLogin<Fault>, { begunAt = never }: Observation): Attempts {
    const attempts = this.#attempts.get(login) ?? this.#shareAttempts(login);
    const connectedAt = this.#lostAt.get(login) ?? this.#createdAt;
    if (attempts.triedAt < connectedAt && connectedAt <= begunAt)
      Object.assign(attempts, { triedAt: connectedAt, fault: undefined, failures: 0 });
    return attempts;
  }

  #isDue(attempts: Attempts, certificate: Validity | undefined, isExpired: boolean): boolean {
    const { clock, probeMs, phase } = this.#options;
    const now = clock.now();
    if (attempts.job?.isRunning === true) return false;
    if (isExpired && attempts.wasExpired !== true) return true;
    const pause =
      attempts.fault === undefined
        ? pauseAfterSuccess(certificate, wallNow(clock), phase)
        : pauseAfterFailure(attempts);
    return now - attempts.triedAt >= loginPauseMs(pause, probeMs);
  }

  #shareAttempts(login: NewLogin<Fault>): Attempts {
    const { id } = login;
    const pollers = id === undefined ? [] : [...this.#options.all()];
    const shared = pollers.flatMap((poller) => [...poller.#attempts.values()]).find((one) => one.id === id);
    const attempts = shared ?? { id, triedAt: this.#createdAt, failures: 0 };
    this.#attempts.set(login, attempts);
    return attempts;
  }

  async #attempt(login: NewLogin<Fault>, attempts: Attempts, wasExpired: boolean): Promise<void> {
    const triedAt = this.#options.clock.now();
    const fault = await login.attempt();
    const failures = fault === undefined ? 0 : attempts.failures + 1;
    Object.assign(attempts, { triedAt, fault, wasExpired, failures });
  }
}

const targets: readonly Target[] = ['redis', 'host'];
const never = Number.NEGATIVE_INFINITY;

function pauseAfterSuccess(certificate: Validity | undefined, now: number, phase: number): number {
  if (certificate !== undefined && isExpiring(certificate, now)) return loginPauses.expiring;
  return loginPauses.healthy * (1 - phase / 10);
}

function pauseAfterFailure({ failures, id }: Attempts): number {
  return failures < confirmingFailures || id === undefined ? loginPauses.failing : loginPauses.failingSsh;
}
