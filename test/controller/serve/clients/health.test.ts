import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healthAnswer } from '../../../../controller/serve/clients/health.ts';

test('the reason of a failed check names no role, so a script may search the answer for one', async () => {
  const reader = { name: 'a', hasData: true, isLinked: true, lagBytes: 9 };
  const obstacles = [
    'disk',
    'memory',
    'replicas',
    'pause',
    'failover',
    'noPrimary',
    'unconfirmed',
    'unavailable',
  ];
  const situations = [
    { isKnown: false },
    { isKnown: true },
    ...[{}, { hasData: false }, { isLinked: false }].map((fault) => ({
      primary: 'old-master',
      readers: [{ ...reader, ...fault }],
    })),
    ...obstacles.map((writeObstacle) => ({ primary: 'a', writeObstacle })),
  ];
  const checks = ['primary', 'read-write', 'replica', 'read-only', 'health', 'writable', 'linked', 'working'];
  const reasons = new Set<string>();
  for (const routes of situations)
    for (const role of ['replica', 'unknown']) {
      const group = { spec: { nodes: [{ name: 'a' }] }, readers: [], ...routes };
      const directory = { whenRead: async () => undefined, find: () => group, roleOf: () => role };
      for (const check of checks) {
        const answer = await healthAnswer(directory as never, `/g/a/${check}?lag=1`);
        if (answer?.status === 503) reasons.add(answer.text.split('\n')[1] ?? assert.fail(answer.text));
      }
    }
  assert.ok(reasons.size >= 15, [...reasons].join('\n'));
  for (const reason of reasons) assert.doesNotMatch(reason, /primary|replica|master|slave|standby|unknown/);
});
