import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { type GroupOptions, groupOf, now, openSwitchover, primaryView, replicaOf } from '../group-of.ts';

/** The primary has written 10 MB since the probe before. */
function behind(offset: number, { probedMsAgo = 1_000, lastIoSeconds = 0 } = {}): GroupOptions {
  const earlier = { offset: 10_000_000, at: now - probedMsAgo };
  const pace = { replicationId: 'id-1', offset: 20_000_000, at: now, earlier };
  return {
    spec: { primary: 'ct101' },
    nodes: {
      ct100: { redis: primaryView({ offset: pace.offset }), memory: { pace } },
      ct101: { redis: replicaOf('ct100', { offset, lastIoSeconds }) },
    },
  };
}

const cases: readonly (readonly [string, GroupOptions, string])[] = [
  ['a switchover begins with more than maxLagBytes in flight', behind(17_000_000), 'ct101'],
  ['it waits for a replica that lacks older writes', behind(9_000_000), 'WaitingForCatchUp'],
  [
    'an old probe does not show what is in flight',
    behind(17_000_000, { probedMsAgo: 9_000 }),
    'WaitingForCatchUp',
  ],
  ['it goes on once it has begun', { ...behind(9_000_000), status: openSwitchover() }, 'ct101'],
  [
    'it is refused for a replica that receives nothing',
    behind(17_000_000, { lastIoSeconds: 4 }),
    'CandidateTooFarBehind',
  ],
];

for (const [name, options, expected] of cases)
  test(name, () => {
    const { change, blocked } = decidePrimary(groupOf(options));
    assert.equal(change?.to ?? blocked?.reason, expected);
  });
