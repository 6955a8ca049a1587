import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Analysis } from '../../../reconcilers/primary/analysis.ts';
import { analyse, analysisTable } from '../../../reconcilers/primary/analysis.ts';
import type { Evidence } from '../../../reconcilers/primary/evidence.ts';
import { propertyRuns } from '../../properties/property-runs.ts';
import { simSpec } from '../../support/world/sim-group.ts';

const policy = simSpec(['a', 'b']).failover;
const calm: Evidence = {
  port: 'primary',
  host: 'processThere',
  links: 'up',
  stale: false,
  diskFailing: false,
  lastedMs: { port: 0, host: 0, links: 0 },
};

const lasted = (port: number, host = port, links = port) => ({ lastedMs: { port, host, links } });

function judge(evidence: Partial<Evidence>): Pick<Analysis, 'reason' | 'verdict' | 'fence'> {
  const { reason, verdict, fence } = analyse({ ...calm, ...evidence }, policy);
  return { reason, verdict, fence };
}

/** Every kind of evidence (docs/design/failover.md), with what follows at once and after the row's wait. */
const rows: readonly (readonly [string, Partial<Evidence>, string, string, string])[] = [
  ['a primary that answers is alive', {}, 'PrimaryAlive', 'alive', 'none'],
  [
    'a primary that answers is alive though its replicas lost it',
    { links: 'down' },
    'PrimaryAlive',
    'alive',
    'none',
  ],
  [
    'a crash that its host and its replicas attest is proof at once',
    { port: 'refused', host: 'crashed', links: 'down' },
    'PrimaryProcessDead',
    'dead',
    'none',
  ],
  [
    'a clean stop is waited out',
    { port: 'refused', host: 'stoppedCleanly', links: 'down', ...lasted(2_999) },
    'PrimaryStopped',
    'wait',
    'none',
  ],
  [
    'a clean stop counts after the grace',
    { port: 'refused', host: 'stoppedCleanly', links: 'down', ...lasted(3_000) },
    'PrimaryStopped',
    'dead',
    'none',
  ],
  [
    'a Redis that saves its data before it ends has as long',
    { port: 'silent', host: 'stopping', links: 'down', ...lasted(2_999) },
    'PrimaryStopped',
    'wait',
    'stopRedis',
  ],
  [
    'and is stopped for good before another node is promoted: a save that fails has it go on',
    { port: 'silent', host: 'stopping', links: 'down', ...lasted(3_000) },
    'PrimaryStopped',
    'dead',
    'stopRedis',
  ],
  [
    'a closed port and a silent host are 2 of 3, with the units unproved',
    { port: 'refused', host: 'silent', links: 'down', ...lasted(3_000) },
    'PrimaryProcessDead',
    'dead',
    'units',
  ],
  [
    'without a host that tells, a closed port may be a clean restart',
    { port: 'refused', host: 'none', links: 'down', ...lasted(2_999) },
    'PrimaryProcessDead',
    'wait',
    'units',
  ],
  [
    'a host that has been silent for hours proves nothing a moment after the replicas lost the primary',
    { port: 'silent', host: 'silent', links: 'down', ...lasted(1e9, 1e9, 4_999) },
    'PrimaryHostDown',
    'wait',
    'everything',
  ],
  [
    'a port that has been silent for hours proves nothing a moment after the process was stopped',
    { port: 'silent', host: 'stoppedCleanly', links: 'down', ...lasted(1e9, 2_999, 2_999) },
    'PrimaryStopped',
    'wait',
    'none',
  ],
  [
    'a process that computes is blocked, not hung, and has longer',
    { port: 'silent', host: 'processWorks', links: 'down', ...lasted(29_999) },
    'PrimaryBlocked',
    'wait',
    'stopRedis',
  ],
  [
    'a process that computes for ever is stopped in the end',
    { port: 'silent', host: 'processWorks', links: 'down', ...lasted(30_000) },
    'PrimaryBlocked',
    'dead',
    'stopRedis',
  ],
  [
    'a script that Redis itself calls too long has half of that',
    { port: 'busy', links: 'down', ...lasted(15_000) },
    'PrimaryBlocked',
    'dead',
    'stopRedis',
  ],
  [
    'a process that is there and mute is waited for',
    { port: 'silent', host: 'processThere', links: 'down', ...lasted(4_999) },
    'PrimaryHung',
    'wait',
    'stopRedis',
  ],
  [
    'a process that is there and mute for long is stopped',
    { port: 'silent', host: 'processThere', links: 'down', ...lasted(5_000) },
    'PrimaryHung',
    'dead',
    'stopRedis',
  ],
  [
    'a host that is gone is waited for',
    { port: 'silent', host: 'silent', links: 'down', ...lasted(4_999) },
    'PrimaryHostDown',
    'wait',
    'everything',
  ],
  [
    'a host that is gone for long must be fenced',
    { port: 'silent', host: 'silent', links: 'down', ...lasted(5_000) },
    'PrimaryHostDown',
    'dead',
    'everything',
  ],
  [
    'a primary that its replica hears is never failed over for silence',
    { port: 'silent', host: 'silent', links: 'up', ...lasted(1e9) },
    'PrimaryIsolatedFromController',
    'wait',
    'none',
  ],
  [
    'a primary that its replica heard a moment ago is looked at again',
    { port: 'refused', host: 'crashed', links: 'up', ...lasted(4_999) },
    'PrimaryNotAnswering',
    'wait',
    'none',
  ],
  [
    'a restart without the replica’s data makes the replica the better copy',
    { stale: true },
    'PrimaryRestartedStale',
    'dead',
    'none',
  ],
  [
    'a loading primary is waited for',
    { port: 'loading', links: 'down', ...lasted(14_999) },
    'PrimaryLoading',
    'wait',
    'units',
  ],
  [
    'a primary that loads for long is given up',
    { port: 'loading', links: 'down', ...lasted(15_000) },
    'PrimaryLoading',
    'dead',
    'units',
  ],
  [
    'a wrong password moves nothing',
    { port: 'unauthorised', links: 'down', ...lasted(1e9) },
    'PrimaryUnauthorised',
    'wait',
    'none',
  ],
  ['a full disk moves nothing', { diskFailing: true }, 'PrimaryDiskFailing', 'alive', 'none'],
  [
    'without a replica that answers there is no second witness',
    { port: 'silent', host: 'silent', links: 'unknown', ...lasted(1e9) },
    'PrimaryUnreachable',
    'wait',
    'none',
  ],
  [
    'a port that is closed while the process is there may be opening',
    { port: 'refused', host: 'processThere', links: 'down' },
    'PrimaryPortClosed',
    'wait',
    'stopRedis',
  ],
];

for (const [name, evidence, reason, verdict, fence] of rows)
  test(name, () => assert.deepEqual(judge(evidence), { reason, verdict, fence }));

const ports = [
  'primary',
  'replica',
  'refused',
  'silent',
  'loading',
  'busy',
  'unauthorised',
  'unusable',
  'dropped',
] as const;
const hosts = [
  'crashed',
  'stoppedCleanly',
  'stopping',
  'processThere',
  'processWorks',
  'silent',
  'none',
] as const;

const everyEvidence: fc.Arbitrary<Evidence> = fc.record({
  port: fc.constantFrom(...ports),
  host: fc.constantFrom(...hosts),
  links: fc.constantFrom('up', 'down', 'unknown'),
  stale: fc.boolean(),
  unverified: fc.boolean(),
  diskFailing: fc.boolean(),
  lastedMs: fc.record({
    port: fc.nat({ max: 40_000 }),
    host: fc.nat({ max: 40_000 }),
    links: fc.nat({ max: 40_000 }),
  }),
});

test('every evidence has an analysis, and while a replica hears a silent primary none is ever called dead', async () => {
  await fc.assert(
    fc.property(everyEvidence, (evidence) => {
      const { verdict } = analyse(evidence, policy);
      if (['silent', 'refused', 'dropped'].includes(evidence.port) && evidence.links === 'up')
        assert.notEqual(verdict, 'dead');
    }),
    propertyRuns(),
  );
});

test('silence alone is never proof: a mute port is called dead only with a second witness against it', async () => {
  await fc.assert(
    fc.property(everyEvidence, (evidence) => {
      if (!['silent', 'refused', 'dropped'].includes(evidence.port)) return;
      if (analyse(evidence, policy).verdict === 'dead') assert.equal(evidence.links, 'down');
    }),
    propertyRuns(),
  );
});

test('every row of the table can be reached', () => {
  const reached = new Set<string>();
  for (const port of ports)
    for (const host of hosts)
      for (const links of ['up', 'down', 'unknown'] as const)
        for (const restart of [{ stale: false }, { stale: true }, { stale: false, unverified: true }])
          for (const diskFailing of [false, true])
            for (const ms of [0, 1e9])
              reached.add(
                analyse({ port, host, links, ...restart, diskFailing, ...lasted(ms) }, policy).says,
              );
  assert.deepEqual(new Set(analysisTable.map((row) => row.says)), reached);
});

test('an operator who asks for the standby does not wait for a primary that loads its data', () => {
  const loads: Evidence = { ...calm, port: 'loading', links: 'down', ...lasted(5_000) };
  assert.equal(analyse(loads, policy).verdict, 'wait');
  assert.equal(analyse(loads, policy, true).verdict, 'dead');
});
