import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { headlineDrift } from '../../bench/headline/drift.ts';
import { readMeasurements } from '../../bench/headline/record.ts';
import { read } from '../../docs/pages.ts';
import { readSurfaceList } from '../surface-list.ts';
import { digestOf, readSeals, sealProblem } from './sealed-versions.ts';

test('the public surface has not grown under a sealed version', async () => {
  assert.ifError(sealProblem(await readSeals(), ownVersion(), (await readSurfaceList()).keys()));
});

test('the headline figures of a sealed version are those that were measured for it', async (t) => {
  if ((await readSeals())[ownVersion()] === undefined) return t.skip(`${ownVersion()} is not sealed yet`);
  assert.deepEqual(headlineDrift(read, await readMeasurements(), ownVersion()), []);
});

test('a new name needs a new version, and recording a release does not', () => {
  const seals = { '1.0.0': digestOf(['reason A']) };
  assert.match(sealProblem(seals, '1.0.0', ['reason A', 'reason B']) ?? '', /needs a new version/);
  assert.equal(sealProblem(seals, '1.1.0', ['reason A', 'reason B']), undefined);
  assert.equal(sealProblem(seals, '1.0.0', ['reason A', 'run status (healthy) exits 0']), undefined);
});
