import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { FaultProxy } from '../../support/network/fault-proxy.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { RealGroup } from './real-group.ts';

putRedisOnPath();

const withoutAppend = 'rename-command APPEND ""';
const unrepaired = { repair: { incompleteData: false } };
const spec = { failover: { stoppedGraceSeconds: 1 } };

test('a standby that rejected a write is refused, also after its restart, until the printed command resyncs it', async (t) => {
  const group = await RealGroup.start(t, { config: { b: [withoutAppend, 'save 3600 1'] }, spec: unrepaired });
  const { a, b } = group;
  await a.fill(10);
  await a.call('APPEND', 'key:0', '+');
  await group.untilCondition('FailoverReady', 'CandidateDataIncomplete');

  await group.killController();
  await b.kill('SIGTERM');
  await writeFile(b.configFile, (await readFile(b.configFile, 'utf8')).replace(withoutAppend, ''));
  await b.start();
  const runId = await b.info('run_id');
  group.startController();
  await group.until(
    'a probe of the new process',
    ({ nodes }) => nodes?.[1]?.integrity?.link?.runId === runId,
  );
  assert.equal(await b.call('GET', 'key:0'), 'value');

  const { message } = await group.untilCondition('FailoverReady', 'CandidateDataIncomplete');
  execSync(message.slice(message.indexOf('sh -c')));
  await group.untilReady();
  const { code, err } = await group.command('switchover', 'b');
  assert.equal(code, 0, err);
  assert.equal(await b.call('GET', 'key:0'), 'value+');
});

test('a standby that rejects a write and restarts while no controller runs is resynced, and no write is refused', async (t) => {
  const config = { b: [withoutAppend, 'save 3600 1'] };
  const group = await RealGroup.start(t, { config, spec: { failover: { fencing: 'BestEffort' } } });
  const { a, b } = group;
  await a.fill(10);
  await group.until('the write fence', async () => (await a.info('min_slaves_good_slaves')) === '1');
  await group.killController();
  await a.call('APPEND', 'key:0', '+');
  await a.fill(1, { prefix: 'later' });
  await b.restart();
  await b.untilLinked();
  assert.equal(await b.call('GET', 'key:0'), 'value');

  group.startController();
  await a.withClient((client) =>
    group.until('the resync', async () => {
      for (let write = 0; write < 50; write += 1) await client.incr('counter');
      return (await b.call('GET', 'key:0').catch(() => undefined)) === 'value+';
    }),
  );
  await group.untilReady();
  assert.equal(await a.info('errorstat_NOREPLICAS'), undefined);
  assert.partialDeepStrictEqual((await group.status()).repairs, [{ kind: 'incompleteData', attempts: 1 }]);
});

test('of three nodes, only the standby that lacks a key is resynced, and an ordinary restart costs no resync', async (t) => {
  const group = await RealGroup.start(t, { config: { all: ['save 3600 1'], c: [] } });
  const { a, b, c } = group;
  await a.fill(10, { replicas: 2 });
  const resyncs = Number(await a.info('sync_full'));
  await c.restart();
  await c.untilLinked();
  await b.withClient((client) =>
    client
      .pipeline()
      .config('SET', 'replica-read-only', 'no')
      .del('key:0')
      .config('SET', 'replica-read-only', 'yes')
      .exec(),
  );
  await group.until('the resync', async () => (await b.keys().catch(() => 0)) === 10);
  await group.until(
    'both standbys in sync',
    ({ nodes = [] }) => nodes.filter(({ inSync }) => inSync).length === 2,
  );
  assert.equal(Number(await a.info('sync_full')), resyncs + 1);
  assert.equal((await group.status()).history, undefined);
});

test('after a crash, a standby that rejected a write takes over only once its data is accepted', async (t) => {
  const group = await RealGroup.start(t, { config: { b: [withoutAppend] }, spec });
  await group.a.call('APPEND', 'log', '+');
  await group.a.fill(10);
  await group.a.kill();
  const { message } = await group.untilCondition('Ready', 'NoEligibleCandidate');
  assert.match(message, /b rejected writes.*accept-data-of b/);
  const { code, err } = await group.command('accept-data-of', 'b');
  assert.equal(code, 0, err);
  await group.untilPrimary(group.b);
});

test('expiring keys raise no alarm, but a missing key does', async (t) => {
  const group = await RealGroup.start(t, { spec: unrepaired });
  await group.a.call('EVAL', "for i = 1, 2000 do redis.call('SET', i, 1, 'PX', i) end", 0);
  await group.until('the keys to expire', async () => (await group.a.keys()) === 0);
  assert.equal((await group.status()).nodes?.[1]?.integrity, undefined);
  await group.a.call('EVAL', "redis.set_repl(redis.REPL_NONE) redis.call('SET', 'local', 1)", 0);
  const { message } = await group.untilCondition('FailoverReady', 'CandidateDataIncomplete');
  assert.match(message, /b has fewer keys/);
});

test('a standby that evicted keys is refused, also after its restart, until the printed command resyncs it', async (t) => {
  const group = await RealGroup.start(t, {
    config: { all: ['maxmemory-policy volatile-lru', 'replica-ignore-maxmemory no'], b: ['save 3600 1'] },
  });
  const { a, b } = group;
  await a.call('SET', 'session', 'value', 'EX', 86_400);
  await a.fill(1);
  await b.withClient((client) =>
    client.pipeline().config('SET', 'maxmemory', 1).ping().config('SET', 'maxmemory', 0).exec(),
  );
  assert.equal(await b.call('GET', 'session'), null);
  await group.untilCondition('FailoverReady', 'CandidateDataIncomplete');

  await group.killController();
  await b.restart();
  const runId = await b.info('run_id');
  group.startController();
  await group.until(
    'a probe of the new process',
    ({ nodes }) => nodes?.[1]?.integrity?.link?.runId === runId,
  );
  const refused = await group.command('switchover', 'b');
  assert.match(refused.out + refused.err, /b evicted keys/);

  const { message } = await group.untilCondition('FailoverReady', 'CandidateDataIncomplete');
  execSync(message.slice(message.indexOf('sh -c')));
  await group.untilReady();
  assert.equal(await b.call('GET', 'session'), 'value');
});

test('a standby that could not read a snapshot takes over only if it kept its data', async (t) => {
  const group = await RealGroup.withoutController(t, { spec });
  const { a, b } = group;
  // Makes snapshots claim an RDB version that no server can read.
  let isRaised = false;
  const raised = (data: Buffer) =>
    Buffer.from(data.toString('latin1').replace(/(?<=REDIS0|VALKEY)0/, '9'), 'latin1');
  const relay = await FaultProxy.start(a.port, {
    onConnection: (connection) => {
      connection.onReply = (data) => (isRaised ? raised(data) : data);
    },
  });
  t.after(() => relay.stop());
  await writeFile(
    group.file,
    (await readFile(group.file, 'utf8')).replace(`port: ${a.port}`, `port: ${relay.port}`),
  );
  await b.call('REPLICAOF', '127.0.0.1', relay.port);
  group.startController();
  await group.untilReady();
  await group.untilGuard(true);
  await a.fill(100);

  isRaised = true;
  await a.withClient((client) => {
    const overflow = client
      .pipeline()
      .config('SET', 'repl-backlog-size', 16384)
      .call('CLIENT', 'KILL', 'TYPE', 'replica');
    const script = "for i = 1, 100 do redis.call('SET', 'key:0', string.rep('x', 1000)) end";
    return overflow.eval(script, 0).exec();
  });
  await group.until('the resync to fail', () => b.log.includes('RDB format version'));
  await a.kill();
  relay.stopListening();

  // Valkey checks the version before it flushes.
  if ((await b.keys()) === 100) return group.untilPrimary(b);
  await group.until('the refusal', ({ conditions }) =>
    conditions?.some(({ reason, message }) => reason === 'NoEligibleCandidate' && /b is empty/.test(message)),
  );
  assert.equal(await b.info('role'), 'slave');
});
