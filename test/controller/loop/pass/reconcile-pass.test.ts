import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StartRecorder } from '../../../../controller/adapters/hosts/ssh/start-recorder.ts';
import { startRecordOf } from '../../../../controller/adapters/redis/start-record.ts';
import { updateStartRecords } from '../../../../controller/loop/pass/reconcile-pass.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { StartRecord } from '../../../../controller/ports/host.ts';
import { fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import type { Situation } from '../../../../reconcilers/facts/situation.ts';
import { emptyData } from '../../../support/node/history.ts';
import { endProcess, startProcess, takesWrites } from '../../../support/node/server.ts';
import type { SimGroup } from '../../../support/world/sim-group.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';

/** What the last pass did, in order. */
function acts(group: SimGroup): string[] {
  return group.events.flatMap((event) =>
    event.kind === 'acted' ? [`${event.action.kind}: ${event.outcome.kind}`] : [],
  );
}

async function switching(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  group.edit({ primary: 'b' });
  return group;
}

test('an action of unknown outcome ends the pass, though it may have been done', async () => {
  for (const applied of [true, false]) {
    const group = await switching();
    group.meddling.unknowns.push({ node: 'a', applied });
    assert.equal(await group.pass(), 'failed');
    assert.deepEqual(acts(group), ['record: done', 'stopUnits: unknown']);
  }
});

test('what is left out, since an action before it was not done, is reported', async () => {
  const group = await switching();
  group.meddling.unknowns.push({ node: 'a', applied: false });
  await group.pass();
  const [left] = group.events.filter((event) => event.kind === 'leftOut');
  assert.equal(left?.after.kind, 'stopUnits');
  assert.deepEqual(
    left?.actions.map(({ kind }) => kind),
    ['handOver', 'persistRole', 'startUnits', 'persistRole'],
  );
});

test('without its store the controller changes nothing and goes on looking', async () => {
  const group = await switching();
  group.storeFails = true;
  for (let pass = 0; pass < 3; pass += 1) {
    group.meddling.effects.length = 0;
    assert.equal(await group.pass(), 'failed');
    assert.deepEqual(acts(group), ['record: refused']);
    assert.deepEqual(group.meddling.effects, []);
  }
  group.storeFails = false;
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
});

test('units are started under a lease that is in force, by a controller that has only just started as well', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const host = group.world.host('a');
  group.world.cut('a', 'b', true);
  // Nobody renews, and no replica is attached: the watchdog stops the units.
  group.world.advance(120_000);
  assert.ok(host.leaseUntil !== undefined && host.leaseUntil < group.world.now);
  assert.deepEqual(
    [...host.units.values()].map(({ state }) => state),
    ['stopped', 'stopped'],
  );
  group.restart();
  await group.pass();
  assert.ok(acts(group).includes('startUnits: done'));
  assert.ok(host.leaseUntil > group.world.now, 'the watch would end them again at its next look');
});

test('units are started under a lease that is in force, also where the host refused to renew it under an older epoch', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const host = group.world.host('a');
  group.world.cut('a', 'b', true);
  group.world.advance(120_000);
  // Another controller led meanwhile, and its record is lost.
  host.epoch += 1;
  await group.pass();
  assert.ok(acts(group).includes('startUnits: done'));
  assert.ok((host.leaseUntil ?? 0) > group.world.now, 'the watch would end them again at its next look');
});

test('a replica that a deposed controller has paused for a copy takes writes as soon as it leads', async () => {
  const moves: ((group: SimGroup) => void)[] = [
    (group) => group.edit({ primary: 'b' }),
    ({ world }) => endProcess(world.get('a'), 'crashed', world.now),
  ];
  for (const move of moves) {
    const group = await settledGroup(['a', 'b']);
    const replica = group.world.get('b');
    replica.pausedUntil = group.world.now + 600_000;
    move(group);
    for (let pass = 0; pass < 60 && replica.role === 'replica'; pass += 1) {
      await group.pass();
      group.world.advance(500);
    }
    assert.equal(replica.role, 'primary');
    assert.ok(takesWrites(replica, group.world.now));
  }
});

test('a new primary that restarts empty before its switchover is closed is rescued from, not followed', async () => {
  for (const names of [
    ['a', 'b'],
    ['a', 'b', 'c'],
  ]) {
    const group = await settledGroup(names);
    group.world.write();
    group.world.advance(1_000);
    group.edit({ primary: 'b' });
    const { world } = group;
    for (let pass = 0; pass < 10 && world.get('b').role === 'replica'; pass += 1) {
      await group.pass();
      world.advance(1);
    }
    assert.equal(group.status.transition?.to, 'b');
    const taken = world.get('b');
    taken.snapshot = emptyData(world.newId());
    endProcess(taken, 'crashed', world.now);
    startProcess(taken, world.now);
    world.advance(1);
    assert.deepEqual(world.writesIn(taken.data), []);
    assert.ok(await group.settle());
    const leader = world.get(group.status.currentPrimary ?? '');
    assert.deepEqual(world.writesIn(leader.data), [...world.acknowledged], `${names.length} nodes`);
  }
});

const b = { host: 'b', port: 6379 };
const primary = { role: 'primary', config: { 'min-replicas-to-write': fenceValues.closedByWatchdog } };
const replica = { role: 'replica', of: b, config: {} };
const asPrimary = {
  user: 'understudy-replica-a',
  minReplicas: 1000,
  hasPassword: false,
  peers: [{ name: 'b', ...b }],
};

/** What the host of a is asked to store. */
function recorded(view: object, status: object): unknown[] {
  const records: unknown[] = [];
  const node = {
    host: { recordStart: async ({ directives: _, ...record }: StartRecord) => void records.push(record) },
    startRecord: (seen: never) => startRecordOf(spec as never, { name: 'a' } as never, seen),
  };
  const redis = { state: 'answers', guard: { isOn: true }, ...view };
  const spec = { redis: {}, nodes: ['a', 'b'].map((name) => ({ name, redis: { host: name, port: 6379 } })) };
  const situation = { spec, status, observation: { nodes: [{ name: 'a', redis }] } };
  updateStartRecords(new Map([['a', node as unknown as GroupNode]]), situation as unknown as Situation);
  return records;
}

test('a host gets the role, the write fence and the peers of its guarded Redis', () => {
  assert.deepEqual(recorded(primary, { currentPrimary: 'a' }), [asPrimary]);
  assert.deepEqual(recorded(replica, { currentPrimary: 'b' }), [
    { ...asPrimary, replicaOf: b, minReplicas: 0 },
  ]);
  const { user: _, ...unguarded } = asPrimary;
  assert.deepEqual(recorded({ ...primary, guard: { isOn: false } }, { currentPrimary: 'a' }), [unguarded]);
});

test('no role is recorded that status contradicts, and none during a change of primary', () => {
  assert.deepEqual(recorded(primary, { currentPrimary: 'b' }), []);
  assert.deepEqual(recorded(replica, { currentPrimary: 'a' }), []);
  assert.deepEqual(recorded(primary, { currentPrimary: 'a', transition: {} }), []);
});

const record: StartRecord = { ...asPrimary, directives: async () => ({ kind: 'done', value: [] }) };
const line = 'understudy-replica-a - 1000 6379 b=b:6379';

function recording() {
  const sent: string[] = [];
  const recorder: StartRecorder = new StartRecorder(
    { redisPort: 6379 },
    {
      probe: async () => recorder.noteProbe(undefined),
      send: async (args) => {
        sent.push(args.join(' '));
        return { kind: 'done', value: [] };
      },
    },
  );
  return { sent, recorder };
}

test('a record goes over SSH once for its credentials, and then only if the host reports another', async () => {
  const { sent, recorder } = recording();
  const sends = async (startRecord: string | undefined, wanted = record): Promise<string[]> => {
    recorder.noteProbe({ startRecord });
    await Promise.all([recorder.keepCurrent(wanted, 7), recorder.keepCurrent(wanted, 7)]);
    return sent.splice(0);
  };
  assert.deepEqual(await sends(undefined), [], 'the host has no start hook');
  assert.deepEqual(await sends(line), [`7 ${line}`]);
  assert.deepEqual(await sends(line), []);
  assert.deepEqual(await sends('none'), [`7 ${line}`]);
  const { user: _, ...unguarded } = record;
  assert.deepEqual(await sends(line, unguarded), ['7 - - 1000 6379 b=b:6379']);
  assert.deepEqual(await sends('none', unguarded), []);
});

test('a record is sent again when maxmemory is changed by hand, and when the data has grown', async () => {
  const { sent, recorder } = recording();
  const sends = async (limitMb: number, usedMb: number): Promise<number> => {
    recorder.noteProbe({ startRecord: line });
    await recorder.keepCurrent(
      { ...record, memory: { limitBytes: limitMb * 1e6, usedBytes: usedMb * 1e6 } },
      7,
    );
    return sent.splice(0).length;
  };
  assert.deepEqual([await sends(100, 50), await sends(100, 51), await sends(100, 40)], [1, 0, 0]);
  assert.deepEqual([await sends(200, 50), await sends(200, 120), await sends(200, 121)], [1, 1, 0]);
});

test('only a host that has said that it has no hook leaves the saving to its config file', async () => {
  const { sent, recorder } = recording();
  assert.match(JSON.stringify(await recorder.save(record, 7)), /does not answer/);
  recorder.noteProbe({});
  recorder.noteProbe(undefined);
  assert.equal(await recorder.save(record, 7), 'no hook');
  assert.deepEqual(sent, []);
  recorder.noteProbe({ startRecord: line });
  assert.deepEqual(await recorder.save(record, 7), { kind: 'done' });
  assert.deepEqual(sent, [`7 ${line}`]);
});
