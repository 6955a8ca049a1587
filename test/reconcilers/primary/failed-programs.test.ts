import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { endProcess } from '../../support/node/server.ts';
import type { SimUnit } from '../../support/node/unit.ts';
import { addCheck } from '../../support/world/sim-checks.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';

const [broken = '', healthy = ''] = units;

/** A fault of one program on one node. It is applied before every pass. */
type Fault = (unit: SimUnit) => void;

const exits =
  (state: 'failed' | 'stopped'): Fault =>
  (unit) => {
    if (unit.state === 'running') unit.state = state;
  };
const crashes: Fault = (unit) => Object.assign(unit, { kind: 'crashes' });
const isMissing: Fault = (unit) => Object.assign(unit, { kind: 'missing', state: 'stopped' });

class Story {
  readonly group = new SimGroup(['a', 'b']);
  readonly moves: string[] = [];
  faults: (readonly [node: string, unit: string, Fault])[] = [];

  static async start(
    change: (spec: FailoverGroupSpec) => Partial<FailoverGroupSpec> = () => ({}),
  ): Promise<Story> {
    const story = new Story();
    story.group.edit({ failback: { policy: 'Automatic', stableSeconds: 5 }, ...change(story.group.spec) });
    assert.ok(await story.group.settle());
    return story;
  }

  /** The check of the broken program fails on these nodes from now on. */
  checkFailsOn(...nodes: readonly string[]): void {
    addCheck(this.group, broken, (node) => nodes.includes(node));
  }

  async seconds(count: number): Promise<void> {
    const { group } = this;
    const { world } = group;
    for (const end = world.now + count * 1000; world.now < end;) {
      for (const [node, name, fault] of this.faults) fault(world.host(node).units.get(name) as SimUnit);
      const result = await group.pass();
      for (const event of group.events)
        if (event.kind === 'acted' && event.action.kind === 'handOver') this.moves.push(event.action.to);
      world.advance(result === 'idle' || result === 'failed' ? 2_000 : 10);
    }
    assert.deepEqual(world.violations, []);
  }

  get finding(): string {
    return this.group.status.findings?.find(({ reason }) => reason === 'ProgramFailed')?.message ?? '';
  }
}

const warm = (spec: FailoverGroupSpec): Partial<FailoverGroupSpec> => ({
  units: spec.units.map((unit) => ({ ...unit, standby: 'Warm' })),
});

const faults = {
  'fails at every start': exits('failed'),
  'exits with 0 at every start': exits('stopped'),
  'crashes after loading': crashes,
  'is not installed': isMissing,
};

for (const [name, fault] of Object.entries(faults)) {
  test(`a program that ${name} on the primary moves to the standby where its check passes, and stays there`, async () => {
    const story = await Story.start();
    if (fault !== isMissing) story.checkFailsOn('a');
    story.faults = [['a', broken, fault]];
    await story.seconds(200);
    assert.deepEqual(story.moves, ['b']);
    assert.equal(story.group.status.lastTransition?.cause, 'ProgramFailed');
    assert.equal(story.group.condition('Ready')?.status, 'True');
  });

  test(`a waiting program that ${name} on both nodes moves nothing`, async () => {
    const story = await Story.start(warm);
    story.faults = [
      ['a', broken, fault],
      ['b', broken, fault],
    ];
    await story.seconds(200);
    assert.deepEqual(story.moves, []);
    assert.match(story.finding, /cannot run on a/);
  });
}

const alone = ({ units: [first] }: FailoverGroupSpec): Partial<FailoverGroupSpec> => ({
  units: first ? [first] : [],
});

const withoutEvidence: Readonly<Record<string, (story: Story) => void>> = {
  'has no check': () => undefined,
  'passes its check everywhere': (story) => story.checkFailsOn(),
  'fails its check everywhere': (story) => story.checkFailsOn('a', 'b'),
};

for (const [name, prepare] of Object.entries(withoutEvidence))
  test(`a failing program that ${name} does not restart its healthy neighbour`, async () => {
    const story = await Story.start();
    const { since } = story.group.world.host('a').units.get(healthy) as SimUnit;
    prepare(story);
    story.faults = [['a', broken, exits('failed')]];
    await story.seconds(120);
    assert.deepEqual([story.moves, story.group.world.host('a').units.get(healthy)?.since], [[], since]);
    assert.match(story.finding, /nothing shows that another node would do better/);
  });

for (const [files, there, moves] of [
  ['differ', 'old', ['b']],
  ['are the same', 'new', []],
] as const)
  test(`a failing program whose files ${files} on the standby causes ${moves.length} moves`, async () => {
    const story = await Story.start((spec) => ({
      units: spec.units.map((unit) => ({ ...unit, sameFiles: ['/code'] })),
    }));
    const hashed = (digest: string) => ({ checks: [], files: { '/code': digest } });
    story.group.programs = () => ({ rehearsals: { a: hashed('new'), b: hashed(there) } });
    story.faults = [['a', broken, exits('failed')]];
    await story.seconds(55);
    assert.deepEqual(story.moves, []);
    await story.seconds(90);
    assert.deepEqual(story.moves, moves);
  });

for (const [name, fault] of Object.entries({
  'crashes during its work': crashes,
  'exits with 0 at once': exits('stopped'),
}))
  test(`the only program moves nothing if it ${name}`, async () => {
    const story = await Story.start(alone);
    story.faults = [['a', broken, fault]];
    await story.seconds(200);
    assert.deepEqual(story.moves, []);
    assert.match(story.finding, /cannot run on a/);
  });

test('a program that fails from a failover on moves back to where it worked', async () => {
  const story = await Story.start();
  story.group.edit({ failback: { policy: 'Manual', stableSeconds: 5 } });
  story.faults = [['b', broken, exits('failed')]];
  endProcess(story.group.world.get('a'), 'crashed', story.group.world.now);
  await story.seconds(120);
  assert.deepEqual([story.moves, story.group.status.lastTransition?.cause], [['a'], 'ProgramFailed']);
});

test('the only program moves to the standby if its start is refused', async () => {
  const story = await Story.start(alone);
  story.group.world.refuseStarts.add('a');
  story.group.world.crashUnit('a', broken);
  await story.seconds(60);
  assert.deepEqual(story.moves, ['b']);
});

test('the only program, if it starts nowhere, moves once, also under a new controller, until it has recovered', async () => {
  const story = await Story.start(alone);
  story.faults = [
    ['a', broken, exits('failed')],
    ['b', broken, exits('failed')],
  ];
  await story.seconds(100);
  story.group.restart();
  await story.seconds(800);
  assert.deepEqual(story.moves, ['b']);
  assert.equal(story.group.status.transition, undefined);
  assert.match(story.finding, /has moved for this program already/);
  story.faults = [];
  await story.seconds(700);
  assert.deepEqual([story.group.status.hungUnits, story.finding], [undefined, '']);
});

test('the primary moves back for good when a healthy program fails on the standby', async () => {
  const story = await Story.start();
  story.checkFailsOn('a');
  story.faults = [
    ['a', broken, exits('failed')],
    ['b', healthy, crashes],
  ];
  await story.seconds(800);
  assert.deepEqual(story.moves, ['b', 'a']);
});

test('a program that is added and has never run moves nothing', async () => {
  const story = await Story.start();
  const { group } = story;
  group.world.install('new.service');
  group.edit({ units: [...group.spec.units, { name: 'new.service' }] });
  story.faults = [['a', 'new.service', exits('failed')]];
  await story.seconds(90);
  assert.deepEqual(story.moves, []);
  assert.match(story.finding, /has never stayed up/);
});

test('a program that recovers within seconds moves nothing', async () => {
  const story = await Story.start();
  story.faults = [['a', broken, exits('failed')]];
  await story.seconds(14);
  story.faults = [];
  await story.seconds(60);
  assert.deepEqual(story.moves, []);
});

const objections: Readonly<Record<string, (spec: FailoverGroupSpec) => Partial<FailoverGroupSpec>>> = {
  'failover.mode is Manual': ({ failover }) => ({ failover: { ...failover, mode: 'Manual' } }),
  'repair.failedPrograms is false': () => ({ repair: { failedPrograms: false } }),
};

for (const [objection, change] of Object.entries(objections))
  test(`the primary stays when ${objection}`, async () => {
    const story = await Story.start(change);
    story.faults = [['a', broken, exits('failed')]];
    await story.seconds(90);
    assert.deepEqual(story.moves, []);
    assert.ok(story.finding.includes(objection), story.finding);
  });

/** The warm program keeps crashing on the standby b, and a's Redis then crashes. */
async function failOverToBroken(): Promise<Story> {
  const story = await Story.start((spec) => ({
    ...warm(spec),
    failback: { policy: 'Manual', stableSeconds: 5 },
  }));
  story.faults = [['b', broken, exits('failed')]];
  await story.seconds(90);
  endProcess(story.group.world.get('a'), 'crashed', story.group.world.now);
  return story;
}

test('a warm program that was failing on the standby moves back after a failover to there', async () => {
  const story = await failOverToBroken();
  await story.seconds(180);
  assert.deepEqual([story.moves, story.group.status.lastTransition?.cause], [['a'], 'ProgramFailed']);
});

test('the outage of a failover does not end with the start of a program that keeps failing there', async () => {
  const story = await failOverToBroken();
  // This run lasts long enough to be seen, and has not reached its gate yet.
  story.faults = [];
  Object.assign(story.group.world.host('b').units.get(broken) ?? {}, { gateAfterMs: Infinity });
  await story.seconds(4);
  assert.equal(story.group.status.currentPrimary, 'b');
  assert.equal(story.group.status.outage?.endTime, undefined);
  await story.seconds(30);
  assert.ok(story.group.status.outage?.endTime);
});
