import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { emptyMemory } from '../../../reconcilers/facts/memory.ts';
import type { RedisData } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { eventsOf } from '../../../reconcilers/report/events.ts';
import { advancing, converged, onRedis } from '../rest/probes.ts';

const healthy = await converged();

/** A healthy group of which only the keys and the offset change. */
class Keys {
  situation: Situation;

  constructor(keys: number, status: Status = {}) {
    this.situation = { ...healthy, status: { ...healthy.status, ...status } };
    this.probe(keys, 200_000);
  }

  /** `bytes`: the growth of the replication stream. */
  probe(keys: number, bytes: number, seconds = 1, data: Partial<RedisData> = {}): this {
    let next = { ...this.situation, now: this.situation.now + seconds * 1000 };
    for (const node of ['a', 'b'])
      next = advancing(node, bytes)(onRedis(node, { keys, persistentKeys: keys, ...data })(next));
    const { status, memory } = reconcile({
      ...next,
      observation: { ...next.observation, begunAt: next.now },
    });
    this.situation = { ...next, status, memory };
    return this;
  }

  steady(keys: number, data: Partial<RedisData> = {}): this {
    for (let minute = 0; minute < 11; minute += 1) this.probe(keys, 100, 60, data);
    return this;
  }

  with(change: Partial<Situation>): this {
    this.situation = { ...this.situation, ...change };
    return this;
  }

  get finding() {
    return this.situation.status.findings?.find(({ reason }) => reason === 'KeysCollapsed');
  }
}

const flushed = (status?: Status): Keys => new Keys(5_000, status).probe(0, 41);

function slowDrain(): Keys {
  const group = new Keys(6_000).steady(6_000);
  for (let keys = 5_800; keys >= 0; keys -= 200) group.probe(keys, 6_000, 60);
  return group;
}

/** A steady set of hashes with expiring fields goes at once. */
const hashesGone = (expiredFields: number): Keys =>
  new Keys(5_000)
    .steady(5_000, { expiringHashes: 5_000, expiredFields: 9_000 })
    .probe(0, 150_000, 1, { expiringHashes: 0, expiredFields: 9_000 + expiredFields });

const cases: readonly (readonly [string, boolean, () => Keys])[] = [
  ['FLUSHALL', true, flushed],
  ['FLUSHDB of the largest database', true, () => new Keys(5_000).probe(2_000, 500)],
  [
    'FLUSHALL while no controller ran',
    true,
    () => new Keys(5_000).with({ memory: emptyMemory }).probe(9, 900, 600),
  ],
  [
    'the deletion of a steady data set',
    true,
    () => new Keys(5_000).steady(5_000).probe(3_000, 60_000).probe(0, 90_000),
  ],
  ['FLUSHALL of a tiny data set', false, () => new Keys(99).probe(0, 41)],
  [
    'a queue that fills and drains',
    false,
    () => new Keys(200).steady(200).probe(5_000, 9e5, 60).probe(150, 9e5),
  ],
  ['a backlog that drains over half an hour', false, slowDrain],
  ['mass expiry', false, () => new Keys(5_000).steady(5_000, { persistentKeys: 0 }).probe(0, 150_000)],
  ['mass expiry of hash fields', false, () => hashesGone(5_000)],
  ['the deletion of hashes whose fields could have expired', true, () => hashesGone(10)],
  [
    'a loss under a new replication ID',
    false,
    () => new Keys(5_000).steady(5_000).probe(0, 0, 1, { replicationId: 'new' }),
  ],
];

for (const [what, isReported, play] of cases)
  test(`${what} is ${isReported ? '' : 'not '}reported as a collapse`, () => {
    assert.equal(play().finding !== undefined, isReported);
  });

test('the finding keeps naming the backup from before, also after a later backup and a restart', () => {
  const backups = (id: string) => ({ last: { time: isoTime(healthy.now), id, keys: 5 } });
  const group = flushed({ backups: backups('before') });
  const { finding, situation } = group;
  assert.deepEqual(finding?.remedies?.[0]?.args, ['understudy', 'restore', 'before', '--keys', '*']);
  group.with({ memory: emptyMemory, status: { ...situation.status, backups: backups('after') } });
  assert.deepEqual(group.probe(10, 900, 3_600).finding, finding);
});

test('a collapse is still reported when the status of its own pass was not saved', () => {
  const group = new Keys(5_000);
  const { status } = group.situation;
  assert.ok(group.probe(0, 41).with({ status }).probe(0, 14).finding);
});

test('keys that are back at once end it only after the slowest sink was notified', () => {
  const notify = [{ afterSeconds: 600, ntfy: { urlFrom: { env: 'URL' } } }];
  const group = flushed().with({ spec: { ...healthy.spec, notify } });
  assert.ok(group.probe(5_000, 9e5, 660).finding);
  assert.equal(group.probe(5_000, 14, 62).finding, undefined);
});

test('it ends after a day, or after a full restore that succeeded', () => {
  assert.equal(flushed().probe(0, 14, 86_402).probe(0, 14).finding, undefined);
  for (const failure of [undefined, { kind: 'Failed', message: 'No.' } as const]) {
    const group = flushed();
    const { status, now } = group.situation;
    const last = { request: 'r', completionTime: isoTime(now + 5_000), failure };
    group.with({ status: { ...status, restores: { last } } }).probe(0, 14, 6);
    assert.equal(group.finding !== undefined, failure !== undefined);
  }
});

test('it is critical, unless a cache acknowledges it', () => {
  assert.equal(flushed().finding?.severity, 'critical');
  const group = flushed().with({ spec: { ...healthy.spec, acknowledge: [{ reason: 'KeysCollapsed' }] } });
  assert.equal(group.probe(0, 14).finding?.acknowledged, true);
});

test('keys that are back leave a warning without advice, and its end is an event', () => {
  const group = flushed().probe(5_000, 9e5);
  assert.partialDeepStrictEqual(group.finding, { severity: 'warning' });
  assert.match(group.finding?.message ?? '', /^The keys are back/);
  assert.equal(group.finding?.remedies, undefined);
  assert.equal(group.probe(0, 41).finding?.severity, 'critical');
  const before = group.situation.status;
  const events = eventsOf(before, group.probe(5_000, 9e5, 130).situation.status, { wall: agreedWall });
  assert.ok(events.some(({ message }) => message === 'Ended: KeysCollapsed.'));
});
