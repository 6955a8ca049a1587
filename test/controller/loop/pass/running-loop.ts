import assert from 'node:assert/strict';
import { Controller, type ControllerEvent } from '../../../../controller/loop/pass/controller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import { groupInForce } from '../../../../reconcilers/facts/members.ts';
import { endProcess } from '../../../support/node/server.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { simClock, simNodes } from '../../../support/world/sim-ports.ts';
import { done, GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';

const key = 'prod/sim';
const stepMs = 50;

/** The whole loop on a settled SimGroup with a lease of 5 s, on a clock that the test moves. */
export class RunningLoop extends GroupsStore {
  readonly group = new SimGroup(['a', 'b'], 5);
  readonly nodes = simNodes(this.group.world, this.group.meddling);
  readonly events: ControllerEvent[] = [];
  /** How long each write of status takes (ms). */
  writeMs = 0;
  readonly #timers = new ManualTimers();
  readonly #onLost = new Map<string, () => void>();

  /** `prepare` runs before the group settles and the loop connects to its nodes. */
  static async start(prepare?: (loop: RunningLoop) => void): Promise<RunningLoop> {
    const loop = new RunningLoop();
    prepare?.(loop);
    assert.ok(await loop.group.settle());
    loop.put(key);
    for (const { name, redis } of loop.nodes.values())
      redis.onLost = (listener) => void loop.#onLost.set(name, listener);
    await new Controller({
      store: loop,
      timers: loop.#timers,
      connect: async () => [...loop.nodes.values()],
      clock: { ...simClock(loop.group.world), sleep: async () => undefined },
      commandTimeoutMs: 500,
      probeMs: 1_000,
      emit: (event) => loop.events.push(event),
    }).start();
    await loop.run(3_000);
    loop.events.length = 0;
    loop.group.meddling.effects.length = 0;
    return loop;
  }

  override get(): StoredGroup {
    const stored = super.get(key) ?? assert.fail('no group');
    const { spec, status, generation } = this.group;
    const metadata = { ...stored.group.metadata, generation };
    return groupInForce({ ...stored, group: { ...stored.group, metadata, spec }, status });
  }

  override async writeStatus(_key?: string, status: Status = {}): Promise<Outcome> {
    if (this.writeMs > 0) await this.sleep(this.writeMs);
    if (this.group.storeFails) return { kind: 'refused', reason: 'StoreUnavailable', message: 'no room' };
    this.group.status = status;
    return done;
  }

  host(name: string): NonNullable<GroupNode['host']> {
    return this.nodes.get(name)?.host ?? assert.fail('no host');
  }

  /** From now on, the host carries out each stop at once, but takes so long to say so. */
  delayStops(name: string, milliseconds: number): void {
    const host = this.host(name);
    const stop = host.stopUnits.bind(host);
    host.stopUnits = async (units, epoch) =>
      (await Promise.all([stop(units, epoch), this.sleep(milliseconds)]))[0];
  }

  crash(name: string): void {
    const { world } = this.group;
    endProcess(world.get(name), 'crashed', world.now);
    this.loseConnection(name);
  }

  loseConnection(name: string): void {
    this.#onLost.get(name)?.();
  }

  sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => void this.#timers.after(milliseconds, resolve));
  }

  /** Lets time pass, and calls `check` after every step. */
  async run(milliseconds: number, check: () => void = () => undefined): Promise<void> {
    for (let left = milliseconds; left > 0; left -= stepMs) {
      this.group.world.advance(stepMs);
      await this.#timers.moveTo(this.#timers.now() + stepMs);
      check();
    }
  }

  count(kind: string): number {
    return this.events.filter((event) => event.kind === 'acted' && event.action.kind === kind).length;
  }
}
