import type { Status } from '../../../crd/status.ts';
import type { Observation } from '../../../reconcilers/facts/observation.ts';
import type { Chance } from './chance.ts';
import type { SeatOptions } from './controller-seat.ts';
import { ControllerSeat } from './controller-seat.ts';
import { FollowerReports } from './follower-reports.ts';
import { HandOvers } from './hand-overs.ts';
import type { Judge } from './judge.ts';
import { LeadershipRules } from './leadership-rules.ts';
import { NodeElection } from './node-election.ts';

/** A controller on each node, which shares the fate of its machine. The store is a database on another machine. */
export class NodeControllers {
  readonly seats: readonly ControllerSeat[];
  readonly rules: LeadershipRules;
  readonly #options: SeatOptions;
  readonly #judge: Judge;
  readonly #chance: Chance;
  readonly #election: NodeElection;
  readonly #followers: readonly FollowerReports[];
  /** The boot of its machine in which each controller was last started. */
  readonly #boots = new Map<ControllerSeat, number>();
  /** The newest status that each controller has on its disk. */
  readonly #copies = new Map<ControllerSeat, Status>();
  /** The database has been restored, and no controller has written its copy back yet. */
  #isRolledBack = false;
  #handOvers: HandOvers | undefined;
  #frozenCount = 0;

  constructor(options: SeatOptions, judge: Judge, chance: Chance) {
    const { network, store } = options;
    const election = new NodeElection(store, chance);
    this.#options = options;
    this.#judge = judge;
    this.#chance = chance;
    this.#election = election;
    this.rules = new LeadershipRules(network.time, (breach) => judge.breach(breach));
    this.seats = network.stage.options.names.map(
      (node) => new ControllerSeat(`@${node}`, { ...options, election, node }),
    );
    for (const seat of this.seats) {
      election.join(seat);
      network.stage.place(seat.name, seat.node ?? '');
      this.#boots.set(seat, 1);
    }
    this.#followers = this.seats.map(
      (seat) => new FollowerReports(seat, network, () => !seat.leads && election.isAble(seat)),
    );
    store.mayWrite = (process) => election.names(process);
    election.onElected = (seat) => this.#elected(seat);
  }

  seatOn(node: string): ControllerSeat | undefined {
    return this.seats.find((seat) => seat.node === node);
  }

  observed(by: string, observation: Observation): void {
    if (this.#handOvers?.leader.name === by) this.#handOvers.observed(observation);
  }

  /** The database goes back to a backup. Only a leader uses the old status, so it is replaced when the next one is elected. */
  restoreDatabase(): void {
    this.#isRolledBack = true;
    this.#election.restored();
  }

  /** The status in the database is replaced while no controller has a copy. */
  forgetCopies(): void {
    this.#isRolledBack = false;
    this.#copies.clear();
    this.#election.restored();
  }

  /** To be called after every event. */
  settled(): void {
    const { store, note } = this.#options;
    for (const seat of this.seats) {
      this.#followMachine(seat);
      if (seat.canRenew() && !this.#isRolledBack) this.#copies.set(seat, store.status);
    }
    this.#noteFreezes();
    this.#election.check();
    for (const follower of this.#followers) follower.advance();
    const leader = this.#handOvers?.leader;
    const due = leader?.leads === true ? this.#handOvers?.due() : undefined;
    if (leader !== undefined && due !== undefined) {
      note(`${leader.name}: hands over to ${due.to.name}: ${due.why}`);
      this.#judge.tally.handOvers += 1;
      this.rules.handedOver();
      leader.stepDown(due.to.process);
    }
    this.rules.settled({
      isLed: this.seats.some((seat) => seat.leads || seat.isStopping),
      couldBeLed: this.seats.some((seat) => this.#election.isAble(seat)),
    });
  }

  /** A freeze is announced long before it begins, at the controller's next command. */
  #noteFreezes(): void {
    const count = this.seats.filter(({ process }) => process.isFrozen).length;
    if (count !== this.#frozenCount) this.rules.frozeOrResumed();
    this.#frozenCount = count;
  }

  #followMachine(seat: ControllerSeat): void {
    const { stage, time } = this.#options.network;
    const { powered, boots, shutdown } = stage.machine(seat.node ?? '');
    const hasBooted = boots !== this.#boots.get(seat);
    if (seat.isUp && (!powered || hasBooted)) seat.process.kill();
    if (hasBooted) {
      this.#boots.set(seat, boots);
      time.after(this.#chance.scaled(100, 5_000), () => seat.start());
    }
    // A machine that shuts down sends SIGTERM after the handover.
    if (shutdown !== 'services' || !seat.isUp || seat.isStopping || seat.process.isFrozen) return;
    if (seat.leads) seat.stepDown();
    else seat.process.kill();
  }

  #elected(seat: ControllerSeat): void {
    const { store, note, network } = this.#options;
    this.#judge.tally.terms += 1;
    this.#handOvers = new HandOvers(seat, this.#followers, store);
    if (!this.#isRolledBack) return;
    this.#isRolledBack = false;
    const copy = this.#copies.get(seat) ?? store.backups[0] ?? {};
    note(`${seat.name}: writes ${copy === store.status ? 'the latest' : 'an older'} status back`);
    if (copy === store.status) return;
    this.#judge.operator.did('statusLoss', network.time.now);
    store.restore(copy);
  }
}
