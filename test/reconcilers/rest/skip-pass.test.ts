import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeObservation } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { advancing, type Change, converged, onHost, onNode, onRedis, Probes } from './probes.ts';

const healthy = await converged();

function skipping(situation: Situation = healthy): Probes {
  const probes = new Probes(situation);
  probes.untilSkipping();
  return probes;
}

const writing: Change = (situation) => advancing('b', 900)(advancing('a', 1_000)(situation));

test('a healthy group that accepts writes gets a full pass at every thirtieth probe, and no other', () => {
  const probes = skipping();
  const passes = Array.from({ length: 100 }, () => probes.next(1_000, writing).isSkipped);
  assert.deepEqual(
    passes,
    passes.map((_, at) => at % 30 !== 28),
  );
});

test('a skipped pass refreshes the timestamps that proofs rely on', () => {
  const probes = skipping();
  const { isSkipped, decision } = probes.next(1_000, writing);
  const { now } = probes.situation;
  const { redisHeardAt, hostHeardAt, lastSeen, pace } = decision.memory.nodes.a ?? {};
  assert.ok(isSkipped);
  assert.deepEqual([redisHeardAt, hostHeardAt, pace?.at], [now, now, now]);
  assert.equal(lastSeen?.time, new Date(now).toISOString());
});

const changes: Readonly<Record<string, Change>> = {
  'an unreachable primary': onNode('a', (node) => ({ ...node, redis: { state: 'silent' } })),
  'an unreachable host': onNode('b', (node) => ({ ...node, host: { state: 'silent' } })),
  'a restarted Redis': onRedis('b', { runId: 'another' }),
  'a replica that has not heard its primary': onRedis('b', { lastIoSeconds: 2 }),
  'a lag above the limit': advancing('a', 2_000_000),
  'an offset that went back': advancing('b', -1),
  'a replica that lacks keys': (situation) =>
    onRedis('b', { persistentKeys: 1 })(onRedis('a', { persistentKeys: 2 })(situation)),
  'a replica that rejected a write': onRedis('b', { errorReplies: 1 }),
  'more data than the disk has room for': onRedis('a', { usedMemoryBytes: 101 }),
  'a full disk': onHost('b', { freeDiskBytes: 0 }),
  'an expired lease': onHost('a', { lease: { state: 'expired' } }),
  'an edit': (situation) => ({ ...situation, generation: situation.generation + 1 }),
  'an annotation': (situation) => ({ ...situation, overrides: { failbackEpoch: 0 } }),
  'an invalid document': (situation) => ({
    ...situation,
    problem: { reason: Reason.SpecInvalid, message: 'Invalid.' },
  }),
  'a backup that has come due': ({ observation, ...situation }) => ({
    ...situation,
    observation: { ...observation, backupDue: { at: situation.now, before: 0 } },
  }),
};

for (const [name, change] of Object.entries(changes))
  test(`${name} gets a full pass at once`, () => {
    assert.equal(skipping().next(1_000, change).isSkipped, false);
  });

test('memory use and clients may change in a skipped pass', () => {
  assert.ok(skipping().next(1_000, onRedis('a', { usedMemoryBytes: 51, clients: 9 })).isSkipped);
});

function withSetting(name: string, value: string): Situation {
  const set = (node: NodeObservation): NodeObservation =>
    node.redis.state === 'answers'
      ? { ...node, redis: { ...node.redis, config: { ...node.redis.config, [name]: value } } }
      : node;
  return onNode('a', set)(onNode('b', set)(healthy));
}

const limits: readonly (readonly [Reason, Situation, Change])[] = [
  [Reason.MaxClientsNear, withSetting('maxclients', '100'), onRedis('a', { clients: 95 })],
  [Reason.OutOfMemory, withSetting('maxmemory-policy', 'noeviction'), onRedis('a', { usedMemoryBytes: 100 })],
  [
    Reason.CandidateTooSmall,
    onRedis('b', { maxMemoryBytes: 60 })(healthy),
    onRedis('b', { usedMemoryBytes: 61 }),
  ],
];

for (const [reason, situation, change] of limits)
  test(`a group at rest reports ${reason} at the first probe that shows it`, () => {
    const { decision } = skipping(situation).next(1_000, change);
    assert.ok(decision.status.findings?.some((one) => one.reason === reason));
  });

test('no pass is skipped while a condition is not healthy, even if nothing changes', () => {
  const probes = new Probes(onRedis('b', { diskFailing: true })(healthy));
  for (let pass = 0; pass < 20; pass += 1) assert.equal(probes.next().isSkipped, false);
});

test('a timer fires at the first probe after its time, whichever probe that is', () => {
  const noticeMs = 14 * 86_400_000;
  for (let seconds = 40; seconds < 75; seconds += 1) {
    const warnsAt = healthy.now + seconds * 1_000 - 500;
    const certificate = { from: warnsAt - 10 * noticeMs, to: warnsAt + noticeMs };
    const probes = skipping(onRedis('a', { certificate })(healthy));
    while (probes.situation.now < warnsAt) probes.next();
    assert.ok(probes.situation.status.findings?.some(({ reason }) => reason === Reason.CertificateExpiring));
  }
});

test('a FLUSHALL between two skipped passes is reported by the next probe', () => {
  const withKeys =
    (keys: number): Change =>
    (situation) =>
      onRedis('b', { keys })(onRedis('a', { keys })(situation));
  const probes = skipping(withKeys(5_000)(healthy));
  assert.ok(probes.next(1_000, writing).isSkipped);
  const { decision } = probes.next(1_000, (situation) => withKeys(0)(writing(situation)));
  assert.ok(decision.status.findings?.some(({ reason }) => reason === Reason.KeysCollapsed));
});
