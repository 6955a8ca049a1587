import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drillAnnotation } from '../../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../../crd/requests/drill-request.ts';
import type { SimUnit } from '../../../support/node/unit.ts';
import { SimGroup, units } from '../../../support/world/sim-group.ts';

const [worker = '', bot = ''] = units;

/** What a run's end does to the unit, as the next probe finds it. */
type Ending = (unit: SimUnit) => Partial<SimUnit>;

const own = (result: string) => ({ lastExit: { result, isOwn: true } });
const restarted = ({ restarts }: SimUnit) => ({ restarts: restarts + 1 });

const cleanEndings: Readonly<Record<string, Ending>> = {
  'systemd restarts between two probes': (unit) => ({ ...restarted(unit), ...own('success') }),
  'systemd restarts on a node with an older script': restarted,
  'systemd restarts after 10 s': () => ({ state: 'starting', ...own('success') }),
  'the controller restarts': () => ({ state: 'stopped', ...own('success') }),
  'RuntimeMaxSec ends, and systemd restarts': (unit) => ({ ...restarted(unit), ...own('timeout') }),
  'RuntimeMaxSec ends, and the controller restarts': () => ({ state: 'failed', ...own('timeout') }),
};

class Story {
  readonly group = new SimGroup(['a', 'b']);
  readonly moves: string[] = [];
  /** The reasons of Ready, findings and outages. */
  readonly alarms = new Set<string>();
  readonly #ending: Ending;
  runMs = 8_000;
  runs = 0;
  nodes = ['a', 'b'];

  constructor(ending: Ending, standby: 'Cold' | 'Warm' = 'Cold') {
    this.#ending = ending;
    this.group.edit({ units: this.group.spec.units.map((unit) => ({ ...unit, standby })) });
    for (const host of this.group.world.hosts.values())
      for (const unit of host.units.values()) unit.hasTrial = true;
  }

  unit(node: string, name: string): SimUnit {
    return this.group.world.host(node).units.get(name) as SimUnit;
  }

  async seconds(count: number): Promise<void> {
    const { group } = this;
    const { world } = group;
    for (const end = world.now + count * 1000; world.now < end;) {
      for (const node of this.nodes) this.#work(this.unit(node, worker));
      const result = await group.pass();
      for (const event of group.events)
        if (event.kind === 'acted' && event.action.kind === 'handOver') this.moves.push(event.action.to);
      const { findings = [], outage } = group.status;
      const ready = group.condition('Ready');
      if (ready?.status !== 'True') this.alarms.add(ready?.reason ?? '');
      for (const { reason } of findings) this.alarms.add(reason);
      if (outage !== undefined) this.alarms.add(`outage: ${outage.cause}`);
      world.advance(result === 'acted' ? 10 : 1_000);
    }
  }

  #work(unit: SimUnit): void {
    const { now } = this.group.world;
    if (unit.state !== 'running' || unit.gate === 'closed' || now - unit.since < this.runMs) return;
    Object.assign(unit, this.#ending(unit), { since: now });
    this.runs += 1;
  }
}

for (const [name, ending] of Object.entries(cleanEndings))
  for (const standby of ['Cold', 'Warm'] as const)
    test(`a ${standby.toLowerCase()} worker that ${name} raises no alarm, and survives a switchover`, async () => {
      const story = new Story(ending, standby);
      const { group } = story;
      assert.ok(await group.settle());
      const before = new Set(group.status.findings?.map(({ reason }) => reason));
      await story.seconds(110);
      assert.deepEqual(
        [...story.alarms].filter((alarm) => !before.has(alarm)),
        [],
      );
      assert.ok(story.runs >= (name.includes('10 s') ? 6 : 12), `only ${story.runs} runs`);
      group.edit({ primary: 'b' });
      await story.seconds(45);
      assert.deepEqual(story.moves, ['b']);
      assert.deepEqual([group.status.transition, group.condition('Ready')?.status], [undefined, 'True']);
    });

const controllerRestarts: Ending = () => ({ state: 'stopped', ...own('success') });

test('a worker with batches of 2 s is started again at once, however often', async () => {
  const story = new Story(controllerRestarts);
  assert.ok(await story.group.settle());
  story.runMs = 2_000;
  await story.seconds(100);
  assert.ok(!story.alarms.has('ActionIneffective'));
  assert.ok(story.runs >= 45, `only ${story.runs} runs`);
});

test('a new controller raises no alarm for a worker that it finds between two runs', async () => {
  const story = new Story(controllerRestarts);
  assert.ok(await story.group.settle());
  const unit = story.unit('a', worker);
  Object.assign(unit, controllerRestarts(unit));
  story.group.restart();
  await story.seconds(3);
  assert.equal(unit.state, 'running');
  assert.ok(!story.alarms.has('UnitsNotRunning'), [...story.alarms].join());
});

test('a drill passes with such a worker', async () => {
  const story = new Story(controllerRestarts);
  const { group } = story;
  assert.ok(await group.settle());
  group.annotations = { [drillAnnotation]: formatDrillRequest({ kind: 'switchover', at: group.world.now }) };
  await story.seconds(90);
  assert.equal(group.status.drills?.last?.outcome, 'Passed');
});

test("the backoff of a crashing program does not hold the worker back, nor does the worker's start end it", async () => {
  const story = new Story(controllerRestarts);
  assert.ok(await story.group.settle());
  let crashes = 0;
  for (let second = 0; second < 110; second += 1) {
    if (story.unit('a', bot).state === 'running') crashes += 1;
    story.group.world.crashUnit('a', bot);
    await story.seconds(1);
  }
  assert.ok(story.runs >= 12 && crashes < 12, `${story.runs} runs, ${crashes} crashes`);
});

test('a worker that ends at once, every time, is reported, and neither moves the primary nor undoes a switchover', async () => {
  const story = new Story(controllerRestarts);
  assert.ok(await story.group.settle());
  story.runMs = 0;
  await story.seconds(60);
  assert.deepEqual([story.group.condition('Ready')?.reason, story.moves], ['UnitsNotRunning', []]);
  story.group.edit({ primary: 'b' });
  await story.seconds(60);
  assert.deepEqual([story.group.status.transition, story.moves], [undefined, ['b']]);
});

const failures: Readonly<Record<string, readonly [Ending, runMs: number]>> = {
  'crashes between two probes': [(unit) => ({ ...restarted(unit), ...own('exit-code') }), 8_000],
  'ends at once': [controllerRestarts, 0],
};

for (const [name, [ending, runMs]] of Object.entries(failures))
  test(`a switchover is rolled back for a program that ${name} on the new primary only`, async () => {
    const story = Object.assign(new Story(ending), { nodes: ['b'], runMs });
    assert.ok(await story.group.settle());
    story.group.edit({ primary: 'b' });
    await story.seconds(40);
    assert.deepEqual(story.moves, ['b', 'a']);
  });
