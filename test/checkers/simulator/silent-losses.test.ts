import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { judgedStage } from './judged-stage.ts';

const time = '2026-01-01T00:00:00Z';

function ready(reason: string): Status {
  const status = reason === 'Converged' ? 'True' : 'False';
  return {
    conditions: [
      { type: 'Ready', status, reason, message: '', lastTransitionTime: time, observedGeneration: 1 },
    ],
  };
}

function lossOf(from: string): Status {
  const failover = { kind: 'Failover', cause: 'PrimaryProcessDead', epoch: 2, to: 'b' } as const;
  return { history: [{ ...failover, from, startTime: time, completionTime: time, lostBytes: 1 }] };
}

/** a restarts empty, and b resyncs from it. Each change of status then lasts for 90 s. */
function afterWipe(...changes: Status[]): unknown {
  const { stage, store, judge } = judgedStage({
    names: ['a', 'b'],
    appendOnly: [],
    loadMs: 0,
    isUnguarded: true,
  });
  const wait = (seconds: number): void => {
    for (let second = 0; second < seconds; second += 1) {
      stage.settle(stage.now + 1_000);
      judge.settled();
    }
  };
  const record = (change: Status): void => {
    const before = store.status;
    store.status = { ...before, ...change };
    store.onRecorded(before, store.status, '@1');
  };
  const a = stage.server('a');
  stage.follow(stage.server('b'), 'a');
  record({ currentPrimary: 'a' });
  wait(30);
  record({ primaryLastSeen: { replicationId: a.data.segment.id, offset: a.data.offset, time } });
  endProcess(a, 'crashed', stage.now);
  startProcess(a, stage.now);
  for (const change of changes) {
    record(change);
    wait(90);
  }
  const { 'unguarded-resync': _wipe, ...counts } = judge.ledger.counts;
  return judge.violation?.rule ?? counts;
}

test('a loss that status reports in time needs no excuse', () => {
  assert.deepEqual(afterWipe({ ...ready('Converged'), ...lossOf('a') }), {});
});

test('a loss is silent although the group was not ready for another reason', () => {
  assert.equal(afterWipe(ready('UnitsNotRunning'), ready('Converged')), 'silentLoss');
});

test('a loss is silent although Ready has said that the primary lost data', () => {
  assert.equal(afterWipe(ready('PrimaryRestartedStale'), ready('Converged')), 'silentLoss');
});

test('a late report counts only if it is about the node that lost the data', () => {
  const lateReportOf = (node: string): unknown =>
    afterWipe(ready('FailoverInProgress'), { ...ready('Converged'), ...lossOf(node) });
  assert.deepEqual(lateReportOf('a'), { 'late-loss-report': 1 });
  assert.equal(lateReportOf('c'), 'silentLoss');
});
