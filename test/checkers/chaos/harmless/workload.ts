import { setTimeout as delay } from 'node:timers/promises';
import { monotonicMs } from '../../../../controller/commands/demo/traffic/monotonic.ts';
import { until } from '../../../support/redis/until.ts';
import { Client } from './client.ts';
import { type ClientKind, clientKinds, isSubscriber } from './client-kinds.ts';
import type { Harm, SideName } from './oracle.ts';
import { ProgramPoller, programs } from './programs.ts';
import { Receipts } from './receipts.ts';
import { type Route, routesOf } from './routes.ts';
import { managed, type TwinStage } from './twin-stage.ts';

const pollMs = 250;
/** After a round that failed (ms). */
const retryMs = 100;

/** The clients and programs of both sides, and the harm that they meet. */
export class Workload {
  readonly clients: readonly Client[];
  /** Since the last episode was judged. */
  readonly harms: Harm[] = [];
  readonly receipts: Readonly<Record<SideName, Receipts>>;
  readonly #stage: TwinStage;
  readonly #routes: readonly Route[];
  readonly #pollers = new Map<string, ProgramPoller>();
  #polledAt = monotonicMs();
  #auditedAt = monotonicMs();
  /** The managed primary, and the node that it is moving to by request. */
  #primary = managed.primary;
  #target = managed.primary;
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;

  constructor(stage: TwinStage) {
    this.#stage = stage;
    this.#routes = routesOf(stage, () => [this.#primary, this.#target].includes(managed.standby));
    const receiptsOf = (side: SideName): Receipts =>
      new Receipts(this.#routes.filter((route) => route.side === side).map(({ name }) => name));
    this.receipts = { managed: receiptsOf('managed'), twin: receiptsOf('twin') };
    this.clients = clientKinds.flatMap((kind) => this.#clientsOf(kind));
    for (const { name, primary, standby } of stage.sides)
      for (const machine of [primary, standby])
        this.#pollers.set(machine, new ProgramPoller(name, { isStandby: machine === standby }));
  }

  start(): void {
    this.#timer = setInterval(() => this.#pollPrograms(), pollMs);
    for (const client of this.clients) void this.#keepBusy(client, () => this.#isOver);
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
    this.#pollPrograms();
    return this.#primaries().every(([, primary]) => this.#pollers.get(primary)?.haveAllStarted);
  }

  /** Resolves when the group's programs and clients work on this node. */
  async follow(node: string): Promise<void> {
    const [left, target] = [this.#pollers.get(this.#primary), this.#pollers.get(node)];
    this.#target = node;
    target?.promote();
    const patience = { timeoutMs: 60_000, everyMs: 200 };
    await until(`the programs to run on ${node}`, async () => target?.haveAllStarted, patience);
    this.#pollPrograms();
    left?.demote();
    this.#primary = node;
    await until(`the clients to work on ${node}`, () => this.check(), patience);
  }

  /** Records as harm what was acknowledged and is gone. */
  async audit(): Promise<void> {
    const from = this.#auditedAt;
    this.#auditedAt = monotonicMs();
    // The reply to a subscriber's PING comes after the messages that were sent before it.
    const subscribers = this.clients.filter(({ kind }) => isSubscriber(kind) && kind.paceMs !== undefined);
    for (const [side, primary] of this.#primaries()) {
      const own = subscribers.filter(({ route }) => route.side === side);
      const losses = await this.#stage.admin(primary, (admin) =>
        this.receipts[side].audit(
          (command, ...args) => admin.call(command, ...args),
          () => Promise.all(own.map((client) => client.round())),
        ),
      );
      for (const loss of losses) this.harms.push({ side, type: 'loss', ...loss, from, to: monotonicMs() });
    }
  }

  /** Adds a kind of client on every route while the work runs. */
  async withClients(kind: ClientKind, work: () => Promise<unknown>): Promise<void> {
    const clients = this.#clientsOf(kind);
    const rounds = await Promise.all(clients.map((client) => client.round()));
    let isDone = false;
    const busy = clients.map((client) => this.#keepBusy(client, () => isDone || this.#isOver));
    try {
      if (!rounds.every(Boolean)) throw new Error(`the ${kind.name} does not work`);
      await work();
    } finally {
      isDone = true;
      await Promise.all(busy);
    }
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
      recycling.map(({ name }) => [`${side} ${name}`, this.#pollers.get(primary)?.batches.get(name) ?? 0]),
    );
    return Object.fromEntries([...ofClients, ...ofPrograms]);
  }

  #clientsOf(kind: ClientKind): Client[] {
    const { password } = this.#stage;
    const record = (harm: Harm): void => void this.harms.push(harm);
    return this.#routes.map(
      (route) => new Client(kind, route, { password, receipts: this.receipts[route.side], record }),
    );
  }

  #primaries(): (readonly [SideName, string])[] {
    return this.#stage.sides.map(({ name, primary }) => [name, name === 'managed' ? this.#primary : primary]);
  }

  async #keepBusy(client: Client, isDone: () => boolean): Promise<void> {
    const { paceMs } = client.kind;
    if (paceMs === undefined) return;
    while (!isDone()) await delay((await client.round()) ? paceMs : Math.max(paceMs, retryMs));
    client.close();
  }

  #pollPrograms(): void {
    const from = this.#polledAt;
    this.#polledAt = monotonicMs();
    for (const [machine, poller] of this.#pollers)
      this.harms.push(...poller.harmsIn(this.#stage.programLog(machine), { from, to: monotonicMs() }));
  }
}
