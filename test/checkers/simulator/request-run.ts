import { setImmediate } from 'node:timers/promises';
import type { RestoreWork } from '../../../controller/adapters/restore/restore-work.ts';
import { continued, type Data, emptyData } from '../../support/node/history.ts';
import { RedisCommands, redisPort } from '../../support/node/redis-commands.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { Stage } from '../../support/node/stage.ts';
import { Chance } from './chance.ts';
import { ControllerSeat } from './controller-seat.ts';
import { Election } from './election.ts';
import { Network } from './network.ts';
import { type Setting, settingOf, specOf } from './setting.ts';
import type { SimProcess } from './sim-process.ts';
import { SimStore } from './sim-store.ts';
import { SimTime } from './sim-time.ts';

const ignore = (): void => undefined;

/** The ID of the backup that Prepare takes. */
export const aheadId = 'Ahead';

/** A simulated group that carries out a request. A restore discards data on purpose, so it needs its own invariants. */
export class RequestRun {
  readonly time = new SimTime();
  readonly backup: Data = { ...emptyData('backup'), offset: 4_000 };
  readonly trace: string[] = [];
  readonly chance: Chance;
  readonly stage: Stage;
  readonly store: SimStore;
  /** The backup that the restore made of the current data. */
  saved: Data | undefined;
  isStoreDown = false;
  readonly #network: Network;
  readonly #seats: readonly ControllerSeat[];
  #ids = 0;

  constructor(seed: number, given: Partial<Setting> = {}) {
    const drawn = { ...settingOf(seed), ...given };
    const setting = {
      ...drawn,
      loadMs: drawn.loadMs % 5_000,
      saveMs: 250,
      // Without the resync guard, the controller relies on repl-diskless-sync-delay.
      fullSyncMs: drawn.fullSyncMs / 5 + (drawn.isUnguarded ? 5_000 : 0),
      cooldownSeconds: 0,
    };
    this.chance = new Chance(seed, 'request');
    this.stage = new Stage(setting, this.time.now);
    for (const name of setting.names.slice(1)) this.stage.follow(this.stage.server(name), 'a');
    this.#network = new Network(this.time, this.stage, new Chance(seed, 'network'), {
      wayMs: [setting.wayMs, setting.wayMs * 3],
      faultRate: setting.messageFaults,
    });
    this.#network.isStormy = false;
    this.store = new SimStore(this.#network, specOf(setting));
    const effect = (text: string): void => this.note(text);
    const election = setting.controllers > 1 ? new Election(this.time) : undefined;
    this.#seats = ['@1', '@2'].slice(0, setting.controllers).map(
      (name) =>
        new ControllerSeat(name, {
          network: this.#network,
          store: this.store,
          commands: new RedisCommands(this.stage, {
            effect,
            following: ignore,
            promoting: ignore,
            rewriting: ignore,
          }),
          watcher: {
            effect,
            ending: ignore,
            froze: ignore,
            began: ignore,
            died: ignore,
            deposed: ignore,
          },
          nextId: () => ++this.#ids,
          hasHosts: setting.hasHosts,
          ...(election === undefined ? {} : { election }),
          restoreWork: (process) => this.#work(process),
          emit: (_seat, event) => {
            if (event.kind === 'fault') throw event.cause;
          },
          note: effect,
        }),
    );
    for (const seat of this.#seats) election?.join(seat);
    for (const seat of this.#seats) seat.start();
  }

  note(text: string): void {
    this.trace.push(`${new Date(this.time.now).toISOString().slice(14, 23)} ${text}`);
  }

  /** Runs until the condition is met. Throws after 15 simulated minutes. */
  async until(what: string, isMet: () => boolean): Promise<void> {
    const deadline = this.time.now + 900_000;
    while (!isMet()) {
      const next = this.time.next();
      if (next === undefined || next.due > deadline)
        throw new Error(`timed out waiting for ${what}: ${this.store.status.conditions?.[0]?.message}`);
      this.time.now = next.due;
      this.stage.settle(next.due);
      next.call();
      await setImmediate();
    }
  }

  wait(ms: number): Promise<void> {
    const end = this.time.now + ms;
    return this.until('time to pass', () => this.time.now >= end);
  }

  /** Loses and delays messages, and may kill or freeze the leader at one of its next commands. */
  disturbController(): void {
    const { chance, time } = this;
    this.#network.isStormy = true;
    const leader = this.#seats.find(({ leads }) => leads);
    if (leader === undefined) return;
    const { process } = leader;
    if (chance.happens(0.4)) process.killAfter = 1 + chance.below(15);
    else if (chance.happens(0.5))
      process.freezeAtSend = { commands: 1 + chance.below(15), forMs: chance.scaled(500, 40_000) };
    time.after(chance.scaled(2_000, 40_000), () => {
      this.#network.isStormy = false;
      process.killAfter = undefined;
      leader.start();
    });
  }

  /** A crash, a power cut or a network partition. Returns its duration in ms. */
  disturbNode(name: string, kind = this.chance.pick(['crash', 'power', 'partition'] as const)): number {
    const { stage } = this;
    const set = (isBroken: boolean): void => {
      this.note(`* ${name}: ${kind} ${isBroken ? 'begins' : 'ends'}`);
      if (kind === 'power') stage.power(name, !isBroken);
      else if (kind === 'partition')
        for (const other of ['@1', '@2', ...stage.options.names]) stage.cut(name, other, isBroken);
      else if (isBroken) endProcess(stage.server(name), 'crashed', stage.now);
      if (isBroken) return;
      stage.power(name, true);
      startProcess(stage.server(name), stage.now);
      this.#network.release(name);
    };
    const ms = this.chance.scaled(100, 40_000);
    set(true);
    this.time.after(ms, () => set(false));
    return ms;
  }

  #work(process: SimProcess): RestoreWork {
    return async ({ restore: { step, stepTime, original, failure, backup, before }, report, signal }) => {
      const { stage } = this;
      await process.clock.sleep(this.chance.scaled(10, 2_000));
      if (signal.aborted) return;
      if (this.isStoreDown) throw new Error('The store is unreachable.');
      const isAhead = step === 'Prepare' && before === undefined;
      if (isAhead || step === 'SaveCurrent') this.saved = stage.server(original.node).data;
      const isSaved = backup === aheadId;
      const id = step === 'Prepare' && isSaved ? aheadId : step;
      if (step !== 'Load')
        return report({ backup: { id, memoryBytes: 0 }, ...(isAhead && { ahead: aheadId }) });
      const host = `feed${++this.#ids}`;
      const feed = stage.addFeed(host);
      feed.data = continued(
        (failure !== undefined || isSaved ? this.saved : undefined) ?? this.backup,
        stepTime,
      );
      const close = (): void => {
        stage.servers.delete(host);
        stage.machines.delete(host);
      };
      const { onKilled } = process;
      process.onKilled = () => {
        close();
        onKilled();
      };
      signal.addEventListener('abort', close);
      report({ feed: { host, port: redisPort, replicationId: stepTime } });
    };
  }
}
