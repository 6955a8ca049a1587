import type { Status } from '../../../crd/status.ts';
import { answersClients, mayShare } from '../../support/node/held-address.ts';
import type { Data } from '../../support/node/history.ts';
import type { CommandWatcher } from '../../support/node/redis-commands.ts';
import { isPromotedByHand, type Server } from '../../support/node/server.ts';
import type { Stage, StageWatcher } from '../../support/node/stage.ts';
import { isPastGate } from '../../support/node/unit.ts';
import { Ledger } from '../excuses/ledger.ts';
import { type ExcuseCosts, objectionTo } from '../excuses/shipped.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import { type Bench, type Breach, writingMs } from './bench.ts';
import { Churn } from './churn.ts';
import { ConfirmedWrites } from './confirmed-writes.ts';
import { describeStatus } from './describe-status.ts';
import { IdlePrograms } from './idle-programs.ts';
import { KeptWrites } from './kept-writes.ts';
import { Losses } from './losses.ts';
import { Observations } from './observations.ts';
import { OperatorActs } from './operator-acts.ts';
import type { Witnesses } from './outages.ts';
import { Overlaps } from './overlaps.ts';
import { Overwrites } from './overwrites.ts';
import { PrimaryChanges } from './primary-changes.ts';
import { Promotions, unreplicatedSeconds } from './promotions.ts';
import { Reigns } from './reigns.ts';
import { SilentLosses } from './silent-losses.ts';
import type { MachineWatcher } from './sim-host-port.ts';
import type { SimStore } from './sim-store.ts';
import { Standstills } from './standstills.ts';
import { freshTally } from './tally.ts';
import { isPlannedChange } from './transitions.ts';

export const rules = [
  'S1',
  'S2',
  'S3',
  'S4',
  'S5',
  'S9',
  'overlap',
  'confirmed',
  'healthy',
  'standstill',
  'silentLoss',
  'wiped',
  'churn',
  'leaderless',
  'flapping',
  'primaryFlapping',
  'kept',
  'programs',
] as const;

export interface Violation {
  readonly rule: string;
  readonly words: string;
}

export interface JudgeOptions {
  readonly stage: Stage;
  readonly store: SimStore;
  readonly witnesses: () => Witnesses;
  readonly note: (text: string) => void;
  /** Like `note`, but without any effect on the run. */
  readonly remark?: (text: string) => void;
  /** Rules that are known to be broken. They are ignored, so that other violations are found. */
  readonly except?: readonly string[];
  /** Only the excuses of the shipped set-ups count, each within its bound. */
  readonly isShipped?: boolean;
}

/** Observes everything, checks all rules, and remembers the first violation. */
export class Judge implements StageWatcher, CommandWatcher, MachineWatcher {
  readonly tally = freshTally();
  readonly observations = new Observations();
  readonly operator = new OperatorActs();
  readonly ledger = new Ledger<SimulatorExcuse>();
  readonly costs: ExcuseCosts = {};
  readonly confirmed: ConfirmedWrites;
  readonly kept: KeptWrites;
  readonly idlePrograms: IdlePrograms;
  readonly primaryChanges: PrimaryChanges;
  violation: Violation | undefined;
  /** When last something was done or written. */
  lastEffectAt = 0;
  readonly #stage: Stage;
  readonly #store: SimStore;
  readonly #note: (text: string) => void;
  readonly #remark: JudgeOptions['remark'];
  readonly #overwrites: Overwrites;
  readonly #lateUntil = new Map<string, number>();
  readonly #promotions: Promotions;
  readonly #overlaps: Overlaps;
  readonly #losses: Losses;
  readonly #reigns: Reigns;
  readonly #standstills: Standstills;
  readonly #silentLosses: SilentLosses;
  readonly #churn: Churn;
  readonly #except: ReadonlySet<string>;
  readonly #isShipped: boolean;

  constructor({ stage, store, note, remark, witnesses, except = [], isShipped = false }: JudgeOptions) {
    this.#isShipped = isShipped;
    this.#except = new Set(except);
    this.#stage = stage;
    this.#store = store;
    this.#note = note;
    this.#remark = remark;
    const { tally, observations, operator } = this;
    const accuse = (rule: string, text: string): void => this.accuse(rule, text);
    const breach = (one: Breach): void => this.breach(one);
    const bench: Bench = { stage, store, observations, operator, tally, accuse, breach };
    this.#overwrites = new Overwrites(bench);
    this.#promotions = new Promotions(bench);
    this.confirmed = new ConfirmedWrites(bench);
    this.kept = new KeptWrites(bench);
    this.idlePrograms = new IdlePrograms(bench, witnesses, this.kept);
    this.primaryChanges = new PrimaryChanges(bench);
    this.#overlaps = new Overlaps(bench, witnesses);
    this.#losses = new Losses(bench);
    this.#reigns = new Reigns(bench, witnesses);
    this.#silentLosses = new SilentLosses(bench, witnesses);
    this.#churn = new Churn(bench);
    this.#standstills = new Standstills(bench, witnesses);
    stage.watcher = this;
    store.onRestored = (status) => {
      this.#silentLosses.restored(status);
      this.#churn.restored();
      this.#promotions.restored();
      this.#losses.restored(status);
      this.#overlaps.restored();
      this.#standstills.restored();
    };
    store.onSent = (status, by) => this.#losses.sent(status, by);
    store.onRecorded = (before, after, by, sent = after) => this.#recorded(before, after, by, sent);
  }

  effect(text: string): void {
    this.tally.effects += 1;
    this.lastEffectAt = this.#stage.now;
    this.#note(text);
  }

  started(machine: string, unit: string): void {
    for (const other of this.#stage.machines.values()) {
      if (other.name === machine || !isPastGate(other.units.get(unit))) continue;
      const text = `${unit} was started on ${machine} while it runs on ${other.name}`;
      const excuse = this.operator.isUnfenced(this.#stage.now) ? 'best-effort-fencing' : undefined;
      this.breach({ rule: 'S1', words: text, excuse });
    }
  }

  /** In a planned move another machine may have the address, too: its Redis is a replica by then. */
  tookAddress(machine: string): void {
    for (const { name, units } of this.#stage.machines.values()) {
      if (name === machine || ![...units.values()].some(answersClients)) continue;
      if (mayShare(this.#stage.server(name))) continue;
      const text = `${machine} takes the clients' address while ${name} answers for it`;
      this.breach({ rule: 'S1', words: text, excuse: this.#sharedAddressExcuse(name, machine) });
    }
  }

  #sharedAddressExcuse(holder: string, taker: string): SimulatorExcuse | undefined {
    if (this.operator.isUnfenced(this.#stage.now)) return 'best-effort-fencing';
    const { status } = this.#store;
    const isTarget =
      isPlannedChange(status) && status.transition?.from === holder && status.transition.to === taker;
    return isTarget && isPromotedByHand(this.#stage.server(taker)) ? 'promoted-mid-switchover' : undefined;
  }

  rewriting(server: Server): void {
    this.#churn.rewriting(server);
  }

  following(server: Server, to: string, by: string): void {
    this.#losses.following(server);
    this.#overwrites.following(server, to, { by, late: this.#isLate(by) });
  }

  /** A controller's process is frozen until then, just before it sends a command. */
  froze(by: string, thawsAt: number): void {
    this.#lateUntil.set(by, thawsAt + 1_000);
  }

  #isLate(by: string): boolean {
    return this.#stage.now <= (this.#lateUntil.get(by) ?? 0);
  }

  /** A controller's process begins, with an empty memory. */
  began(by: string): void {
    this.observations.began(by);
    this.#silentLosses.forgotten(by);
  }

  died(by: string): void {
    this.#overwrites.controllerDied();
    this.observations.died(by);
    this.#silentLosses.forgotten(by);
  }

  deposed(by: string): void {
    this.observations.died(by);
    this.#silentLosses.forgotten(by);
  }

  promoting(server: Server, by: string): void {
    if (server.role === 'primary') return;
    const late = this.#isLate(by);
    this.#overlaps.promoting(server, by, late);
    this.#overwrites.promoting(server);
    this.#losses.promoting(server, by);
    this.#promotions.judge(server, by, late);
    this.#reigns.promoting(server, by, late);
  }

  ending(node: string, by: string): void {
    this.#reigns.ending(node, by, this.#isLate(by));
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    const { now, servers } = this.#stage;
    for (const { data } of servers.values()) this.observations.knows(data.segment);
    this.#promotions.settled();
    this.#overlaps.settled();
    this.#overwrites.settled();
    this.#reigns.settled();
    this.confirmed.settled();
    this.#standstills.settled();
    this.#silentLosses.settled();
    if (this.#store.spec.failover.fencing !== 'Required') this.operator.unfenced(now);
  }

  /** An operator answers whose data to keep. */
  answering(node: string): void {
    this.#standstills.answering(node);
    this.kept.answering(node);
  }

  overlapped(older: Server, newer: Server, milliseconds: number): void {
    this.#overlaps.overlapped(older, newer, milliseconds);
  }

  replaced(server: Server, before: Data, source: string): void {
    this.#losses.replaced(server);
    const { lost, nowhere } = this.#overwrites.replaced(server, before, source);
    if (lost === 0) return;
    this.#silentLosses.lost(before, server.data, nowhere);
    this.tally.lostBytes += lost;
    this.#note(`${server.name} took ${source}'s data: ${lost} bytes of its own are gone`);
  }

  preserved(node: string, data: Data, deleted: readonly Data[]): void {
    this.#overwrites.preserved(node, data, deleted);
    this.tally.copies += 1;
    this.#note(`${node}: its data is copied aside`);
  }

  #recorded(before: Status, after: Status, by: string, sent: Status): void {
    this.#churn.recorded(after);
    this.primaryChanges.recorded(before, after);
    this.tally.statusWrites += 1;
    this.lastEffectAt = this.#stage.now;
    this.#note(`${by}: records ${describeStatus(before, after)}`);
    if ((after.epoch ?? 0) < (before.epoch ?? 0))
      this.accuse('S9', `the epoch went back from ${before.epoch} to ${after.epoch}`);
    this.operator.recorded(before, after);
    this.#reigns.recorded(before, after);
    this.#losses.recorded(before, after, sent);
    this.#silentLosses.recorded(before, after);
    const newest = after.lastTransition;
    if (after.fences?.some(({ proof }) => proof === 'LeaseExpired') === true) this.tally.fencedByLease += 1;
    if (newest === undefined || newest.epoch === before.lastTransition?.epoch) return;
    if (newest.kind === 'Failover') this.tally.failovers += 1;
    else if (newest.kind === 'Adoption') this.tally.adoptions += 1;
    else this.tally.switchovers += 1;
  }

  breach({ rule, words, excuse, costMs, incident = String(this.#stage.now) }: Breach): void {
    if (excuse === undefined) {
      this.accuse(rule, words);
      return;
    }
    if (this.#isShipped) {
      const { maxLagBytes, unreachableAfterSeconds, leaseSeconds } = this.#store.spec.failover;
      const waitSeconds = unreplicatedSeconds + unreachableAfterSeconds + leaseSeconds;
      const objection = objectionTo(excuse, costMs, writingMs(this.#stage, maxLagBytes) + waitSeconds * 1000);
      if (objection !== undefined) {
        this.accuse(rule, `${words} (${objection})`);
        return;
      }
      this.costs[excuse] = Math.max(this.costs[excuse] ?? 0, Math.ceil(costMs ?? 0));
    }
    if (this.ledger.excuse(excuse, incident)) this.#remark?.(`EXCUSED as ${excuse}, ${rule}: ${words}`);
  }

  accuse(rule: string, text: string): void {
    if (this.#except.has(rule)) return;
    this.violation ??= { rule, words: text };
    this.#note(`VIOLATION ${rule}: ${text}`);
  }
}
