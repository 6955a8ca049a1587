import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { CheckView, RehearsalView } from '../../../../reconcilers/facts/observation.ts';
import { rolloutChecks } from '../../../../reconcilers/facts/programs/rolling-out.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { ago, groupOf, now, replicaOf } from '../../group-of.ts';

const seen = (state: CheckView['state'], endedSeconds?: number): RehearsalView => ({
  checks: [{ unit: 'check.service', state, ...(endedSeconds === undefined ? {} : { endedSeconds }) }],
  files: {},
});

/** The step began 60 s ago. */
const cases: readonly (readonly [string, startedSecondsAgo: number, RehearsalView | undefined, string])[] = [
  ['a run from before the step is repeated', 70, seen('passed', 1), 'due'],
  ['no answer decides nothing', 10, undefined, 'pending'],
  ['an answer that may predate the start decides nothing', 1, seen('passed', 2), 'pending'],
  ['a running check is awaited', 10, seen('running'), 'pending'],
  ['an old pass means that the start was lost', 10, seen('passed', 600), 'due'],
  ['an old failure does not count either', 10, seen('failed', 600), 'due'],
  ['a new pass counts', 10, seen('passed', 11), 'passed'],
  ['a new failure counts', 10, seen('failed', 2), 'failed'],
  ['a check that is not installed fails', 10, seen('missing'), 'failed'],
  ['a check that the host refuses fails', 10, { problem: 'not allowed' }, 'failed'],
];

for (const [name, startedSecondsAgo, view, expected] of cases)
  test(`in a rollout, ${name}`, () => {
    const memory = { rehearsedAt: now - startedSecondsAgo * 1_000 };
    const node = nodeOf(groupOf({ nodes: { ct101: { redis: replicaOf('ct100'), memory } } }), 'ct101');
    const rehearsals = view === undefined ? {} : { ct101: view };
    assert.equal(rolloutChecks({ rehearsals, now, wall: agreedWall }, node, { stepTime: ago(60) }), expected);
  });
