import type { Chance } from './chance.ts';
import { commandKinds } from './commands.ts';
import { dataFaultKinds } from './data-faults.ts';
import type { Fault, FaultOptions } from './fault-context.ts';
import { FaultContext } from './fault-context.ts';
import type { FaultKind } from './faults.ts';
import { faultsUnder } from './faults.ts';
import { fenceFaultKinds } from './fence-faults.ts';
import { start } from './node-faults.ts';
import { placementFaultKinds } from './placement-faults.ts';
import { routineKinds } from './routines.ts';
import type { ScenarioEvent } from './scenario.ts';
import { endShutdown } from './shutdown.ts';
import { writeFenceFaultKinds } from './write-fence-faults.ts';

/** Kinds that only scenarios use, or that are drawn apart: another kind in the draw would change every seed. */
const onlyInScenarios: readonly string[] = [
  'crashLate',
  'stopSlowly',
  'hibernate',
  'byHand',
  'releaseBacklog',
  'removeLease',
  'removeUnit',
  'holdUnit',
  'mistake',
  ...dataFaultKinds,
  ...fenceFaultKinds,
  ...routineKinds,
  ...commandKinds,
  ...writeFenceFaultKinds,
];

/** The manual promises less after a change by hand, a waived guarantee, a freeze in mid-command or the loss of status. */
const onlyInVariedSeeds: readonly FaultKind[] = [
  'promoteByHand',
  'swapByHand',
  'writableReplica',
  'lessMemory',
  'stranger',
  'fencing',
  'mode',
  'pause',
  'freezeAtSend',
  'higherEpoch',
  'overtakeChange',
  'restoreRecord',
  'loseRecord',
  'restoreDatabase',
];

/** The start hook does not depend on redis.conf. The simulated node keeps only one record for both. */
const onlyWithoutHook: readonly FaultKind[] = ['restoreConfigFile', 'refuseConfig'];

function excludedKinds({ onNodes, isShipped, network }: FaultOptions): readonly string[] {
  const kinds = [...onlyInScenarios, ...(onNodes === undefined ? placementFaultKinds : [])];
  if (isShipped !== true) return kinds;
  return [...kinds, ...onlyInVariedSeeds, ...(network.stage.options.hasHosts ? onlyWithoutHook : [])];
}

/** Faults of the machines, controllers and store, drawn by chance. Each is repaired after a while. */
export class FaultSchedule {
  readonly #context: FaultContext;
  readonly #mistakes: Chance;
  /** Set in the seeds that have the faults of the write fence. */
  readonly #leaks: Chance | undefined;
  readonly #faults: Readonly<Record<FaultKind, Fault>>;
  /** Some kinds never happen in a seed, others often: a mix of everything would look the same in all of them. */
  readonly #likely: readonly FaultKind[];
  faults = 0;
  #isOver = false;

  constructor(options: FaultOptions) {
    const context = new FaultContext(options);
    this.#context = context;
    this.#mistakes = options.mistakes;
    // The ceilings and the mutants were measured on the varied seeds, so those stay as they are.
    const hasWatchdogs = options.isShipped === true && options.network.stage.options.hasHosts;
    this.#leaks = hasWatchdogs && options.leaks.happens(0.5) ? options.leaks : undefined;
    this.#faults = faultsUnder(context);
    const { chance } = options;
    const excluded = excludedKinds(options);
    const drawn = Object.entries(this.#faults).filter(([kind]) => !excluded.includes(kind));
    const chosen = drawn.flatMap(([kind]) =>
      chance.happens(0.35) ? [] : Array<FaultKind>(1 + chance.below(4)).fill(kind as FaultKind),
    );
    this.#likely = chosen.length === 0 ? ['crash'] : chosen;
  }

  begin(): void {
    this.#later();
    if (this.#mistakes.happens(0.3)) this.#mistakeLater();
  }

  /** Plays the faults of a scenario, and no others. */
  play(events: readonly ScenarioEvent[]): void {
    const { network } = this.#context;
    for (const { at, fault, node = '', lasts = 0 } of events)
      network.time.after(at * 1000, () => {
        if (this.#isOver) return;
        this.#count(fault);
        faultsUnder(this.#context.lasting(lasts * 1000))[fault](node);
      });
  }

  /** Ends all faults: links are whole, machines are on, processes run. */
  end(): void {
    const { network, stage, store, seats } = this.#context;
    this.#isOver = true;
    this.#context.mendAll();
    network.isStormy = false;
    for (const machine of stage.machines.values()) {
      if (machine.shutdown !== undefined) endShutdown(this.#context, machine.name);
      machine.leaving = undefined;
      stage.power(machine.name, true);
      start(this.#context, stage.server(machine.name));
    }
    for (const seat of seats) {
      seat.process.freezeAtSend = undefined;
      seat.process.killAfter = undefined;
      seat.process.thaw();
      seat.start();
    }
    if (store.spec.paused || store.spec.failover.mode === 'Manual')
      store.edit({ paused: false, failover: { ...store.spec.failover, mode: 'Automatic' } });
  }

  /** In bursts, so that they meet each other and the work that they cause; with quiet times in between. */
  #gapMs(): number {
    const { chance } = this.#context;
    const pace = chance.unit();
    if (pace < 0.4) return chance.scaled(1, 5_000);
    if (pace < 0.65) return chance.scaled(5_000, 60_000);
    return chance.scaled(60_000, 5_400_000);
  }

  #later(): void {
    this.#context.network.time.after(this.#gapMs(), () => {
      if (this.#isOver) return;
      this.#befall();
      if (this.#leaks?.happens(0.1)) this.#leak(this.#leaks);
      this.#later();
    });
  }

  /** Where operators edit the document by hand; mostly somebody restarts the controller, too. */
  #mistakeLater(): void {
    const { network } = this.#context;
    network.time.after(this.#mistakes.scaled(600_000, 20_000_000), () => {
      if (this.#isOver) return;
      this.#count('mistake');
      const lastsMs = this.#mistakes.scaled(5_000, 3_600_000);
      const { mistake, kill } = faultsUnder(this.#context.lasting(lastsMs));
      mistake('');
      if (this.#mistakes.happens(0.7))
        network.time.after(this.#mistakes.between(0, lastsMs), () => this.#isOver || kill(''));
      this.#mistakeLater();
    });
  }

  /** Mostly a leak up to `maxclients`. Then something loses its connection, and the node may be cut off, in any order. */
  #leak(chance: Chance): void {
    const { stage, store } = this.#context;
    const node =
      (chance.happens(0.7) ? store.status.currentPrimary : chance.pick(stage.options.names)) ?? 'a';
    const soon = (fault: FaultKind, longest: number): ScenarioEvent => ({
      at: chance.scaled(0.1, 30),
      fault,
      node,
      lasts: chance.scaled(1, longest),
    });
    this.play([
      ...(chance.happens(0.7) ? [{ ...soon('fillClients', 1_200), at: 0 }] : []),
      soon(chance.pick(['kill', 'restartWatchdog', 'killWatchdog', 'rotatePassword'] as const), 30),
      ...(chance.happens(0.6) ? [soon('unplug', 300)] : []),
    ]);
  }

  #befall(): void {
    const { chance, stage } = this.#context;
    if (chance.happens(0.05)) this.#context.store.backUp();
    // Every now and then a server saves what it has.
    for (const server of stage.servers.values())
      if (server.process === 'running' && server.link !== 'syncing' && chance.happens(0.3))
        server.snapshot = server.data;
    const name = chance.pick(stage.options.names) ?? '';
    const kind = chance.pick(this.#likely) ?? 'crash';
    this.#count(kind);
    this.#faults[kind](name);
  }

  #count(kind: FaultKind): void {
    this.faults += 1;
    this.#context.onNodes?.rules.disturbed();
    this.#context.judge.primaryChanges.disturbed();
    this.#context.judge.confirmed.beforeFault(kind, this.#context.isMended);
  }
}
