import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProgramPoller } from './programs.ts';

function causesIn(logs: readonly (readonly [at: number, log: string])[], isStandby = false): string[] {
  const poller = new ProgramPoller('managed', { isStandby });
  return logs
    .flatMap(([at, log]) => poller.harmsIn(log, { from: at, to: at }))
    .map(({ victim, cause }) => `${victim} ${cause}`);
}

test('a worker that starts again after its batch has suffered nothing', () => {
  assert.deepEqual(
    causesIn([
      [0, 'worker start\nworker done\nworker start\n'],
      [60_000, 'worker start\nworker done\nworker start\n'],
    ]),
    [],
  );
});

test('a stop and a kill count once each, and half a line waits for its rest', () => {
  const log = 'bot start\nbot stop\nbot start\nbot sta';
  assert.deepEqual(
    causesIn([
      [0, log],
      [1, `${log}rt\n`],
    ]),
    ['bot stopped', 'bot killed'],
  );
});

test('a worker that nobody starts again is reported once', () => {
  const log = 'batch start\nbatch done\n';
  assert.deepEqual(
    causesIn([
      [0, log],
      [11_000, log],
      [22_000, log],
    ]),
    ['batch not started again'],
  );
});

test('a start on the standby is reported', () => {
  assert.deepEqual(causesIn([[0, 'bot start\n']], true), ['bot started on the standby']);
});
