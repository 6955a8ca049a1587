import { setTimeout as delay } from 'node:timers/promises';
import { monotonicMs } from '../../../../controller/demo/traffic/monotonic.ts';
import { Client } from './client.ts';
import { clientKinds } from './client-kinds.ts';
import type { Harm } from './oracle.ts';
import { ProgramWatch, programs } from './programs.ts';
import { routesOf } from './routes.ts';
import type { TwinStage } from './twin-stage.ts';

const watchMs = 250;
/** After a round that failed (ms). */
const retryMs = 100;

/** The clients and programs of both sides, and the harm that they meet. */
export class Workload {
  readonly clients: readonly Client[];
  /** Since the last episode was judged. */
  readonly harms: Harm[] = [];
  readonly #stage: TwinStage;
  readonly #watches = new Map<string, ProgramWatch>();
  #watchedAt = monotonicMs();
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;

  constructor(stage: TwinStage) {
    this.#stage = stage;
    const record = (harm: Harm): void => void this.harms.push(harm);
    this.clients = routesOf(stage).flatMap((route) =>
      clientKinds.map((kind) => new Client(kind, route, stage.password, record)),
    );
    for (const { name, primary, standby } of stage.sides)
      for (const machine of [primary, standby])
        this.#watches.set(machine, new ProgramWatch(name, { isStandby: machine === standby }));
  }

  start(): void {
    this.#timer = setInterval(() => this.#watchPrograms(), watchMs);
    for (const client of this.clients)
      if (client.kind.paceMs !== undefined) void this.#keepBusy(client, client.kind.paceMs);
  }

  stop(): void {
    this.#isOver = true;
    clearInterval(this.#timer);
    for (const client of this.clients) client.close();
  }

  /** Gives every client a round, the idle ones too, so that each has noticed a lost connection. True if all is well. */
  async check(): Promise<boolean> {
    const rounds = await Promise.all(this.clients.map((client) => client.round()));
    return this.programsRun() && rounds.every(Boolean);
  }

  programsRun(): boolean {
    this.#watchPrograms();
    return this.#stage.sides.every(({ primary }) => this.#watches.get(primary)?.haveAllStarted);
  }

  /** Runs the work while no newcomer is connected. Chance would decide on which side it hits one. */
  withoutNewcomers(work: () => Promise<unknown>): Promise<unknown> {
    const newcomers = this.clients.filter(({ kind }) => kind.isFleeting);
    return newcomers.reduce((inner, client) => () => client.inTurn(inner), work)();
  }

  /** How often each client and each program that recycles itself has done its work. */
  counts(): Record<string, number> {
    const ofClients = this.clients.map(({ kind, route, useful }) => [
      `${route.side} ${kind.name} (${route.name})`,
      useful,
    ]);
    const recycling = programs.filter(({ seconds }) => seconds !== 'infinity');
    const ofPrograms = this.#stage.sides.flatMap(({ name: side, primary }) =>
      recycling.map(({ name }) => [`${side} ${name}`, this.#watches.get(primary)?.batches.get(name) ?? 0]),
    );
    return Object.fromEntries([...ofClients, ...ofPrograms]);
  }

  async #keepBusy(client: Client, paceMs: number): Promise<void> {
    while (!this.#isOver) await delay((await client.round()) ? paceMs : Math.max(paceMs, retryMs));
    client.close();
  }

  #watchPrograms(): void {
    const from = this.#watchedAt;
    this.#watchedAt = monotonicMs();
    for (const [machine, watch] of this.#watches)
      this.harms.push(...watch.harmsIn(this.#stage.programLog(machine), { from, to: monotonicMs() }));
  }
}
