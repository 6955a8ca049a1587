import assert from 'node:assert/strict';
import type { Outage } from '../../../crd/status/outage-status.ts';
import { endProcess, startProcess, takesWrites } from '../node/server.ts';
import { isPastGate } from '../node/unit.ts';
import { isolate } from './events.ts';
import { SimGroup } from './sim-group.ts';
import { runLoop } from './sim-steps.ts';

const stepMs = 500;

/** A group with the timings of `setup`, whose true downtime is measured beside the reported one. */
export class MeasuredGroup extends SimGroup {
  /** The outages that were reported as over. */
  outages: Outage[] = [];
  downMs = 0;
  /** The part of it in which a controller ran. */
  attendedMs = 0;
  #controllerBackAt = 0;
  #due: { readonly at: number; readonly step: () => void }[] = [];

  static async healthy(hasPrograms: boolean): Promise<MeasuredGroup> {
    const group = new MeasuredGroup(['a', 'b'], 5);
    for (const server of group.world.servers.values()) server.hook = { journal: [] };
    group.edit({
      notify: [{ slack: { urlFrom: { env: 'URL' } } }],
      failover: { ...group.spec.failover, lease: 'Always', unreachableAfterSeconds: 2 },
      ...(!hasPrograms && { units: [] }),
    });
    assert.ok(await group.settle());
    await runLoop(group, 30);
    return group;
  }

  /** Nobody delivers the notifications, so they stay in the outbox. */
  get notified(): string {
    return (this.status.notices?.outbox ?? []).map(({ title, text }) => `${title}: ${text}`).join('\n');
  }

  get reportedMs(): number {
    return this.outages.reduce(
      (sum, one) => sum + Date.parse(one.endTime ?? '') - Date.parse(one.startTime),
      0,
    );
  }

  after(seconds: number, step: () => void): void {
    this.#due.push({ at: this.world.now + seconds * 1000, step });
  }

  loseController(seconds: number): void {
    this.restart();
    this.#controllerBackAt = this.world.now + seconds * 1000;
  }

  /** SSH comes back a little later than Redis. */
  losePower(node: string, seconds: number): void {
    this.world.power(node, false);
    this.world.cut('@host', node, true);
    this.after(seconds, () => this.world.power(node, true));
    this.after(seconds + 3, () => this.world.cut('@host', node, false));
  }

  reboot(node: string, seconds: number): void {
    const { world } = this;
    if (!world.host(node).powered) return;
    for (const unit of world.host(node).units.keys()) world.stopUnit(node, unit);
    world.host(node).leaving = 'waits';
    this.after(3, () => {
      endProcess(world.get(node), 'stopped', world.now);
      this.losePower(node, seconds);
    });
  }

  restartRedis(node: string, seconds: number): void {
    const { world } = this;
    endProcess(world.get(node), 'stopped', world.now);
    this.after(seconds, () => world.host(node).powered && startProcess(world.get(node), world.now));
  }

  loseSwitch(seconds: number): void {
    for (const node of ['a', 'b']) {
      isolate(this.world, node, true);
      this.after(seconds, () => isolate(this.world, node, false));
    }
  }

  works(): boolean {
    const { world, spec } = this;
    return [...world.servers.values()].some(
      (server) =>
        takesWrites(server, world.now) &&
        spec.units.every(({ name, hold }) => hold || isPastGate(world.host(server.name).units.get(name))),
    );
  }

  async run(seconds: number): Promise<void> {
    const { world } = this;
    for (const end = world.now + seconds * 1000; world.now < end;) {
      const due = this.#due.filter(({ at }) => at <= world.now);
      this.#due = this.#due.filter((one) => !due.includes(one));
      for (const { step } of due) step();
      const [isAttended, from] = [world.now >= this.#controllerBackAt, world.now];
      const ms = isAttended && (await this.pass()) === 'acted' ? 1 : stepMs;
      const downMs = this.works() ? 0 : world.now - from + ms;
      this.downMs += downMs;
      if (isAttended) this.attendedMs += downMs;
      const { outage } = this.status;
      if (outage?.endTime !== undefined)
        this.outages = [...this.outages.filter(({ startTime }) => startTime < outage.startTime), outage];
      world.advance(ms);
    }
  }
}
