import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { traitsOf } from '../../../reconcilers/reasons.ts';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { changes, kindsOf } from './printed-commands.ts';
import { type RedisCase, redisCases } from './redis-cases.ts';
import { keepWriting, overflowResyncs, patience } from './redis-faults.ts';
import { advising, paste } from './shell.ts';

async function staged(t: TestContext, { config = [], spec, hasUnits }: Partial<RedisCase>) {
  const stage = new RedisStage({
    server: { password: '', save: '3600 1', config },
    hosts: true,
    probeMs: 200,
    ...(hasUnits && { redisUnit: { name: 'redis-server.service', settings: [] } }),
  });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  await stage.a.fill(100);
  stage.writeGroup(spec?.(stage));
  stage.startController();
  await stage.untilReady();
  await stage.untilStatus(
    'the settings',
    ({ conditions, configNotSaved }) =>
      !configNotSaved && conditions?.some(({ type }) => type === 'ResyncGuarded'),
  );
  return stage;
}

async function follow(t: TestContext, one: RedisCase) {
  const { reason, choice, shows, givesUp } = one;
  const stage = await staged(t, one);
  const acknowledged = keepWriting(t, stage);
  const planted = await one.plant(stage, t);
  const {
    subject,
    message,
    remedies = [],
  } = await stage.until(reason, (status) => advising(reason, status), patience);
  await one.first?.(stage, t);
  let output = '';
  for (const remedy of remedies.filter((_, at) => choice?.includes(at) ?? true)) {
    // Those belong in changing-cases.ts.
    assert.deepEqual(kindsOf(remedy).filter(changes), []);
    let line = printed(remedy);
    assert.ok(message.includes(line));
    for (const [placeholder, value] of planted instanceof Map ? planted : [])
      line = line.replace(placeholder, value);
    const asks = ['restore', 'dismiss', 'drill'].includes(remedy.args[1] ?? '');
    output += await paste(asks ? `${line} --yes` : line, {}, stage.folder);
  }
  if (shows !== undefined || givesUp !== undefined) assert.equal(traitsOf(reason).advice, 'judgement');
  if (shows !== undefined) return assert.match(output, shows);
  const { currentPrimary = '' } = await stage.untilStatus(
    `the end of ${reason}`,
    ({ findings = [], transition }) =>
      transition === undefined &&
      (one.keepsReport
        ? !advising(reason, { findings })
        : !findings.some((found) => found.reason === reason && found.subject === subject)),
    patience,
  );
  const keys = [...acknowledged];
  await stage.until('another write', () => acknowledged.length > keys.length);
  if (givesUp !== undefined) assert.match(message, givesUp);
  else await assertNoWriteLost(keys, stage.node(currentPrimary).address);
}

describe('advice on real Redis', { concurrency: 3 }, () => {
  for (const one of redisCases)
    test(`the advice of ${one.reason} ${one.shows ? 'shows the cause' : 'ends it'} when ${one.when}`, (t) =>
      follow(t, one));

  test('the wait for a standby counts as downtime', async (t) => {
    const stage = await staged(t, {});
    await stage.b.kill();
    await stage.a.kill();
    await stage.untilCondition('PrimaryAvailable', 'PrimaryUnreachable');
    await stage.a.start(['--min-replicas-to-write', fenceValues.fenced]);
    await stage.untilStatus('the refusal', ({ findings }) =>
      findings?.some(({ cause }) => cause === 'PrimaryUnverified/a'),
    );
    await stage.command('accept-data-of', 'a');
    const { outage, lastTransition } = await stage.untilStatus(
      'the end',
      (status) => status.outage?.endTime !== undefined,
    );
    assert.equal(outage?.cause, 'PrimaryUnreachable');
    assert.deepEqual(lastTransition?.outage, outage);
  });

  test('an output buffer that ends every full resync is raised until the standby is in sync, across controllers', async (t) => {
    const stage = await staged(t, { spec: () => ({ redis: { config: { 'repl-diskless-sync-delay': 0 } } }) });
    const limit = async () => String(await stage.a.call('CONFIG', 'GET', 'client-output-buffer-limit'));
    const stopWriting = await overflowResyncs(stage, t);
    await stage.until('the higher limit', async () => (await limit()).includes(' 268435456 0 0 '), patience);
    await stage.killController();
    await stage.b.untilLinked();
    stopWriting();
    stage.startController();
    await stage.untilStatus(
      'the end of the repair',
      ({ internal }) => internal?.temporarySettings === undefined,
    );
    assert.match(await limit(), / 2097152 0 0 /);
    await stage.untilReady();
  });
});
