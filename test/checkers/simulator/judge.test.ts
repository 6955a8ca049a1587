import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { emptyData } from '../../support/node/history.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { judgedStage } from './judged-stage.ts';

/** a hands over to b, and accepts writes even as a replica: somebody set that this long (ms) after the last probe. */
function ruleBrokenWhenSet(afterProbe: number): string | undefined {
  const { stage, store, judge } = judgedStage({ names: ['a', 'b'], writesPerSecond: 0 });
  const [a, b] = [stage.server('a'), stage.server('b')];
  const startTime = '2026-01-01T00:00:00Z';
  const change = { kind: 'Switchover', step: 'HandOver', cause: 'Requested' } as const;
  const transition = { ...change, from: 'a', to: 'b', epoch: 2, fromEpoch: 1, startTime };
  store.status = { currentPrimary: 'a', epoch: 2, transition };
  stage.follow(b, 'a');
  stage.settle(stage.now + 60_000);
  for (const name of ['a', 'b']) judge.observations.heardAt.set(name, stage.now);
  a.config['replica-read-only'] = 'no';
  a.changedAt = stage.now + afterProbe;
  judge.following(a, 'b', '@1');
  return judge.violation?.rule;
}

test('a setting that somebody changes between the last look and the handover is not held against the controller (seed 10113)', () => {
  assert.equal(ruleBrokenWhenSet(200), undefined);
  assert.equal(ruleBrokenWhenSet(-200), 'S2');
});

/** b is promoted over a, which is cut off: a replica outside the spec came to a so long (ms) after anybody last saw a. */
function ruleBrokenByStranger(afterProbe: number): string | undefined {
  const { stage, store, judge } = judgedStage({ names: ['a', 'b'], writesPerSecond: 0 });
  const [a, b] = [stage.server('a'), stage.server('b')];
  stage.follow(b, 'a');
  stage.settle(stage.now + 60_000);
  const redisUnit = plainUnit('redis-server.service', 'running');
  const host = { state: 'answers', bootId: 'boot', epoch: 1, units: [], redisUnit } as const;
  const nodes = [{ name: 'a', redis: { state: 'silent' } as const, host }];
  judge.observations.probed('@1', { nodes }, { at: stage.now, servers: stage.servers });
  judge.observations.heardAt.set('a', stage.now);
  a.config = { ...a.config, 'min-replicas-to-write': fenceValues.fenced, 'min-replicas-max-lag': '3' };
  a.strangerSince = stage.now + afterProbe;
  for (const other of ['b', '@1']) stage.cut('a', other, true);
  for (let second = 0; second < 20; second += 1) {
    stage.settle(stage.now + 1_000);
    judge.settled();
  }
  const change = { kind: 'Failover', step: 'Promote', cause: 'PrimaryHostDown' } as const;
  const transition = {
    ...change,
    from: 'a',
    to: 'b',
    epoch: 2,
    fromEpoch: 1,
    startTime: '2026-01-01T00:00:00Z',
  };
  store.status = { currentPrimary: 'a', epoch: 2, transition };
  judge.promoting(b, '@1');
  stage.raise(b, 'controller');
  for (let round = 0; round < 10; round += 1) stage.settle(stage.now + 100);
  return judge.violation?.rule;
}

test('a replica outside the spec that comes to a primary which is cut off already is nobody’s fault (seed 40181)', () => {
  assert.equal(ruleBrokenByStranger(10_000), undefined);
  assert.equal(ruleBrokenByStranger(-10_000), 'overlap');
});

test('a host that is told a wrong replication ID fails the run when it deletes an only copy', () => {
  const ruleBroken = (toldId?: string): string | undefined => {
    const { stage, judge } = judgedStage({ names: ['a', 'b'] });
    for (const id of ['one', 'two']) {
      stage.server('b').snapshot = { ...emptyData(id), offset: 500 };
      const replicationId = toldId ?? id;
      stage.beginCopy(stage.machine('b'), { path: '/dump.rdb', epoch: 1, replicationId, offset: 500 });
    }
    return judge.violation?.rule;
  };
  assert.equal(ruleBroken(), undefined);
  assert.equal(ruleBroken('one'), 'S3');
});

test('an action in backoff fails the run, although the controller is quiet in between', () => {
  const { store, judge } = judgedStage({ names: ['a', 'b'] });
  const finding = {
    reason: 'ActionIneffective',
    severity: 'warning',
    subject: 'b/preserve',
    message: '',
  } as const;
  store.onRecorded({}, { findings: [finding] }, '@1');
  assert.equal(judge.violation?.rule, 'churn');
});
