import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStatus } from '../../crd/read-status.ts';

const known = { epoch: 4, currentPrimary: 'b', lastRequestedPrimary: 'a' };
const time = '2026-12-17T03:00:00.000Z';

test('fields of a later version are kept, wherever they stand', () => {
  const written = {
    ...known,
    rehearsal: { at: time },
    nodes: [{ name: 'a', role: 'primary', reachable: true, warm: 1 }],
  };
  assert.deepEqual(readStatus(written), { status: written, leftOut: [] });
});

test('a value that is not understood takes only its own entry with it', () => {
  const fences = [
    { node: 'a', proof: 'Stopped', epoch: 3, time },
    { node: 'a', proof: 'ByMagic', epoch: 4, time },
  ];
  const read = readStatus({ ...known, fences, configNotSaved: 'all' });
  assert.deepEqual(read?.status, { ...known, fences: fences.slice(0, 1) });
  assert.deepEqual(read?.leftOut, ['configNotSaved', 'fences.1.proof']);
});

test('nothing is a status without an entry, and a text is none', () => {
  assert.deepEqual(readStatus(undefined), { status: {}, leftOut: [] });
  assert.equal(readStatus('lost'), undefined);
});

const lost = {
  kind: 'Failover',
  to: 'b',
  epoch: 4,
  cause: 'PrimaryHung',
  startTime: time,
  completionTime: time,
};
const current = {
  ...{ epoch: 4, currentPrimary: 'b', lastRequestedPrimary: 'a' },
  configNotSaved: ['a'],
  expiredOverrides: ['understudy.dev/accept-data-of=b@4'],
  history: [{ ...lost, unreplicatedSeconds: 12 }],
};
const former = {
  ...{ epoch: 4, currentPrimary: 'b', handledPrimary: 'a' },
  unsaved: ['a'],
  lapsedAnswers: ['understudy.dev/accept-data-of=b@4'],
  history: [{ ...lost, unheardSeconds: 12 }],
};

test('a record with the former names of its fields says the same', () => {
  assert.deepEqual(readStatus(former), { status: current, leftOut: [] });
});

test('what an older controller changed meanwhile holds, and what it took out is gone', () => {
  const { unsaved: _saved, ...stored } = { ...current, ...former };
  const { configNotSaved: _written, ...left } = current;
  const read = readStatus({ ...stored, handledPrimary: 'b' });
  assert.deepEqual(read?.status, { ...left, lastRequestedPrimary: 'b' });
});
