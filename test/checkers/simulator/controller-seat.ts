import type { Leadership } from '../../../controller/adapters/leadership/leadership.ts';
import type { RestoreWork } from '../../../controller/adapters/restore/restore-work.ts';
import { firstAofNote } from '../../../controller/loop/connect/first-aof-note.ts';
import { guardedConnect } from '../../../controller/loop/guarded/guarded-nodes.ts';
import type { ConnectGroup } from '../../../controller/loop/pass/connected-groups.ts';
import type { ControllerEvent } from '../../../controller/loop/pass/controller.ts';
import { Controller } from '../../../controller/loop/pass/controller.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { startsUnits } from '../../support/node/machine.ts';
import type { RedisCommands } from '../../support/node/redis-commands.ts';
import { redisPort } from '../../support/node/redis-commands.ts';
import { compareContent } from './content.ts';
import type { Term } from './election.ts';
import type { Network } from './network.ts';
import { SimSidecar } from './pods.ts';
import { SimFencePort } from './sim-fence-port.ts';
import type { MachineWatcher } from './sim-host-port.ts';
import { SimHostPort } from './sim-host-port.ts';
import { SimProcess } from './sim-process.ts';
import { SimRedisPort } from './sim-redis-port.ts';
import type { SimStore } from './sim-store.ts';

interface SeatElection {
  check(): void;
  release(seat: ControllerSeat, successor?: SimProcess): void;
  died(seat: ControllerSeat): void;
}

/** What a seat needs of the simulation around it. */
export interface SeatOptions {
  readonly network: Network;
  readonly store: SimStore;
  readonly commands: RedisCommands;
  readonly watcher: MachineWatcher;
  /** Ids that no two connections or copies share. */
  readonly nextId: () => number;
  /** Whether the machines of the nodes can be reached beside their Redis. */
  readonly hasHosts: boolean;
  readonly hasPods?: boolean;
  /** Absent: it is the only controller and needs no lease. */
  readonly election?: SeatElection;
  /** The node on whose machine it runs. Absent: it has a machine of its own. */
  readonly node?: string;
  readonly restoreWork?: (process: SimProcess) => RestoreWork;
  readonly emit: (seat: string, event: ControllerEvent) => void;
  readonly note: (text: string) => void;
}

const probeMs = 1_000;

/** A place where a controller's process runs, dies, freezes and is started again. */
export class ControllerSeat {
  readonly name: string;
  readonly #options: SeatOptions;
  process: SimProcess;
  #controller: Controller | undefined;
  #term: Term | undefined;
  #ports: SimRedisPort[] = [];
  /** Its process is up; it may be a standby. */
  isUp = false;
  /** Its term is ending, and its last pass has not finished. */
  isStopping = false;
  #isExiting = false;

  constructor(name: string, options: SeatOptions) {
    this.name = name;
    this.#options = options;
    this.process = new SimProcess(name, options.network.time);
  }

  get node(): string | undefined {
    return this.#options.node;
  }

  get leads(): boolean {
    return this.#controller !== undefined && this.isUp;
  }

  canRenew(): boolean {
    return this.isUp && !this.process.isFrozen && !this.#options.store.cutOff.has(this.name);
  }

  start(): void {
    const { network, election, note, node } = this.#options;
    if (this.isUp) return;
    const machine = node === undefined ? undefined : network.stage.machine(node);
    if (machine !== undefined && !startsUnits(machine)) return;
    note(`${this.name}: started`);
    const process = new SimProcess(this.name, network.time);
    process.clockErrorMs = () => this.#options.store.clocks.errorMs(this.name);
    process.onKilled = () => this.#killed();
    process.onFrozen = (thawsAt) => this.#frozen(process, thawsAt);
    this.process = process;
    this.isUp = true;
    if (election === undefined) this.#begin(undefined);
    else election.check();
  }

  /** What is around it has changed. */
  reconsider(): void {
    this.#options.election?.check();
  }

  lead(term: Term): void {
    this.#options.note(`${this.name}: leads`);
    this.#term = term;
    this.#begin(term);
  }

  lose(): void {
    if (this.#term === undefined) return;
    this.#options.note(`${this.name}: leads no longer`);
    this.#options.watcher.deposed(this.name);
    this.#term.isOver = true;
    this.#term = undefined;
    void this.#end('termEnded');
  }

  /** Ends by itself, as on SIGTERM, and gives the lease back. With a successor, only its term ends. */
  stepDown(successor?: SimProcess): void {
    const controller = this.#controller;
    if (controller === undefined || this.process.isFrozen) return;
    if (successor === undefined) this.#options.note(`${this.name}: told to end`);
    const term = this.#term;
    void this.#end(successor === undefined ? 'exit' : 'termEnded').then(() => {
      if (term !== undefined) {
        term.isOver = true;
        this.#term = undefined;
        if (successor !== undefined) this.#options.watcher.deposed(this.name);
        this.#options.election?.release(this, successor);
      }
      if (term === undefined || this.#isExiting) this.process.kill();
    });
  }

  /** `systemctl stop`, on a leader or a follower. It stays down until `start`. */
  exit(): void {
    if (!this.isUp) return;
    this.#isExiting = true;
    if (this.leads) this.stepDown();
    else if (!this.isStopping) this.process.kill();
  }

  async #end(why: 'exit' | 'termEnded'): Promise<void> {
    const controller = this.#controller;
    this.#controller = undefined;
    if (controller !== undefined) this.isStopping = true;
    // On a node, a term may end between two events. This empty one lets it finish before time moves on.
    if (this.node !== undefined) this.#options.network.time.after(0, () => undefined);
    await controller?.stop(why);
    if (controller !== undefined) this.isStopping = false;
  }

  #begin(leadership: Leadership | undefined): void {
    const { network, store, emit, restoreWork } = this.#options;
    const { process } = this;
    this.#options.watcher.began(this.name);
    const connect: ConnectGroup = async ({ spec }) => this.#connect(process, spec);
    const controller = new Controller({
      store: store.mirror(process),
      connect: leadership === undefined ? connect : guardedConnect(connect, leadership),
      ...(restoreWork && { restoreWork: restoreWork(process) }),
      clock: process.clock,
      timers: process.timers,
      commandTimeoutMs: 500,
      probeMs,
      emit: (event) => emit(this.name, event),
    });
    this.#controller = controller;
    network.time.after(network.wayMs(), () => process.run(() => void controller.start()));
  }

  #connect(process: SimProcess, { units, nodes }: FailoverGroup['spec']): GroupNode[] {
    const { network, commands, watcher, nextId, hasHosts, hasPods } = this.#options;
    return network.stage.options.names.map((name) => {
      const redis = new SimRedisPort(
        {
          process,
          network,
          node: name,
          execute: (server, command, from) => commands.execute(server, command, { from, by: process.name }),
        },
        nextId,
      );
      this.#ports.push(redis);
      const asked = units.map((unit) => unit.name);
      const options = { process, network, node: name, watcher, units: asked };
      const fence = nodes.find((node) => node.name === name)?.fence;
      return {
        name,
        endpoint: { host: name, port: redisPort },
        redis,
        ...firstAofNote(name),
        compareWith: (primary, command) =>
          compareContent({ network, process }, [name, primary.name], command),
        ...(hasHosts ? { host: new SimHostPort(options) } : {}),
        ...(hasPods === true && { pulled: new SimSidecar(options) }),
        ...(fence && { fence: new SimFencePort(options, fence) }),
      };
    });
  }

  #killed(): void {
    this.#options.note(`${this.name}: killed`);
    this.#options.watcher.died(this.name);
    this.isUp = false;
    this.isStopping = false;
    this.#isExiting = false;
    this.#controller = undefined;
    this.#term = undefined;
    for (const port of this.#ports.splice(0)) port.abandon();
    this.#options.election?.died(this);
  }

  #frozen(process: SimProcess, thawsAt: number): void {
    const { network, election, note } = this.#options;
    note(`${this.name}: frozen for ${Math.round(thawsAt - network.time.now)} ms`);
    this.#options.watcher.froze(this.name, thawsAt);
    election?.check();
    network.time.at(thawsAt + 0.001, () => {
      if (!process.isAlive) return;
      note(`${this.name}: goes on`);
      // Its renewal comes due among all else that waited, a moment later.
      network.time.after(1, () => {
        if (this.#term?.leftMs() === 0) this.lose();
        election?.check();
      });
    });
  }
}
