import assert from 'node:assert/strict';
import { test } from 'node:test';
import { releaseNode, releaseNodes } from '../../../../controller/loop/pass/release-nodes.ts';
import { readStatus } from '../../../../crd/read-status.ts';
import { endProcess } from '../../../support/node/server.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { simClock } from '../../../support/world/sim-ports.ts';
import { runPasses } from '../../../support/world/sim-steps.ts';

const [fence, ping, backlog] = ['min-replicas-to-write', 'repl-ping-replica-period', 'repl-backlog-size'];

/** A settled group whose servers had these settings. */
async function adopted(own: Readonly<Record<string, string>> = {}, names = ['a', 'b']): Promise<SimGroup> {
  const group = new SimGroup(names);
  for (const name of names) Object.assign(group.world.get(name).config, own);
  assert.ok(await group.settle());
  return group;
}

const deleted = (group: SimGroup): Promise<string[]> =>
  releaseNodes({ group, nodes: group.nodes(), status: group.status }, simClock(group.world));

const shown = ({ world }: SimGroup, name: string): unknown[] =>
  [...world.redis.values()].map(({ config }) => config[name]);

test('a release leaves a value alone that somebody else has set', async () => {
  const group = await adopted();
  group.world.get('b').config[ping] = '4';
  await deleted(group);
  assert.deepEqual(shown(group, ping), ['10', '4']);
});

test("the user's own write fence comes back only where the primary still accepts writes with it", async () => {
  for (const [own, after] of [
    ['1', '1'],
    ['2', '0'],
  ] as const) {
    const group = await adopted({ [fence]: own });
    await deleted(group);
    assert.deepEqual(shown(group, fence), [after, own]);
  }
});

test('a replica whose disk fails is not made to exit', async () => {
  const setting = 'replica-ignore-disk-write-errors';
  const group = await adopted({ [setting]: 'no' });
  group.world.get('b').isDiskBlocking = true;
  await deleted(group);
  assert.deepEqual(shown(group, setting), ['no', 'yes']);
});

test('a group of a release that kept no earlier values loses only its write fence', async () => {
  const group = await adopted();
  const { earlierSettings: _kept, ...internal } = group.status.internal ?? {};
  group.status = { ...group.status, internal };
  const writes = group.statusWrites;
  await runPasses(group, 3);
  assert.equal(group.statusWrites, writes);
  await deleted(group);
  assert.deepEqual(
    [shown(group, fence), shown(group, ping)],
    [
      ['0', '0'],
      ['1', '1'],
    ],
  );
});

test('an unreachable node is named with its earlier settings, but for those that would open it', async () => {
  const group = await adopted();
  endProcess(group.world.get('b'), 'crashed', group.world.now);
  const [message = '', ...others] = await deleted(group);
  assert.match(message, /^Redis on b is unreachable.*repl-ping-replica-period "10"/s);
  assert.doesNotMatch(message, /min-replicas-to-write/);
  assert.deepEqual([others, shown(group, ping)[0]], [[], '10']);
});

test('a node that is taken out gets its settings back, and the others keep ours', async () => {
  const group = await adopted({}, ['a', 'b', 'c']);
  const node = group.nodes().get('c');
  assert.ok(node);
  await releaseNode(node, { group, status: group.status }, simClock(group.world));
  assert.deepEqual(shown(group, ping), ['1', '1', '10']);
  assert.equal(group.world.get('c').guard?.isOn, false);
});

const opened = (stored: object) => readStatus(stored)?.status ?? assert.fail();
const raisedBacklog = { name: backlog, earlier: '1048576', value: '67108864' };
const raisedBacklogs = ({ status }: SimGroup) =>
  (status.internal?.temporarySettings ?? []).filter(({ name }) => name === backlog);

for (const paused of [false, true])
  test(`what 0.3.0 has raised is restored in a ${paused ? 'paused' : 'running'} group, unless somebody has changed it`, async () => {
    const group = await adopted({ [backlog]: '67108864' });
    const buffer = 'client-output-buffer-limit';
    group.world.get('a').config[buffer] = 'normal 0 0 0 slave 900 0 0 pubsub 1 1 1';
    group.world.get('b').config[backlog] = '5000000';
    group.status = opened({
      ...group.status,
      raisedBuffer: { node: 'a', previous: '200 100 60', raised: '900 0 0' },
      raisedBacklogs: ['a', 'b'].map((node) => ({ node, previous: 1048576, raised: 67108864 })),
    });
    group.edit({ paused });
    await group.pass();
    assert.deepEqual(shown(group, backlog), ['1048576', '5000000']);
    assert.equal(group.world.get('a').config[buffer], 'replica 200 100 60');
    assert.deepEqual(raisedBacklogs(group), [{ node: 'a', ...raisedBacklog }]);
    group.world.get('a').config[buffer] = 'normal 0 0 0 slave 200 100 60 pubsub 1 1 1';
    await runPasses(group, 2);
    assert.equal(group.status.internal?.temporarySettings, undefined);
  });

test('a switchover records the backlog before it raises it, and restores it afterwards', async () => {
  const group = await adopted({ [backlog]: '1048576' });
  group.edit({ primary: 'b' });
  await group.pass();
  assert.deepEqual(raisedBacklogs(group), [{ node: 'b', ...raisedBacklog }]);
  assert.equal(shown(group, backlog)[1], '67108864');
  assert.ok(await group.settle());
  assert.deepEqual([shown(group, backlog), raisedBacklogs(group)], [['1048576', '1048576'], []]);
});

test('what 0.3.0 has raised is restored although it has kept an older record of ours', async () => {
  const group = await adopted({ [backlog]: '1048576' });
  group.world.get('a').config[backlog] = '67108864';
  const temporarySettings = [{ node: 'b', name: backlog, earlier: '1048576', value: '67108864' }];
  group.status = opened({
    ...group.status,
    raisedBacklogs: [{ node: 'a', previous: 1048576, raised: 67108864 }],
    internal: { ...group.status.internal, temporarySettings },
  });
  await runPasses(group, 3);
  assert.deepEqual([shown(group, backlog), raisedBacklogs(group)], [['1048576', '1048576'], []]);
});
