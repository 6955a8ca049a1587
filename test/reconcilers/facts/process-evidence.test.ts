import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostView, UnitView } from '../../../reconcilers/facts/observation.ts';
import { processEvidence, runsOutsideUnit } from '../../../reconcilers/facts/process-evidence.ts';
import { plainUnit } from '../../support/world/plain-unit.ts';

const host = (unit: Partial<UnitView>): HostView => ({
  state: 'answers',
  bootId: 'boot',
  epoch: 1,
  units: [],
  redisUnit: { ...plainUnit('redis-server.service', 'running'), ...unit },
});

const cases: readonly (readonly [string, HostView, ReturnType<typeof processEvidence>])[] = [
  ['a unit that runs has its process', host({ state: 'running' }), 'processThere'],
  ['a unit that failed has crashed', host({ state: 'failed', result: 'signal' }), 'crashed'],
  ['a unit that was stopped ended cleanly', host({ state: 'stopped' }), 'stoppedCleanly'],
  [
    'a unit that is stopping has not ended: a save that fails has it go on',
    host({ state: 'stopping' }),
    'stopping',
  ],
  ['a unit that was killed has crashed', host({ state: 'stopped', result: 'signal' }), 'crashed'],
  [
    'a unit that waits for its restart has crashed',
    host({ state: 'starting', result: 'signal', restarts: 1 }),
    'crashed',
  ],
  [
    'a unit that its supervisor is starting again has crashed',
    host({ state: 'starting', restarts: 1 }),
    'crashed',
  ],
  [
    'a unit that somebody has started is there while Redis loads its data (seeds 60072, 60076 and 60162)',
    host({ state: 'starting' }),
    'processThere',
  ],
  ['a host that does not know the unit knows nothing', host({ state: 'unknownUnit' }), 'none'],
  ['a silent host says nothing', { state: 'silent' }, undefined],
];

for (const [sentence, view, evidence] of cases)
  test(sentence, () => assert.equal(processEvidence(view), evidence));

const stopped = host({ state: 'stopped' });
const outside: readonly (readonly [
  string,
  HostView,
  string | undefined,
  string | undefined,
  boolean,
  boolean,
])[] = [
  [
    'a Redis that still answers a look after its unit has ended is not run by it',
    stopped,
    'run',
    'run',
    false,
    true,
  ],
  ['a unit that ended while Redis was asked may have run it', stopped, 'run', undefined, false, false],
  ['a Redis that was started again since is not known yet', stopped, 'next run', 'run', false, false],
  ['a Redis that its unit did not run still is outside when it hangs', stopped, undefined, 'run', true, true],
  ['a unit that runs again runs Redis', host({}), 'run', 'run', true, false],
  ['while the host is silent, what was known stays', { state: 'silent' }, undefined, undefined, true, true],
];

for (const [sentence, view, run, runBesideEndedUnit, wasOutside, expected] of outside)
  test(sentence, () =>
    assert.equal(runsOutsideUnit(view, run, { runBesideEndedUnit, wasOutside }), expected),
  );
