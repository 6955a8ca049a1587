import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverSpec } from '../../../crd/spec/policy-spec.ts';
import { maxUnreplicatedSeconds } from '../../../reconcilers/primary/enough-data.ts';
import { read } from '../../docs/pages.ts';
import { estimateErrorSeconds, unreplicatedSeconds } from './promotions.ts';

const stated = (pattern: RegExp): number => Number(pattern.exec(read('docs/guarantees.md'))?.[1]);

test("the manual's loss formula is the one that the simulator checks", () => {
  const formula = /bytes written in \((\d+) s \+ unreachableAfterSeconds \+ leaseSeconds /;
  assert.equal(stated(formula), unreplicatedSeconds);
});

test("the manual's example follows from the formula and the defaults", () => {
  const { unreachableAfterSeconds, leaseSeconds, waitForReplicaSeconds = 0 } = failoverSpec.parse({});
  const waits = unreachableAfterSeconds + leaseSeconds + waitForReplicaSeconds;
  assert.equal(stated(/1 MB plus (\d+) s of writes/), unreplicatedSeconds + waits);
});

test('the controller asks short of the bound by the error of its estimate', () => {
  assert.equal(maxUnreplicatedSeconds + estimateErrorSeconds, unreplicatedSeconds);
  assert.equal(stated(/asks (\d+) s before the bound/), estimateErrorSeconds);
});
