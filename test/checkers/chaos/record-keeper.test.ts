import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChaosStage } from './chaos-stage.ts';
import { change } from './example-histories.ts';
import { RecordKeeper } from './record-keeper.ts';

test('a new primary that restarts with less leaves a second record under its epoch, and the failover to it stays known', () => {
  const keeper = new RecordKeeper({} as ChaosStage);
  const failover = change({ epoch: 17, start: 10_000 });
  const restart = change({ epoch: 17, start: 30_000, kind: 'Adoption' });
  keeper.note({ history: [failover] });
  keeper.note({ history: [restart, failover] });
  assert.deepEqual([...keeper.transitions.values()], [failover, restart]);
});

test("a watchdog's stop of the programs is in the status history, but is no change of primary", () => {
  const keeper = new RecordKeeper({} as ChaosStage);
  const failover = change({ epoch: 2, start: 10_000 });
  const stop = { ...change({ epoch: 2, start: 11_000, kind: 'Adoption' }), cause: 'StoppedByWatch' };
  keeper.note({ history: [failover, stop] });
  assert.deepEqual([...keeper.transitions.values()], [failover]);
});
