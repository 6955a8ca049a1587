import type { HeartbeatSpec } from '../../../crd/failover-group.ts';
import type { HeartbeatView } from '../../../reconcilers/facts/observation.ts';
import { openOutage } from '../../../reconcilers/facts/situation.ts';
import { SimGroup, units } from './sim-group.ts';

/** A program beside Redis that loads, then writes a heartbeat every second into a source that is asked every 10 s. */
export interface Bot {
  /** How long it loads (ms). */
  loadMs: number;
  /** Whether it hangs at that time. */
  hangs: (now: number, node: string) => boolean;
  /** false: the source takes no writes of it. */
  writes: boolean;
  beatAt?: number;
}

/** The programs of a simulated group, with their heartbeats, and what the controller does to them as time passes. */
export class SimBots {
  readonly group: SimGroup;
  readonly bots: Readonly<Record<string, Bot>>;
  /** What was done, such as `restart bot-a.service` and `move to b`. */
  readonly reported: string[] = [];
  /** Why the source cannot be read. */
  problem: string | undefined;
  /** What the source says about itself beside each answer. */
  source: Pick<HeartbeatView, 'hindrance' | 'lagMs'> = {};
  /** How wrong the source's clock is (ms). */
  clockMs = 0;
  /** The node that the source names beside each heartbeat. */
  from: string | undefined;
  /** In an outage, the source is read at least every second, as by the real controller. */
  readEveryMs = 10_000;
  readonly #views = new Map<string, HeartbeatView>();

  constructor(names: readonly string[] = ['a', 'b'], change: Partial<HeartbeatSpec> = {}, leaseSeconds = 0) {
    this.group = new SimGroup(names, leaseSeconds);
    const heartbeat = {
      ...(change.postgres ? {} : { redis: { key: 'alive' } }),
      staleAfterSeconds: 60,
      startupSeconds: 120,
      ...change,
    };
    this.bots = Object.fromEntries(
      units.map((unit): [string, Bot] => [unit, { loadMs: 3_000, hangs: () => false, writes: true }]),
    );
    this.group.edit({ units: this.group.spec.units.map((unit) => ({ ...unit, heartbeat })) });
    this.group.programs = () => ({ heartbeats: [...this.#views.values()] });
  }

  async minutes(count: number): Promise<void> {
    const { world } = this.group;
    for (const end = world.now + count * 60_000; world.now < end;) {
      for (const [name, bot] of Object.entries(this.bots)) this.#live(name, bot);
      const result = await this.group.pass();
      for (const event of this.group.events) {
        if (event.kind !== 'acted' || event.outcome.kind !== 'done') continue;
        if (event.action.kind === 'beginStop') this.reported.push(`restart ${event.action.units.join(' ')}`);
        if (event.action.kind === 'handOver') this.reported.push(`move to ${event.action.to}`);
      }
      world.advance(result === 'idle' || result === 'failed' ? 1_000 : 10);
    }
  }

  #live(name: string, bot: Bot): void {
    const { now, hosts } = this.group.world;
    const host = [...hosts.values()].find(({ units: own }) => own.get(name)?.state === 'running');
    const since = host?.units.get(name)?.since;
    const works = host !== undefined && since !== undefined && now - since >= bot.loadMs;
    if (works && bot.writes && !bot.hangs(now, host.name)) bot.beatAt = now - (now % 1_000);
    const everyMs = openOutage(this.group.status) ? Math.min(this.readEveryMs, 1_000) : this.readEveryMs;
    const readAt = now - (now % everyMs);
    if ((this.#views.get(name)?.readAt ?? 0) >= readAt) return;
    const beat = bot.beatAt === undefined ? {} : { beatAt: bot.beatAt + this.clockMs };
    const node = this.from === undefined ? {} : { node: this.from };
    const seen =
      this.problem === undefined ? { ...beat, ...node, ...this.source } : { problem: this.problem };
    this.#views.set(name, { unit: name, readAt, ...seen });
  }

  get alive(): { status: string; reason: string; message: string } | undefined {
    return this.group.condition('ProgramsAlive');
  }
}
