import type { ControllerEvent } from '../../../controller/loop/pass/controller.ts';
import { RedisCommands } from '../../support/node/redis-commands.ts';
import { Stage } from '../../support/node/stage.ts';
import { aDayLater, hasUnprovenProgram } from '../../support/world/unproven-programs.ts';
import type { ExcuseCounts } from '../excuses/ledger.ts';
import type { ExcuseCosts } from '../excuses/shipped.ts';
import { Chance } from './chance.ts';
import { ControllerSeat, type SeatOptions } from './controller-seat.ts';
import { Election } from './election.ts';
import { expect } from './expectations.ts';
import { FaultSchedule } from './fault-schedule.ts';
import { Judge } from './judge.ts';
import { Network } from './network.ts';
import { NodeControllers } from './node-controllers.ts';
import { answerQuestions, followAdvice, isAsking } from './operator.ts';
import { Pace } from './pace.ts';
import { prepareStarts } from './pods.ts';
import { conditionOf, movesBack, unrest, waitsAfterRollback } from './rest.ts';
import type { Scenario } from './scenario.ts';
import type { Placement, Setting } from './setting.ts';
import { describe, placementOf, settingOf, shippedSetting, specOf } from './setting.ts';
import { type Setup, type SetupChoice, setupOf } from './setups.ts';
import { SimStore } from './sim-store.ts';
import { SimTime } from './sim-time.ts';
import type { Tally } from './tally.ts';
import { Trace } from './trace.ts';

export type Verdict = 'ok' | 'crash' | 'violation' | 'notConverged';

export interface RunResult {
  readonly seed: number;
  readonly setup: Setup;
  readonly verdict: Verdict;
  /** The rule that was broken, where one was. */
  readonly rule?: string;
  /** A description of what was wrong. */
  readonly why: string;
  readonly hash: string;
  readonly hours: number;
  readonly faults: number;
  readonly passes: number;
  readonly tally: Tally;
  readonly excuses: ExcuseCounts;
  /** In a shipped set-up: the highest cost (ms) of each excuse. */
  readonly costs: ExcuseCosts;
  /** How long (ms) it took to come to rest once the faults had stopped. */
  readonly convergedInMs: number;
  /** The last events before the end, as text. */
  readonly recent: readonly string[];
}

export interface RunOptions {
  readonly seed: number;
  readonly hours: number;
  readonly report?: (line: string) => void;
  readonly except?: readonly string[];
  /** Absent: varied with a placement or a scenario, and otherwise by the seed. */
  readonly setup?: SetupChoice | undefined;
  /** Of a varied seed. Absent: the scenario's, or drawn from the seed. */
  readonly placement?: Placement | undefined;
  /** The faults of a scenario, in place of those drawn from the seed. */
  readonly scenario?: Scenario;
  readonly recorder?: Recorder;
  /** The controllers' wall clocks step. Absent: in a fifth of the random runs. */
  readonly hasClockSteps?: boolean;
}

/** Measures a part of a run. */
export interface Recorder {
  /** Called once, when the faults begin. */
  begin(network: Network): void;
  /** Meanwhile no probe is left out or put off. */
  readonly isTiming: boolean;
}

/** Bound on the second stage (ms): the longest pause between attempts, the cooldown, and some work in between. */
const convergeMs = 30 * 60_000;
const restMs = 10 * 60_000;
/** A standby counts again after 10 s, and a setting that may pass is kept after 30 s: until then nothing may be done (ms). */
const restlessMs = 45_000;
const operatorMs = 30_000;
/** So long (ms) nothing must have happened before time leaps, and what is left of the way when it lands. */
const calmMs = 3_000;
const uneasyMs = 20_000;
/** The same after a leap, where it has been as it is for long. */
const briefMs = 400;
const putOffMs = 400;
const margin = 2_000;
const longestUneasyLeapMs = 30_000;
const probeMs = 1_000;

/** A fifth of the random runs of a shipped set-up reach Redis through a tunnel, and a fifth over TLS. */
function transportOf(seed: number): Pick<Setting, 'hasTunnel' | 'hasTls'> {
  const chance = new Chance(seed, 'transport');
  return { hasTunnel: chance.happens(0.2), hasTls: chance.happens(0.2) };
}

/** One group with its controllers and faults, all from one seed. */
export class Simulation {
  readonly #options: RunOptions;
  readonly #setup: Setup;
  readonly #hasPods: boolean;
  readonly #time = new SimTime();
  readonly #trace: Trace;
  readonly #stage: Stage;
  readonly #network: Network;
  readonly #store: SimStore;
  readonly #judge: Judge;
  readonly #schedule: FaultSchedule;
  readonly #seats: readonly ControllerSeat[];
  readonly #onNodes: NodeControllers | undefined;
  readonly #pace = new Pace((rule, text) => this.#judge.accuse(rule, text));
  #crash: unknown;
  #passes = 0;
  /** When a controller last decided otherwise than to do nothing. */
  #busyAt = 0;
  /** When the last fault or action happened. */
  #stirredAt = 0;
  #lastProbeAt = 0;
  /** When the last decision wanted its next probe, if that is before the regular one. */
  #awaitedAt = 0;
  #beganAt = 0;
  /** When a pass last found nothing to do. */
  #idleAt = 0;
  /** The last probe wanted a status that has not been written. */
  #isUnrecorded = false;
  #isAnswering = false;
  /** When the faults stopped. */
  #healedAt: number | undefined;
  #unitCommands = 0;
  #putOff: Parameters<SimTime['postpone']>[0] | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
    const { seed, scenario, placement = scenario === undefined ? placementOf(seed) : 'apart' } = options;
    const isVaried = (scenario ?? options.placement) !== undefined;
    const setup = setupOf(seed, options.setup ?? (isVaried ? 'varied' : undefined));
    const drawn = setup === 'varied' ? settingOf(seed, placement) : shippedSetting(seed, setup);
    const isShipped = setup !== 'varied';
    const setting = {
      ...drawn,
      ...(isShipped && scenario === undefined ? transportOf(seed) : scenario?.setting),
    };
    this.#setup = setup;
    this.#hasPods = setting.hasPods === true;
    this.#trace = new Trace(this.#time.now, options.report);
    this.#stage = new Stage(setting, this.#time.now);
    // `setup` refuses two primaries with data of their own.
    if (isShipped) followFirst(this.#stage);
    this.#network = new Network(this.#time, this.#stage, new Chance(seed, 'network'), {
      wayMs: [setting.wayMs, setting.wayMs * 3],
      faultRate: setting.messageFaults,
    });
    this.#store = new SimStore(this.#network, specOf(setting));
    const steps = new Chance(seed, 'clocks');
    if (options.hasClockSteps ?? (scenario === undefined && steps.happens(0.2)))
      this.#store.clocks.stepBy(steps, (text) => this.#trace.remark(this.#time.now, text));
    const note = (text: string): void => {
      this.#stirs();
      this.#store.clocks.disturb();
      this.#trace.note(this.#time.now, text);
    };
    this.#judge = new Judge({
      stage: this.#stage,
      store: this.#store,
      witnesses: () => ({
        leaders: this.#seats.filter((seat) => seat.leads).map(({ name }) => name),
        frozen: this.#seats.filter(({ process }) => process.isFrozen).map(({ name }) => name),
        hasHosts: setting.hasHosts,
      }),
      remark: (text) => this.#trace.remark(this.#time.now, text),
      except: options.except ?? [],
      isShipped,
      note,
    });
    const settings = this.#seatOptions(setting, note);
    if (setting.placement === 'nodes')
      this.#onNodes = new NodeControllers(settings, this.#judge, new Chance(seed, 'election'));
    this.#seats = this.#onNodes?.seats ?? this.#seatsApart(setting, settings);
    this.#schedule = new FaultSchedule({
      chance: new Chance(seed, 'schedule'),
      mistakes: new Chance(seed, 'mistakes'),
      leaks: new Chance(seed, 'leaks'),
      network: this.#network,
      store: this.#store,
      judge: this.#judge,
      seats: this.#seats,
      onNodes: this.#onNodes,
      isShipped,
      hasPods: this.#hasPods,
      note,
    });
    note(`seed ${seed}: ${isShipped ? `${setup}, ` : ''}${describe(setting)}`);
    if (setting.hasTunnel === true) note('Redis is behind tunnels');
    if (setting.hasTls === true) note('Redis has TLS');
  }

  #seatOptions(setting: Setting, note: (text: string) => void): SeatOptions {
    let ids = 0;
    return {
      network: this.#network,
      store: this.#store,
      commands: new RedisCommands(this.#stage, this.#judge),
      watcher: this.#judge,
      nextId: () => {
        ids += 1;
        return ids;
      },
      hasHosts: setting.hasHosts,
      hasPods: this.#hasPods,
      emit: (seat: string, event: ControllerEvent) => this.#onEvent(seat, event),
      note,
    };
  }

  #seatsApart(setting: Setting, settings: SeatOptions): ControllerSeat[] {
    const names = ['@1', '@2'].slice(0, setting.controllers);
    const election = names.length > 1 ? new Election(this.#time) : undefined;
    const seats = names.map(
      (name) => new ControllerSeat(name, { ...settings, ...(election && { election }) }),
    );
    if (election !== undefined) for (const seat of seats) election.join(seat);
    return seats;
  }

  async run(): Promise<RunResult> {
    const { hours, scenario } = this.#options;
    const begun = this.#time.now;
    this.#beganAt = begun;
    for (const seat of this.#seats) seat.start();
    this.#network.isStormy = false;
    // The first five minutes are calm: a group that is not up has nothing to fail.
    await this.#until(begun + 120_000);
    this.#network.isStormy = true;
    if (scenario?.expected !== undefined)
      expect(scenario.expected, {
        time: this.#time,
        stage: this.#stage,
        judge: this.#judge,
        seats: this.#seats,
      });
    this.#options.recorder?.begin(this.#network);
    if (scenario === undefined) this.#schedule.begin();
    else this.#schedule.play(scenario.events);
    await this.#until(this.#time.now + hours * 3_600_000);
    const { currentPrimary } = this.#store.status;
    if (scenario?.leader !== undefined && scenario.leader !== currentPrimary)
      this.#judge.accuse('leader', `${currentPrimary} leads, not ${scenario.leader}`);
    const healed = this.#time.now;
    this.#trace.note(healed, '* all faults stop');
    this.#schedule.end();
    this.#healedAt = healed;
    let convergedInMs = -1;
    // Without a record nobody is chosen before every server has loaded its data.
    const latest = healed + convergeMs + this.#stage.options.loadMs;
    let dayOverAt: number | undefined;
    while (this.#verdict() === 'ok' && this.#time.now < latest) {
      await this.#until(this.#time.now + 5_000);
      if (dayOverAt === undefined && this.#awaitsEndOfDay(healed)) {
        this.#trace.note(this.#time.now, "* the programs' faults are a day old");
        this.#store.replace(aDayLater(this.#store.status));
        dayOverAt = this.#time.now;
      }
      if (!this.#isAtRest(dayOverAt ?? healed) || this.#idleAt < Math.max(healed, this.#judge.lastEffectAt))
        continue;
      convergedInMs = this.#time.now - healed;
      this.#judge.confirmed.closeEpisode();
      if (scenario?.orderly !== undefined) this.#judge.kept.check();
      if (waitsAfterRollback(this.#store))
        this.#judge.breach({
          rule: 'S7',
          words: 'a rolled-back switchover is not retried',
          excuse: 'failback-abandoned',
          // The group is at rest, so its primary and its programs work.
          costMs: 0,
        });
      break;
    }
    if (this.#verdict() !== 'ok') return this.#result(this.#verdict(), convergedInMs);
    if (convergedInMs < 0) return this.#result('notConverged', convergedInMs);
    if (scenario?.orderly !== undefined) return this.#result('ok', convergedInMs);
    const quietFrom = this.#time.now;
    await this.#until(quietFrom + restMs);
    if (this.#verdict() !== 'ok') return this.#result(this.#verdict(), convergedInMs);
    const isQuiet = this.#judge.lastEffectAt <= quietFrom;
    return this.#result(isQuiet ? 'ok' : 'notConverged', convergedInMs);
  }

  #verdict(): Verdict {
    if (this.#crash !== undefined) return 'crash';
    return this.#judge.violation === undefined ? 'ok' : 'violation';
  }

  #result(verdict: Verdict, convergedInMs: number): RunResult {
    const { violation, tally, ledger, costs } = this.#judge;
    const conditions = this.#store.status.conditions ?? [];
    const text: Record<Verdict, string> = {
      ok: '',
      crash: this.#crash instanceof Error ? (this.#crash.stack ?? this.#crash.message) : String(this.#crash),
      violation: `${violation?.rule}: ${violation?.words}`,
      notConverged: `${convergedInMs < 0 ? 'not converged' : 'something was done after it had come to rest'}: ${conditions.map((c) => `${c.type} ${c.status} ${c.reason}: ${c.message}`).join('; ')} | ${unrest(this.#stage, this.#store)}`,
    };
    return {
      seed: this.#options.seed,
      setup: this.#setup,
      verdict,
      ...(verdict === 'violation' && violation !== undefined ? { rule: violation.rule } : {}),
      why: text[verdict],
      hash: this.#trace.hash,
      hours: (this.#time.now - this.#beganAt) / 3_600_000,
      faults: this.#schedule.faults,
      passes: this.#passes,
      tally,
      excuses: ledger.counts,
      costs,
      convergedInMs,
      recent: this.#trace.recent(),
    };
  }

  #onEvent(seat: string, event: ControllerEvent): void {
    if (event.kind === 'fault') {
      this.#crash ??= event.cause;
      return;
    }
    if (event.kind === 'decided') {
      this.#passes += 1;
      this.#pace.passed(seat, this.#time.now, event.decision.lookAgainInMs);
      this.#store.clocks.decided(event);
      this.#lastProbeAt = this.#time.now;
      this.#awaitedAt = this.#time.now + (event.decision.lookAgainInMs ?? Number.POSITIVE_INFINITY);
      const { observation } = event.situation;
      const { servers } = this.#stage;
      this.#judge.observations.probed(seat, observation, {
        at: observation.begunAt ?? this.#time.now,
        servers,
      });
      this.#onNodes?.observed(seat, observation);
      this.#isUnrecorded = event.decision.actions.some(({ kind }) => kind === 'record');
      if (event.decision.actions.length > 0) this.#stirs();
      else this.#idleAt = this.#time.now;
      if (event.decision.actions.length > 0 && isAsking(event.decision.status)) this.#asked();
      return;
    }
    if (event.kind === 'acted') {
      const { action, outcome } = event;
      if (action.kind === 'startUnits' || action.kind === 'stopUnits') this.#onUnitCommand();
      if (outcome.kind === 'done' && action.kind === 'record') this.#isUnrecorded = false;
      if (outcome.kind === 'done' && action.kind === 'saveSnapshot') this.#judge.tally.retriedSaves += 1;
      if (outcome.kind === 'done') return;
      this.#stirs();
      const at = 'node' in action ? ` ${action.node}` : '';
      this.#trace.note(this.#time.now, `${seat}: ${action.kind}${at} ${outcome.kind} ${outcome.reason}`);
    }
  }

  #onUnitCommand(): void {
    this.#unitCommands += 1;
    const { mostUnitOrders = Number.POSITIVE_INFINITY } = this.#options.scenario ?? {};
    if (this.#unitCommands > mostUnitOrders)
      this.#judge.accuse('unitOrders', `programs were started or stopped more than ${mostUnitOrders} times`);
  }

  /** Where the controller asks something, an operator answers after a while. */
  #asked(): void {
    if (this.#isAnswering) return;
    this.#isAnswering = true;
    this.#time.after(operatorMs, () => {
      this.#isAnswering = false;
      for (const { on, args } of followAdvice(this.#stage, this.#store)) {
        this.#trace.note(this.#time.now, `* the operator runs on ${on}: ${args.join(' ')}`);
        this.#stirs();
      }
      const isCareful = this.#setup !== 'varied' && this.#healedAt === undefined;
      const waits = this.#options.scenario?.orderly?.isPatient === true && this.#healedAt === undefined;
      const answer = waits
        ? undefined
        : answerQuestions(this.#stage, this.#store, this.#judge, { isCareful });
      if (answer !== undefined)
        this.#trace.note(this.#time.now, `* the operator accepts the data of ${answer}`);
      if (answer !== undefined && this.#healedAt !== undefined)
        this.#judge.breach({
          rule: 'S7',
          words: 'the group needs an answer to converge',
          excuse: 'operator-needed',
          costMs: this.#time.now - this.#healedAt,
        });
      if (isAsking(this.#store.status)) this.#asked();
    });
  }

  async #until(end: number): Promise<void> {
    const time = this.#time;
    const { recorder, scenario } = this.#options;
    let isThere = false;
    time.at(end, () => {
      isThere = true;
    });
    while (!isThere && this.#verdict() === 'ok') {
      const next = time.next();
      if (next === undefined) return;
      if (next.isProbe && recorder?.isTiming !== true && this.#leaps(next)) continue;
      time.now = next.due;
      // What ends by itself, for example the loading of data, changes the result of the next probe.
      if (this.#stage.nextEnd() <= time.now) this.#stirs();
      this.#stage.settle(time.now);
      this.#judge.settled();
      if (scenario?.orderly !== undefined) this.#judge.idlePrograms.settled();
      this.#trace.mix(time.now);
      next.call();
      await settled();
      this.#onNodes?.settled();
      if (this.#hasPods) prepareStarts(this.#stage);
    }
  }

  #stirs(): void {
    this.#busyAt = this.#time.now;
    this.#stirredAt = this.#time.now;
  }

  /** Something is wrong but does not change. The real loop still probes often then; here twice a second is enough. */
  #putsOff(probe: Parameters<SimTime['postpone']>[0]): boolean {
    if (this.#putOff === probe) return false;
    this.#putOff = probe;
    this.#time.postpone(probe, putOffMs);
    return true;
  }

  /** While nothing happens, the loop's probes are left out: as if each had found what the last one found. */
  #leaps(probe: Parameters<SimTime['postpone']>[0]): boolean {
    const time = this.#time;
    const idle = probe.due - Math.max(this.#busyAt, this.#judge.lastEffectAt);
    // A status that was not written for want of a store is written as soon as there is one again.
    if (this.#isUnrecorded && !this.#store.isFull && this.#store.cutOff.size === 0) return false;
    const ready = conditionOf(this.#store, 'Ready')?.status === 'True' && !movesBack(this.#store);
    if (idle < (ready ? calmMs : uneasyMs)) return !ready && idle >= calmMs && this.#putsOff(probe);
    const other = time.peek();
    if (other === undefined) return false;
    const awaited = this.#awaitedAt - probe.due;
    const longest = awaited > 0 ? awaited : longestUneasyLeapMs;
    // The longer it has been as it is, the less is left that time alone would change.
    const still = Math.max(longestUneasyLeapMs, (probe.due - this.#stirredAt) / 4);
    // A probe that is wanted within the second waits for nothing in particular.
    const due = awaited > probeMs ? Math.max(awaited, longestUneasyLeapMs) : Number.POSITIVE_INFINITY;
    const most = ready ? longest : Math.min(still, due);
    const room = Math.min(other, this.#stage.nextEnd(), probe.due + margin + most) - probe.due - margin;
    const leap = Math.floor(room / probeMs) * probeMs;
    if (leap < probeMs) return false;
    this.#stage.leapt(leap, this.#lastProbeAt - probeMs);
    time.postpone(probe, leap);
    // Still run some probes in between.
    this.#busyAt = probe.due - (ready ? 0 : uneasyMs - (still > longestUneasyLeapMs ? briefMs : calmMs));
    return true;
  }

  /** Whether the group works and does nothing more, while a program's fault is unproven. */
  #awaitsEndOfDay(healed: number): boolean {
    const isReady = conditionOf(this.#store, 'Ready')?.status === 'True';
    return isReady && hasUnprovenProgram(this.#store.status) && this.#isStill(healed);
  }

  #isAtRest(healed: number): boolean {
    return unrest(this.#stage, this.#store) === '' && this.#isStill(healed);
  }

  #isStill(healed: number): boolean {
    const { now, lastUnderWay } = this.#time;
    // The end of the faults starts waits too: a controller that is back is handed the leadership after 10 s.
    // What was sent before the faults stopped arrives still: a late write of a status that was true then.
    return now - Math.max(this.#judge.lastEffectAt, lastUnderWay, healed) > restlessMs;
  }
}

function followFirst(stage: Stage): void {
  const [first = '', ...others] = stage.options.names;
  for (const server of others.map((name) => stage.server(name))) {
    stage.follow(server, first);
    server.savedRole = { role: 'replica', of: first };
  }
}

/** Lets everything that is ready to run in this process run. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
