import assert from 'node:assert/strict';
import { rolloutAnnotation } from '../../../crd/annotations.ts';
import { formatRolloutRequest, type RolloutRecord } from '../../../crd/requests/rollout-request.ts';
import type { CheckView, RehearsalView } from '../../../reconcilers/facts/observation.ts';
import { isPastGate, type SimUnit, type UnitKind } from '../../support/node/unit.ts';
import { SimGroup } from '../../support/world/sim-group.ts';

const check = 'bot-check.service';
const checkMs = 8_000;

/** A simulated group whose warm programs load for 20 s and have a check. */
export class RolloutStage {
  readonly group: SimGroup;
  /** Nodes on which a check that begins now fails. */
  readonly failingChecks = new Set<string>();
  /** The hash of each node's file `/code`. */
  readonly code = new Map<string, string>();
  /** The nodes whose programs have worked since the last request, in order. */
  readonly workers: string[] = [];
  /** Programs that passed their gate before they had loaded, or with code from before the request. */
  readonly faults: string[] = [];
  readonly #checks = new Map<string, { readonly at: number; readonly fails: boolean }>();
  #requestedAt = 0;

  private constructor(names: readonly string[]) {
    const group = new SimGroup(names, 5);
    this.group = group;
    group.edit({
      units: group.spec.units.map((unit, at) => ({ ...unit, standby: 'Warm', ...(at === 0 && { check }) })),
    });
    for (const name of names) this.deploy(name, 'ready');
    group.programs = () => ({
      rehearsals: Object.fromEntries(names.map((name) => [name, this.#rehearsal(name)])),
    });
  }

  static async start(names: readonly string[] = ['a', 'b']): Promise<RolloutStage> {
    const stage = new RolloutStage(names);
    assert.ok(await stage.group.settle());
    await stage.seconds(30);
    return stage;
  }

  programsOn(node: string): SimUnit[] {
    return [...this.group.world.host(node).units.values()].filter(({ address }) => address === undefined);
  }

  /** A program that `crashes` exits after 15 s, so it never reaches its gate. */
  deploy(node: string, kind: UnitKind, gateAfterMs = 20_000): void {
    for (const unit of this.programsOn(node)) Object.assign(unit, { kind, gateAfterMs });
  }

  request(options: { readonly stays?: boolean } = {}): void {
    const { group } = this;
    this.#requestedAt = group.world.now;
    this.workers.splice(0, this.workers.length, group.status.currentPrimary ?? '');
    this.faults.length = 0;
    group.annotations = {
      ...group.annotations,
      [rolloutAnnotation]: formatRolloutRequest(group.world.now, options),
    };
  }

  async seconds(count: number): Promise<void> {
    const end = this.group.world.now + count * 1_000;
    await this.until(() => this.group.world.now >= end);
  }

  async until(isMet: () => boolean): Promise<void> {
    for (let passes = 0; !isMet(); passes += 1) {
      assert.ok(passes < 1_000, JSON.stringify(this.group.status.rollouts));
      await this.#pass();
    }
  }

  untilStep(step: string, node: string): Promise<void> {
    return this.until(() => {
      const open = this.group.status.rollouts?.open;
      return open?.step === step && open.node === node;
    });
  }

  /** The result of the last request. */
  async result(): Promise<RolloutRecord> {
    const { group } = this;
    await this.until(() => group.status.rollouts?.last?.request === group.annotations[rolloutAnnotation]);
    assert.deepEqual(group.world.violations, []);
    assert.ok(group.status.rollouts?.last);
    return group.status.rollouts.last;
  }

  async #pass(): Promise<void> {
    const { group } = this;
    const { world } = group;
    const result = await group.pass();
    for (const event of group.events)
      if (event.kind === 'acted' && event.action.kind === 'rehearse' && event.outcome.kind === 'done')
        this.#checks.set(event.action.node, {
          at: world.now,
          fails: this.failingChecks.has(event.action.node),
        });
    this.#noteWorker();
    world.write();
    world.advance(result === 'idle' || result === 'failed' ? 1_000 : 10);
  }

  #noteWorker(): void {
    const { hosts, now } = this.group.world;
    const node = [...hosts.keys()].find((name) => this.programsOn(name).some(isPastGate));
    if (node === undefined || node === this.workers.at(-1)) return;
    this.workers.push(node);
    for (const { since, gateAfterMs = 0 } of this.programsOn(node)) {
      if (since < this.#requestedAt) this.faults.push(`previous code on ${node}`);
      if (now - since < gateAfterMs) this.faults.push(`not loaded on ${node}`);
    }
  }

  #rehearsal(node: string): RehearsalView {
    const run = this.#checks.get(node);
    const endedSeconds = (this.group.world.now - (run?.at ?? 0) - checkMs) / 1_000;
    const view: Omit<CheckView, 'unit'> =
      run === undefined || endedSeconds < 0
        ? { state: run === undefined ? 'never' : 'running' }
        : { state: run.fails ? 'failed' : 'passed', endedSeconds };
    return { checks: [{ unit: check, ...view }], files: { '/code': this.code.get(node) ?? 'v1' } };
  }
}
