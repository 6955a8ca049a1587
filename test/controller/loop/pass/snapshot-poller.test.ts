import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SnapshotPoller } from '../../../../controller/loop/pass/pollers/snapshot-poller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { PreservedSnapshot, SnapshotComparison, Status } from '../../../../crd/status.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import { isoTime } from '../../../../reconcilers/facts/iso-time.ts';
import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { machine, openSwitchover, primaryView, replicaOf } from '../../../reconcilers/group-of.ts';
import { endless } from '../../../support/fakes/lifetime.ts';

const snapshot: PreservedSnapshot = { node: 'b', path: '/b.rdb', bytes: 90, epoch: 3 };
const pending = { ...snapshot, pendingUntil: isoTime(300_000) };
const recorded = (result: SnapshotComparison['result'], listed: PreservedSnapshot = pending): Status => ({
  preserved: [{ ...listed, comparison: { time: isoTime(0), result, missingKeys: 0, changedKeys: 0 } }],
});

interface Probe {
  readonly status?: Status;
  readonly a?: RedisView;
  readonly b?: RedisView;
  readonly paused?: boolean;
}

function polled(removal: Outcome = { kind: 'done' }) {
  const jobs: (PromiseWithResolvers<object> & { signal: AbortSignal })[] = [];
  const removed: string[] = [];
  const clock = { at: 0, now: () => clock.at };
  const compareSnapshot = ({ signal }: { signal: AbortSignal }) => {
    const job = { ...Promise.withResolvers<object>(), signal };
    jobs.push(job);
    return job.promise;
  };
  const removeCopy = async (path: string) => {
    removed.push(path);
    return removal;
  };
  const nodeOf = (name: string) => ({ name, compareSnapshot, host: { removeCopy } }) as unknown as GroupNode;
  const nodes = new Map(['a', 'b'].map((name) => [name, nodeOf(name)]));
  const poller = new SnapshotPoller(endless(clock), () => undefined);
  const probe = async ({ status, a = primaryView(), b = replicaOf('a'), paused = false }: Probe = {}) => {
    await setImmediate();
    const seen = Object.entries({ a, b }).map(([name, redis]) => ({ name, redis, host: machine('stopped') }));
    const whole = { epoch: 3, currentPrimary: 'a', preserved: [snapshot], ...status };
    return poller.take({
      group: { spec: { paused } } as FailoverGroup,
      status: whole,
      nodes,
      overrides: {},
      wall: agreedWall,
      seen: { nodes: seen },
    }).snapshotReports?.[0];
  };
  const compare = async () => {
    await probe();
    jobs.at(-1)?.resolve({});
    await probe();
  };
  return { jobs, removed, clock, probe, compare };
}

const obstacles: Readonly<Record<string, Probe>> = {
  'its node has not resynced': { b: replicaOf('a', { link: 'syncing' }) },
  'its node follows another history': { b: replicaOf('a', { replicationId: 'id-9' }) },
  'the primary is unreachable': { a: { state: 'silent' } },
  'the group is paused': { paused: true },
  'the primary is changing': { status: { ...openSwitchover(), epoch: 3 } },
};

for (const [what, obstacle] of Object.entries(obstacles))
  test(`a snapshot is neither compared nor deleted while ${what}`, async () => {
    const { jobs, removed, probe, compare } = polled();
    await probe(obstacle);
    assert.equal(jobs.length, 0);
    await compare();
    await probe({ ...obstacle, status: { ...obstacle.status, ...recorded('Redundant') } });
    assert.deepEqual([jobs.length, removed], [1, []]);
  });

test('a snapshot is deleted once, after status has recorded it as redundant', async () => {
  const { jobs, removed, probe, compare } = polled();
  await compare();
  assert.deepEqual(removed, []);
  for (const _ of [1, 2, 3]) await probe({ status: recorded('Redundant') });
  assert.deepEqual([jobs.length, removed], [1, ['/b.rdb']]);
});

test('a snapshot that status has reported as staying is not deleted', async () => {
  const { removed, probe, compare } = polled();
  await compare();
  await probe({ status: recorded('Redundant', snapshot) });
  assert.deepEqual(removed, []);
});

test('a new controller does not compare a snapshot again that stays', async () => {
  const { jobs, probe } = polled();
  await probe({ status: recorded('KeysDiffer') });
  assert.equal(jobs.length, 0);
});

test("a new controller does not delete on its predecessor's proof", async () => {
  const { jobs, removed, clock, probe } = polled();
  clock.at = 5_000;
  await probe({ status: recorded('Redundant') });
  jobs[0]?.resolve({});
  await probe({ status: recorded('Redundant') });
  assert.deepEqual([jobs.length, removed], [1, []]);
});

test('a proof does not outlast a restart of the primary', async () => {
  const { jobs, removed, probe, compare } = polled();
  await compare();
  await probe({ status: recorded('Redundant'), a: primaryView({ runId: 'second' }) });
  assert.deepEqual([jobs.length, removed], [2, []]);
});

test('a change of primary ends a comparison, which then proves nothing; a missed probe does not', async () => {
  const { jobs, probe } = polled();
  await probe();
  await probe({ a: { state: 'silent' } });
  assert.equal(jobs[0]?.signal.aborted, false);
  await probe({ status: openSwitchover() });
  assert.equal(jobs[0]?.signal.aborted, true);
  jobs[0]?.resolve({});
  assert.partialDeepStrictEqual(await probe(), { content: undefined, failures: 1 });
});

test('a failed comparison is retried with backoff', async () => {
  const { jobs, clock, probe } = polled();
  const starts: number[] = [];
  for (; clock.at < 8_000; clock.at += 500) {
    await probe();
    if (jobs.length > starts.length) starts.push(clock.at);
    jobs.at(-1)?.reject(new Error('NOPERM'));
    await setImmediate();
  }
  assert.deepEqual(starts, [0, 1_000, 3_000, 7_000]);
});

test('a deletion that is refused leads to one further comparison', async () => {
  const { jobs, removed, clock, probe, compare } = polled({
    kind: 'refused',
    reason: 'HostBusy',
    message: '',
  });
  await compare();
  await probe({ status: recorded('Redundant') });
  await setImmediate();
  clock.at = 86_400_000;
  await probe({ status: recorded('Redundant') });
  assert.deepEqual([jobs.length, removed.length], [2, 1]);
});

const inTheWay = { ...snapshot, pruning: true };

test('a snapshot is deleted for room only after a comparison of its own', async () => {
  const { jobs, removed, clock, probe, compare } = polled();
  await compare();
  await probe({ status: recorded('PrimaryHasMore', snapshot) });
  clock.at = 86_400_000;
  const report = await probe({ status: recorded('PrimaryHasMore', inTheWay) });
  assert.deepEqual([jobs.length, report?.content], [2, undefined]);
  jobs[1]?.resolve({});
  await probe({ status: recorded('Redundant', inTheWay) });
  assert.deepEqual(removed, []);
});

test('a snapshot is deleted for room while its node waits for that room, but not while it is merely away', async () => {
  const { jobs, removed, probe } = polled();
  const b = replicaOf('a', { link: 'down', replicationId: 'id-9' });
  await probe({ b, status: recorded('PrimaryHasMore', inTheWay) });
  assert.equal(jobs.length, 0);
  const findings = [
    { reason: 'PreserveImpossible', severity: 'warning', subject: 'b', message: '' } as const,
  ];
  await probe({ b, status: { ...recorded('PrimaryHasMore', inTheWay), findings } });
  jobs[0]?.resolve({});
  await probe({ b, status: { ...recorded('Redundant', inTheWay), findings } });
  assert.deepEqual(removed, ['/b.rdb']);
});
