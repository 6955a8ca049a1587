import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisUnitView } from '../../../../../controller/adapters/hosts/ssh/unit-show.ts';
import { processEvidence } from '../../../../../reconcilers/facts/process-evidence.ts';
import { shown } from './forced-node.ts';

type Properties = Readonly<Record<string, string>>;

function view(changes: Properties) {
  const unit = redisUnitView('redis.service', shown('redis.service', changes), 100);
  assert.ok(unit);
  return unit;
}

const failed = (Result: string, ExecMainCode: string, ExecMainStatus: string): Properties => ({
  ActiveState: 'failed',
  MainPID: '0',
  TasksCurrent: '[not set]',
  Result,
  ExecMainCode,
  ExecMainStatus,
});

for (const [what, properties, evidence] of [
  ['exited with 0 after ExecStop= had failed', failed('exit-code', '1', '0'), 'stoppedCleanly'],
  ['exited with 0 after ExecStop= was killed', failed('signal', '1', '0'), 'stoppedCleanly'],
  ['died of the SIGTERM after a failed ExecStop=', failed('exit-code', '2', '15'), 'stoppedCleanly'],
  [
    'still saves after ExecStop= has failed',
    { ActiveState: 'deactivating', Result: 'exit-code' },
    'stopping',
  ],
  ['exited with 1', failed('exit-code', '1', '1'), 'crashed'],
  ['was killed', failed('signal', '2', '9'), 'crashed'],
  ['never ran, because ExecStartPre= failed', failed('exit-code', '0', '0'), 'crashed'],
] as const)
  test(`a Redis that ${what} counts as ${evidence}`, () => {
    const host = { state: 'answers', bootId: 'a', epoch: 1, units: [], redisUnit: view(properties) } as const;
    assert.equal(processEvidence(host), evidence);
  });

test('a Redis that was killed after ExecStop= had failed has timed out, like any slow stop', () => {
  assert.equal(view(failed('exit-code', '2', '9')).result, 'timeout');
});

test("an init script's unit starts at boot if a target wants it, and tracks no process", () => {
  const script = { UnitFileState: 'generated', SubState: 'exited', MainPID: '0' };
  const wanted = view({ ...script, WantedBy: 'multi-user.target' });
  assert.deepEqual([wanted.enabledAtBoot, wanted.isUntracked], [true, true]);
  assert.equal(view({ ...script, WantedBy: '' }).enabledAtBoot, false);
  assert.equal(view({}).isUntracked, undefined);
});
