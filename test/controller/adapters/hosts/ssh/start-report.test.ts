import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assignmentIn, journalIn } from '../../../../../controller/adapters/hosts/ssh/start-report.ts';

const id = 'a'.repeat(40);

test('a host without a journal differs from one whose journal is empty', () => {
  assert.deepEqual([journalIn(undefined), journalIn('')], [undefined, []]);
});

test('a damaged entry never joins a start to an earlier stop', () => {
  for (const damaged of ['', `stop ${id} -1 primary clean`, `start ${id} 1 primary clean ${id} ${id}`]) {
    const journal = journalIn(`stop ${id} 1 primary clean,${damaged},start ${id} 0 primary clean ${id}`);
    assert.deepEqual(
      journal?.map(({ event }) => event),
      ['start'],
      damaged,
    );
  }
});

test('an assignment needs a known role and an epoch', () => {
  assert.deepEqual(assignmentIn('standby 4'), { role: 'standby', epoch: 4 });
  for (const text of [undefined, 'primary ', 'other 1']) assert.equal(assignmentIn(text), undefined);
});
