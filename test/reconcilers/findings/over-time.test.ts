import assert from 'node:assert/strict';
import { test } from 'node:test';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { recordedFindings } from '../../../reconcilers/findings/current.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { SimPostman } from '../../support/world/sim-postman.ts';
import { runPasses, settledGroup } from '../../support/world/sim-steps.ts';

const bot = 'bot-a.service';

const undone = ({ status, world }: SimGroup) =>
  recordedFindings(status, world.now, agreedWall)
    .filter(({ reason }) => reason === 'ManualChangeUndone')
    .map(({ remedies }) => remedies?.[0]?.args.join(' '));

const manual: readonly (readonly [string, (group: SimGroup) => unknown, string])[] = [
  ['stop', ({ world }) => world.stopUnit('a', bot), `understudy hold ${bot}`],
  ['start on the standby', ({ world }) => world.startUnit('b', bot), 'understudy switchover b'],
  ['promotion', ({ world }) => world.promote(world.get('b')), 'understudy switchover b'],
  [
    'CONFIG SET',
    ({ world }) =>
      Object.assign(world.get('b'), {
        config: { ...world.get('b').config, 'repl-ping-replica-period': '9' },
      }),
    'understudy pause',
  ],
];

for (const [what, act, instead] of manual)
  test(`a manual ${what} that is undone suggests ${instead}, and expires without a status write`, async () => {
    const group = await settledGroup(['a', 'b'], 15);
    act(group);
    assert.ok(await group.settle());
    group.restart();
    assert.ok(await group.settle());
    assert.deepEqual(undone(group), [instead]);
    const { statusWrites } = group;
    await runPasses(group, 601);
    assert.deepEqual([undone(group), group.statusWrites], [[], statusWrites]);
  });

test('a manual stop is not reported as undone while every start is refused', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  group.world.refuseStarts.add('a');
  group.world.stopUnit('a', bot);
  await runPasses(group, 5);
  const { message = '' } = group.status.findings?.find(({ reason }) => reason === 'ManualChangeUndone') ?? {};
  assert.match(message, /was stopped manually on a/);
  assert.doesNotMatch(message, /started/);
});

test('a queued systemd job on a standby is cancelled, and is reported as neither a start nor an overlap', async () => {
  const group = await settledGroup(['a', 'b']);
  const unit = group.world.host('b').units.get(bot) ?? assert.fail('no unit');
  // This is also how a probe shows a queued stop that ends between its two calls of systemctl.
  Object.assign(unit, { state: 'starting', queuedUntil: group.world.now + 60_000 });
  await runPasses(group, 3);
  assert.equal(unit.state, 'stopped');
  assert.deepEqual(group.status.findings?.map(({ reason }) => reason) ?? [], []);
});

test('a switchover, a hold, crashes and a reboot are no manual changes', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const { world, spec } = group;
  const steps = [
    () => group.edit({ primary: 'b' }),
    () => group.edit({ units: spec.units.map((unit) => ({ ...unit, hold: true })) }),
    () => group.edit({ units: spec.units }),
    () => world.crashUnit('b', bot),
    () => endProcess(world.get('b'), 'crashed', world.now),
    () => startProcess(world.get('b'), world.now),
    () => world.power('a', false),
    () => world.power('a', true),
  ];
  for (const step of steps) {
    step();
    await runPasses(group, 45);
    assert.deepEqual(undone(group), [], String(step));
  }
});

test('a contributed finding is notified beside a lasting one, and each ends by itself', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const postman = new SimPostman(group);
  const { programs } = group;
  const notify = [{ afterSeconds: 5, ntfy: { urlFrom: { env: 'URL' } } }];
  const sent = async (): Promise<string[]> => {
    postman.arrived.clear();
    await runPasses(group, 40);
    return (postman.arrived.get('ntfy') ?? []).map(({ state, subject }) => `${state} ${subject}`);
  };
  group.edit({ notify, failover: { ...group.spec.failover, mode: 'Manual' } });
  assert.deepEqual(await sent(), ['firing protection']);
  group.programs = () => ({
    ...programs(),
    findings: [{ reason: 'CertificateExpiring', subject: 'http', message: 'It expires.' }],
  });
  assert.deepEqual(await sent(), ['firing CertificateExpiring/http']);
  const { statusWrites } = group;
  assert.deepEqual([await sent(), group.statusWrites], [[], statusWrites]);
  group.edit({ acknowledge: [{ reason: 'FailoverIsManual' }] });
  assert.deepEqual(await sent(), ['resolved protection']);
  assert.equal(postman.arrived.get('ntfy')?.[0]?.title, 'A warning was acknowledged');
  group.programs = programs;
  assert.deepEqual(await sent(), ['resolved CertificateExpiring/http']);
});
