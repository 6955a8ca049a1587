import type { Status } from '../../../crd/status.ts';
import { answersClients, mayShare } from '../../support/world/held-address.ts';
import type { Bench } from './bench.ts';
import { Churn } from './churn.ts';
import { ConfirmedWrites } from './confirmed-writes.ts';
import { Excuses } from './excuses.ts';
import type { Data } from './history.ts';
import { commonEnd } from './history.ts';
import { Losses } from './losses.ts';
import { isUp } from './machine.ts';
import type { Witnesses } from './outages.ts';
import { Overlaps } from './overlaps.ts';
import { Promotions } from './promotions.ts';
import type { CommandWatcher } from './redis-commands.ts';
import { Reigns } from './reigns.ts';
import type { Server } from './server.ts';
import { Sights } from './sights.ts';
import { SilentLosses } from './silent-losses.ts';
import type { MachineWatcher } from './sim-host-port.ts';
import type { SimStore } from './sim-store.ts';
import type { Stage, StageWatcher } from './stage.ts';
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
] as const;

export interface Violation {
  readonly rule: string;
  readonly words: string;
}

export interface JudgeTerms {
  readonly stage: Stage;
  readonly store: SimStore;
  readonly witnesses: () => Witnesses;
  readonly note: (words: string) => void;
  /** Rules that are known to be broken. They are ignored, so that other violations are found. */
  readonly except?: readonly string[];
}

/** Watches everything, checks all rules, and remembers the first violation. */
export class Judge implements StageWatcher, CommandWatcher, MachineWatcher {
  readonly tally = freshTally();
  readonly sights = new Sights();
  readonly excuses = new Excuses();
  readonly confirmed: ConfirmedWrites;
  violation: Violation | undefined;
  /** When last something was done or written. */
  lastEffectAt = 0;
  readonly #stage: Stage;
  readonly #store: SimStore;
  readonly #note: (words: string) => void;
  readonly #copies: Data[] = [];
  readonly #lateUntil = new Map<string, number>();
  readonly #promotions: Promotions;
  readonly #overlaps: Overlaps;
  readonly #losses: Losses;
  readonly #reigns: Reigns;
  readonly #standstills: Standstills;
  readonly #silentLosses: SilentLosses;
  readonly #churn: Churn;
  readonly #except: ReadonlySet<string>;

  constructor({ stage, store, note, witnesses, except = [] }: JudgeTerms) {
    this.#except = new Set(except);
    this.#stage = stage;
    this.#store = store;
    this.#note = note;
    const { tally, sights, excuses } = this;
    const accuse = (rule: string, words: string): void => this.accuse(rule, words);
    const bench: Bench = { stage, store, sights, excuses, tally, accuse };
    this.#promotions = new Promotions(bench);
    this.confirmed = new ConfirmedWrites(bench);
    this.#overlaps = new Overlaps(bench);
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
      this.#losses.restored();
      this.#overlaps.restored();
      this.#standstills.restored();
    };
    store.onRecorded = (before, after, by) => this.#recorded(before, after, by);
  }

  effect(words: string): void {
    this.tally.effects += 1;
    this.lastEffectAt = this.#stage.now;
    this.#note(words);
  }

  started(machine: string, unit: string): void {
    for (const other of this.#stage.machines.values()) {
      if (other.name === machine || !isUp(other.units.get(unit))) continue;
      if (this.excuses.isUnfenced(this.#stage.now)) continue;
      this.accuse('S1', `${unit} was started on ${machine} while it runs on ${other.name}`);
    }
  }

  /** In a planned move another machine may have the address, too: its Redis is a replica by then. */
  tookAddress(machine: string): void {
    for (const { name, units } of this.#stage.machines.values()) {
      if (name === machine || ![...units.values()].some(answersClients)) continue;
      if (mayShare(this.#stage.server(name)) || this.excuses.isUnfenced(this.#stage.now)) continue;
      this.accuse('S1', `${machine} takes the clients' address while ${name} answers for it`);
    }
  }

  rewriting(server: Server): void {
    this.#churn.rewriting(server);
  }

  following(server: Server, to: string, by: string): void {
    this.#losses.following(server);
    // Redis answers that it does so already, and changes nothing.
    if (server.role === 'replica' && server.of === to) return;
    const target = this.#stage.server(to);
    const { transition } = this.#store.status;
    // Another node, which somebody promoted by hand meanwhile, is only made a replica again.
    const isOld = transition?.from === server.name;
    const handsOver = isOld && isPlannedChange(this.#store.status) && server.role === 'primary';
    if (handsOver) this.#judgeTraits(server, target, by);
    const elsewhere = [...this.#stage.servers.values()].filter((other) => other !== server);
    const others = handsOver ? [] : elsewhere.flatMap(({ data, snapshot }) => [data, snapshot]);
    const lost = this.#unkept(server.data, [target.data, ...others]);
    if (lost === 0) return;
    // Where no copy can be kept, an operator may give the data up.
    if (this.excuses.isAccepted(to, this.#store.status)) return;
    // Its pause was over when the order left: the same late order as in promoting().
    if (this.#isLate(by)) {
      this.tally.lateOrders += 1;
      return;
    }
    const rule = handsOver ? 'S2' : 'S3';
    const what = `${lost} bytes that ${server.name} holds are nowhere else, nor in a copy`;
    this.accuse(rule, `${by} makes ${server.name} a replica of ${to}: ${what}`);
  }

  /** S2: what becomes of writes by the way that the two servers are set up. */
  #judgeTraits({ name, config, changedAt }: Server, target: Server, by: string): void {
    const isUnseen = (at: number, node: string): boolean => at >= (this.sights.heardAt.get(node) ?? 0);
    // Somebody changed that between the last look and the order.
    if (isUnseen(changedAt, name) || isUnseen(target.changedAt, target.name)) return;
    if (config['replica-read-only'] === 'no')
      this.accuse('S2', `${by} demotes ${name}, which takes writes as a replica, too: they will be dropped`);
    if (target.isTooSmall && !this.#stage.server(name).isTooSmall)
      this.accuse('S2', `${by} hands over to ${target.name}, which evicts what is above its maxmemory`);
  }

  /** A controller's process is frozen until then, just before it sends an order. */
  froze(by: string, thawsAt: number): void {
    this.#lateUntil.set(by, thawsAt + 1_000);
  }

  #isLate(by: string): boolean {
    return this.#stage.now <= (this.#lateUntil.get(by) ?? 0);
  }

  /** A controller's process begins, with an empty memory. */
  began(by: string): void {
    this.sights.began(by);
    this.#silentLosses.forgotten(by);
  }

  died(by: string): void {
    this.sights.died(by);
    this.#silentLosses.forgotten(by);
  }

  deposed(by: string): void {
    this.sights.died(by);
    this.#silentLosses.forgotten(by);
  }

  promoting(server: Server, by: string): void {
    if (server.role === 'primary') return;
    const late = this.#isLate(by);
    this.#overlaps.promoting(server, by, late);
    this.#losses.promoting(server, by);
    this.#promotions.judge(server, by, late);
    if (!late) this.#reigns.promoting(server, by);
  }

  ending(node: string, by: string): void {
    if (!this.#isLate(by)) this.#reigns.ending(node, by);
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    const { now, servers } = this.#stage;
    for (const { data } of servers.values()) this.sights.knows(data.segment);
    this.#promotions.settled();
    this.#reigns.settled();
    this.confirmed.settled();
    this.#standstills.settled();
    this.#silentLosses.settled();
    if (this.#store.spec.failover.fencing !== 'Required') this.excuses.unfenced(now);
  }

  /** An operator answers whose data to keep. */
  answering(node: string): void {
    this.#standstills.answering(node);
  }

  overlapped(older: Server, newer: Server, milliseconds: number): void {
    this.#overlaps.overlapped(older, newer, milliseconds);
  }

  replaced(server: Server, before: Data, source: string): void {
    const lost = this.#unkept(before, [server.data]);
    this.#losses.replaced(server);
    if (lost === 0) return;
    const elsewhere = [...this.#stage.servers.values()].filter((other) => other !== server);
    const nowhere = this.#unkept(before, [
      server.data,
      ...elsewhere.flatMap(({ data, snapshot }) => [data, snapshot]),
    ]);
    const isGivenUp =
      this.excuses.handsOnAt >= this.#stage.log.writtenAt(before) ||
      this.excuses.isAccepted(source, this.#store.status);
    if (nowhere > 0 && server.wasGuarded === true && !isGivenUp && !this.#isUnseenPromotion(server, before))
      this.accuse(
        'wiped',
        `${server.name} resyncs from ${source}, and drops the only copy of ${nowhere} bytes`,
      );
    this.#silentLosses.lost(before, server.data, nowhere);
    this.tally.lostBytes += lost;
    this.#note(`${server.name} took ${source}'s data: ${lost} bytes of its own are gone`);
  }

  /** A limit in docs/guarantees.md: a standby is promoted by hand and restarts as a replica before any probe sees that. */
  #isUnseenPromotion({ name }: Server, { segment }: Data): boolean {
    const written = segment.id.startsWith(`${name}-aof`) ? segment.parent : segment;
    return this.#stage.unseenPromotions.has(written?.id ?? '');
  }

  preserved(node: string, data: Data): void {
    this.#copies.push(data);
    this.tally.copies += 1;
    this.#note(`${node}: its data is copied aside`);
  }

  #recorded(before: Status, after: Status, by: string): void {
    this.tally.statusWrites += 1;
    this.lastEffectAt = this.#stage.now;
    this.#note(`${by}: records ${describe(before, after)}`);
    if ((after.epoch ?? 0) < (before.epoch ?? 0))
      this.accuse('S9', `the epoch went back from ${before.epoch} to ${after.epoch}`);
    this.excuses.recorded(before, after);
    this.#reigns.recorded(before, after);
    this.#losses.recorded(before, after, by);
    this.#silentLosses.recorded(before, after);
    const newest = after.lastTransition;
    if (after.fences?.some(({ proof }) => proof === 'LeaseExpired') === true) this.tally.fencedByLease += 1;
    if (newest === undefined || newest.epoch === before.lastTransition?.epoch) return;
    if (newest.kind === 'Failover') this.tally.failovers += 1;
    else if (newest.kind === 'Adoption') this.tally.adoptions += 1;
    else this.tally.switchovers += 1;
  }

  /** Bytes of `data` that are neither in one of the others nor in a copy. */
  #unkept(data: Data, others: readonly Data[]): number {
    let kept = 0;
    for (const other of others) kept = Math.max(kept, commonEnd(data, other));
    if (kept === data.offset) return 0;
    for (const copy of this.#copies) kept = Math.max(kept, commonEnd(data, copy));
    return data.offset - kept - this.#stage.log.pingsAfter(data, kept);
  }

  accuse(rule: string, words: string): void {
    if (this.#except.has(rule)) return;
    this.violation ??= { rule, words };
    this.#note(`VIOLATION ${rule}: ${words}`);
  }
}

function describe(before: Status, after: Status): string {
  const told = [`epoch ${after.epoch}`, `primary ${after.currentPrimary}`];
  const { transition } = after;
  if (transition !== undefined)
    told.push(
      `${transition.kind} ${transition.from}→${transition.to} ${transition.step} (${transition.cause})`,
    );
  else if (before.transition !== undefined) told.push('transition over');
  for (const condition of after.conditions ?? []) {
    const known = before.conditions?.find(({ type }) => type === condition.type);
    if (known?.status !== condition.status || known.reason !== condition.reason)
      told.push(`${condition.type} ${condition.status} ${condition.reason}`);
  }
  if (after.fences !== undefined)
    told.push(`fences ${after.fences.map(({ node, proof }) => `${node} ${proof}`).join(' ')}`);
  if (after.demoting !== undefined) told.push(`demoting ${after.demoting.join(' ')}`);
  return told.join(', ');
}
