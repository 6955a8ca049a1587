import { nodeElectionTimes } from '../../../controller/adapters/leadership/succession.ts';
import type { Chance } from './chance.ts';
import type { ControllerSeat } from './controller-seat.ts';
import { Term } from './election.ts';
import type { SimProcess } from './sim-process.ts';
import type { SimStore } from './sim-store.ts';

const { leaseMs, renewDeadlineMs, retryMs, attemptMs } = nodeElectionTimes;

/** One process's part in the election. A restarted controller is another contender. */
interface Contender {
  readonly seat: ControllerSeat;
  readonly process: SimProcess;
  /** Since when (ms) it has been able to read and write the lease row. */
  ableSince: number | undefined;
  /** When (ms) it last saw the row change. It counts the lease from then. */
  sawChangeAt: number;
  /** Its delay (ms) after a failed attempt. */
  jitterMs: number;
  term: Term | undefined;
  /** When (ms) it last resumed from a freeze; undefined while it is frozen. */
  resumedAt: number | undefined;
}

/**
 * The lease row in the database, and the timing of controller/adapters/leadership/election.ts, which itself runs only on real timers.
 * Renewals are implied, as in `Term`. A contender that reaches the database sees each change at once.
 */
export class NodeElection {
  readonly #store: SimStore;
  readonly #chance: Chance;
  readonly #seats: ControllerSeat[] = [];
  readonly #contenders = new Map<ControllerSeat, Contender>();
  /** restored: a row that went back in time, which counts as held. */
  #holder: SimProcess | 'nobody' | 'restored' = 'nobody';
  #changedAt = 0;
  #wakesAt = 0;
  /** Called just before a term begins. */
  onElected: (seat: ControllerSeat) => void = () => undefined;

  constructor(store: SimStore, chance: Chance) {
    this.#store = store;
    this.#chance = chance;
  }

  join(seat: ControllerSeat): void {
    this.#seats.push(seat);
  }

  /** Whether the lease row names that process. */
  names(process: SimProcess): boolean {
    return this.#holder === process;
  }

  /** Whether its requests to the database succeed in time. */
  isAble(seat: ControllerSeat): boolean {
    return seat.canRenew() && !this.#store.isFull && this.#store.delayMs < attemptMs;
  }

  /** To be called after every event. */
  check(): void {
    for (const seat of this.#seats) this.#enrol(seat);
    for (const contender of this.#contenders.values()) this.#renew(contender);
    for (const contender of this.#contenders.values()) this.#read(contender);
    for (const contender of this.#contenders.values()) this.#acquire(contender);
  }

  /** The term has ended cleanly. If the row cannot be written, the lease expires by itself. */
  release(seat: ControllerSeat, successor?: SimProcess): void {
    const contender = this.#contenders.get(seat);
    if (contender !== undefined) contender.term = undefined;
    if (this.names(seat.process) && this.isAble(seat)) this.#write(successor ?? 'nobody');
    if (successor === undefined) seat.process.kill();
  }

  died(seat: ControllerSeat): void {
    const contender = this.#contenders.get(seat);
    if (contender !== undefined) this.#renew(contender);
    this.#contenders.delete(seat);
  }

  restored(): void {
    this.#write('restored');
  }

  get #now(): number {
    return this.#store.network.time.now;
  }

  #write(holder: SimProcess | 'nobody' | 'restored'): void {
    this.#holder = holder;
    this.#changedAt = this.#now;
  }

  #enrol(seat: ControllerSeat): void {
    if (!seat.isUp || this.#contenders.has(seat)) return;
    const fresh = { ableSince: undefined, sawChangeAt: -1, jitterMs: 0, term: undefined, resumedAt: 0 };
    this.#contenders.set(seat, { seat, process: seat.process, ...fresh });
  }

  #renew(contender: Contender): void {
    const { seat, process, term } = contender;
    contender.resumedAt = process.isFrozen ? undefined : (contender.resumedAt ?? this.#now);
    if (term === undefined) return;
    if (this.names(process)) this.#changedAt = Math.max(this.#changedAt, term.renewedAt);
    const endsAt = term.renewedAt + renewDeadlineMs;
    if (this.#now < endsAt) {
      if (this.names(process) && this.isAble(seat) && this.#renewsInTime()) term.resume();
      else {
        term.interrupt();
        this.#wake(endsAt);
      }
    } else if (contender.resumedAt === undefined) return;
    // After a freeze, other work runs before the overdue renewal does.
    else if (this.#now < contender.resumedAt + 1) this.#wake(contender.resumedAt + 1);
    else {
      contender.term = undefined;
      seat.lose();
    }
  }

  #read(contender: Contender): void {
    if (!this.isAble(contender.seat)) {
      contender.ableSince = undefined;
      return;
    }
    if (contender.ableSince === undefined) {
      contender.ableSince = this.#now;
      contender.jitterMs = this.#chance.between(retryMs / 2, retryMs);
    }
    if (this.#changedAt > contender.sawChangeAt)
      contender.sawChangeAt = Math.max(this.#changedAt, contender.ableSince);
  }

  #acquire(contender: Contender): void {
    const { seat, process, term, ableSince, sawChangeAt, jitterMs } = contender;
    if (term !== undefined || ableSince === undefined || seat.isStopping) return;
    const isFree = this.#holder === 'nobody' || this.names(process);
    if (!isFree && this.#isRenewed()) return;
    const { delayMs, network } = this.#store;
    const triesAt = Math.max(ableSince + jitterMs, this.#changedAt + (isFree ? 0 : leaseMs));
    // A read and a write. Contenders that find the lease expired together are ordered by their jitter.
    const due = Math.max(triesAt, isFree ? 0 : sawChangeAt + leaseMs) + 2 * delayMs + jitterMs / 100;
    if (this.#now < due) {
      this.#wake(due);
      return;
    }
    this.#write(process);
    contender.term = new Term(network.time, nodeElectionTimes, this.#now - delayMs);
    if (!this.#renewsInTime()) contender.term.interrupt(this.#now - delayMs);
    this.#renew(contender);
    this.onElected(seat);
    seat.lead(contender.term);
  }

  /** The deadline counts from the sending of one renewal to the reply to the next. */
  #renewsInTime(): boolean {
    return 2 * this.#store.delayMs + retryMs < renewDeadlineMs;
  }

  #isRenewed(): boolean {
    return [...this.#contenders.values()].some(
      ({ process, term }) => this.names(process) && term?.isRenewed === true,
    );
  }

  /** Every event is followed by `check`, so an empty one is enough. */
  #wake(at: number): void {
    if (this.#wakesAt > this.#now && this.#wakesAt <= at) return;
    this.#wakesAt = at;
    this.#store.network.time.at(at, () => undefined);
  }
}
