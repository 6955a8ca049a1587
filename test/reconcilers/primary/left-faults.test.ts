import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainAnnotation } from '../../../crd/annotations.ts';
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { HostView, ServerView } from '../../../reconcilers/facts/observation.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { endProcess } from '../../support/node/server.ts';
import { enter, type SimUnit } from '../../support/node/unit.ts';
import { addCheck } from '../../support/world/sim-checks.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';

const [program = ''] = units;

class Story {
  readonly group = new SimGroup(['a', 'b']);
  /** The node on which the program fails. */
  brokenOn: string | undefined;
  failsBehindGate = true;

  static async start(standby: 'Cold' | 'Warm' = 'Cold', edit: Partial<FailoverGroupSpec> = {}) {
    const story = new Story();
    story.group.edit({ units: story.group.spec.units.map((unit) => ({ ...unit, standby })), ...edit });
    assert.ok(await story.group.settle());
    return story;
  }

  async seconds(count: number): Promise<void> {
    const { world } = this.group;
    for (const end = world.now + count * 1000; world.now < end;) {
      const unit = this.brokenOn && (world.host(this.brokenOn).units.get(program) as SimUnit);
      if (unit && unit.state === 'running' && (this.failsBehindGate || unit.gate !== 'closed'))
        unit.state = 'failed';
      const result = await this.group.pass();
      world.advance(result === 'idle' || result === 'failed' ? 2_000 : 10);
    }
  }

  /** A failover to b, where the program fails, so that the primary moves back to a. */
  async leaveB(): Promise<void> {
    const { group } = this;
    endProcess(group.world.get('a'), 'crashed', group.world.now);
    await this.seconds(4);
    this.brokenOn = 'b';
    await this.seconds(120);
    assert.deepEqual(
      [group.status.currentPrimary, group.status.lastTransition?.cause],
      ['a', 'ProgramFailed'],
    );
  }

  get readiness(): string | undefined {
    return this.group.condition('FailoverReady')?.reason;
  }
}

test('a node that the primary left for a program is not ready, also under a new controller, but takes over', async () => {
  const story = await Story.start();
  const { group } = story;
  await story.leaveB();
  group.restart();
  await story.seconds(900);
  assert.equal(story.readiness, 'CandidateUnproven');
  assert.match(group.condition('FailoverReady')?.message ?? '', new RegExp(`^${program} did not work on b`));
  story.brokenOn = undefined;
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await story.seconds(60);
  assert.deepEqual([group.status.currentPrimary, group.status.internal?.leftFaults], ['b', undefined]);
});

test('the advice to fix the requested node names its fault, since a summary quotes it alone', async () => {
  const story = await Story.start();
  const { group } = story;
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await story.seconds(4);
  group.edit({ primary: 'b' });
  story.brokenOn = 'b';
  await story.seconds(120);
  assert.equal(
    group.condition('PrimaryAsRequested')?.message,
    `a is primary instead of b. First fix why ${program} did not work on b.`,
  );
});

const evidence: Readonly<Record<string, (story: Story) => unknown>> = {
  'its check passes there': ({ group }) => addCheck(group, program, () => false),
  'a day has passed': ({ group }) => group.world.advance(86_400_000),
  'the program has left the spec': ({ group }) => group.edit({ units: group.spec.units.slice(1) }),
  'an operator has moved the primary there and back': async (story) => {
    story.group.edit({ primary: 'b' });
    await story.seconds(30);
    story.group.edit({ primary: 'a' });
  },
};

for (const [name, show] of Object.entries(evidence))
  test(`that node is ready again when ${name}`, async () => {
    const story = await Story.start();
    await story.leaveB();
    story.brokenOn = undefined;
    await show(story);
    await story.seconds(90);
    assert.deepEqual([story.group.status.currentPrimary, story.readiness], ['a', 'WouldSucceed']);
  });

for (const [when, failsBehindGate, readiness] of [
  ['while it loaded', true, 'WouldSucceed'],
  ['only at work', false, 'CandidateUnproven'],
] as const)
  test(`a warm program that failed ${when}, and now waits at its gate, gives ${readiness}`, async () => {
    const story = await Story.start('Warm');
    story.failsBehindGate = failsBehindGate;
    await story.leaveB();
    assert.notEqual(story.readiness, 'WouldSucceed');
    story.brokenOn = undefined;
    // An exit before the gate has cost the program its proof, which a restart on the primary brings back.
    const { world } = story.group;
    enter(world.host('a').units.get(program) as SimUnit, 'running', world.now);
    await story.seconds(200);
    assert.equal(story.readiness, readiness);
  });

test('the target of a reverted switchover stays unready when the request is withdrawn', async () => {
  const story = await Story.start();
  Object.assign(story.group.world.host('b').units.get(program) as SimUnit, { kind: 'crashes' });
  story.group.edit({ primary: 'b' });
  await story.seconds(90);
  story.group.edit({ primary: 'a' });
  await story.seconds(30);
  assert.deepEqual([story.group.status.currentPrimary, story.readiness], ['a', 'CandidateUnproven']);
});

test('a node that an operator left because of a failing program gets no advice to fail back', async () => {
  const story = await Story.start('Cold', { failback: { policy: 'Automatic', stableSeconds: 5 } });
  const { group } = story;
  story.brokenOn = 'a';
  await story.seconds(60);
  group.annotations = { [drainAnnotation]: 'a' };
  await story.seconds(60);
  group.annotations = {};
  await story.seconds(700);
  assert.deepEqual([group.status.currentPrimary, story.readiness], ['b', 'CandidateUnproven']);
  assert.doesNotMatch(JSON.stringify(group.status.findings), /failback/);
});

test('a node that refused writes is not ready until its disk and its memory have room', async () => {
  const story = await Story.start();
  const { group } = story;
  group.world.get('a').isDiskBlocking = true;
  await story.seconds(60);
  assert.equal(group.status.lastTransition?.cause, 'PrimaryRefusesWrites');
  const seen = await group.situation();
  const findingsWith = (host: Partial<HostView>, redis: Partial<ServerView> = {}): string => {
    const nodes = seen.observation.nodes.map((node) =>
      node.name === 'a'
        ? { ...node, host: { ...node.host, ...host }, redis: { ...node.redis, diskFailing: false, ...redis } }
        : node,
    ) as typeof seen.observation.nodes;
    const { findings = [] } = reconcile({ ...seen, observation: { ...seen.observation, nodes } }).status;
    return findings.map(({ message }) => message).join('\n');
  };
  const full = findingsWith({ isDiskNearlyFull: true });
  assert.match(full, /a refused writes as the primary, and its disk is still nearly full/);
  assert.doesNotMatch(full, /failback/);
  assert.match(findingsWith({}, { usedMemoryBytes: 94, maxMemoryBytes: 100 }), /still near its maxmemory/);
  assert.match(findingsWith({}), /To make a primary again, run: understudy failback/);
  assert.doesNotMatch(findingsWith({}), /refused writes/);
});
