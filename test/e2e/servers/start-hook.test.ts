/** The node script's hooks around real servers, called as systemd calls them. No controller runs. */

import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { appendFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { CommandTrial } from '../../../controller/adapters/redis/probe/command-trial.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { group, verdict } from '../../deploy/node-script/node-stage.ts';
import { RedisServer, type RedisServerOptions } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { HookedNode, userOf } from './hooked-node.ts';

const rdb = { save: '3600 1' };
const aof = { appendonly: true };

const markOf = (node: string): string => `understudy-group-${'1'.repeat(16)}-${node.repeat(8)}:`;
const marks = ['#', ...['a', 'b'].map((node) => `# mark ${userOf(node)} ${markOf(node)}`)].join('\n');

/** A guarded primary a and its replica b. Their config files know nothing of that. */
async function pair(
  t: TestContext,
  options: RedisServerOptions,
  fence: string = fenceValues.fenced,
): Promise<[HookedNode, HookedNode]> {
  const common = { password: 'secret', ...options, settings: { 'repl-diskless-sync-delay': '0' } };
  const { password } = common;
  const login = password && `user default on #${hash('sha256', password)} ~* &* +@all\n`;
  const a = await RedisServer.start(common);
  t.after(() => a.stop());
  const b = await RedisServer.start({ ...common, replicaOf: a.endpoint });
  t.after(() => b.stop());
  await b.untilLinked();
  await a.fill(10);
  await until('the first AOF of the replica', async () => {
    return !/aof_rewrite_(in_progress|scheduled):1/.test(String(await b.call('INFO', 'persistence')));
  });
  const hooked = async (redis: RedisServer, name: string, args: readonly string[]): Promise<HookedNode> => {
    const node = await HookedNode.around(t, redis);
    await redis.call('CONFIG', 'SET', 'masteruser', userOf(name));
    await redis.call('CONFIG', 'SET', 'masterauth', markOf(name) + (password || 'understudy-no-password'));
    const record = ['save-start', group, '1', userOf(name), ...args];
    assert.equal(
      verdict(await node.host.run(record, { stdin: `${marks}\n${login}\n\n${password}\n` })),
      'done',
    );
    return node;
  };
  await a.call('CONFIG', 'SET', 'min-replicas-to-write', fence);
  return [
    await hooked(a, 'a', ['-', fence, `${a.port}`, `b=${b.host}:${b.port}`]),
    await hooked(b, 'b', [`${a.host}:${a.port}`, '0', `${b.port}`, `a=${a.host}:${a.port}`]),
  ];
}

async function assertWorks(a: HookedNode, b: HookedNode): Promise<void> {
  assert.equal(await a.admits('b'), true);
  await until('a write to be accepted', () => a.redis.call('SET', 'later', 1).catch(() => undefined));
  await until('the replica to have it', async () => (await b.redis.keys().catch(() => 0)) === 11);
}

test('after a clean restart, the host of the primary admits the replica again', async (t) => {
  const [a, b] = await pair(t, { ...rdb, password: '' });
  await a.stop();
  await a.start();
  await assert.rejects(a.redis.call('SET', 'early', 1), /NOREPLICAS/);
  await assertWorks(a, b);
});

test('both nodes come back from their AOF, though its command line makes the primary a replica', async (t) => {
  const [a, b] = await pair(t, aof);
  for (const node of [a, b]) await node.stop();
  await a.start(['--replicaof', b.redis.host, String(b.redis.port)]);
  await b.start();
  await b.host.put('state/hold', '');
  const showing = b.runFor(1);
  await until('the replica to show its history', async () =>
    String(await b.redis.call('CLIENT', 'LIST')).includes('name=understudy-history:'),
  );
  await assertWorks(a, b);
  await rm(join(b.host.folder, 'state/hold'));
  await showing;
  assert.deepEqual(await b.redis.call('CONFIG', 'GET', 'masterauth'), ['masterauth', `${markOf('b')}secret`]);
  assert.equal((await a.probe()).journal?.at(-1)?.event, 'promotion');
});

type Doubt = readonly [string, RedisServerOptions, (a: HookedNode, b: HookedNode) => Promise<unknown>];
const doubts: readonly Doubt[] = [
  ['it was killed', aof, (a) => a.stop('killed')],
  ['it has no persistence, only an old snapshot', {}, (a) => a.redis.call('SAVE').then(() => a.stop())],
  ['its AOF has changed', aof, (a) => a.stop().then(async () => truncate(await a.redis.appendOnlyFile()))],
  [
    'its AOF was replaced while it ran',
    aof,
    async (a) => {
      const file = await a.redis.appendOnlyFile();
      await rm(file);
      await writeFile(file, '');
      await a.stop();
    },
  ],
  [
    'it now loads an AOF instead of its snapshot',
    rdb,
    (a) => a.stop().then(() => writeFile(a.redis.configFile, 'appendonly yes\n', { flag: 'a' })),
  ],
  [
    'it has crashed since its clean restart',
    rdb,
    async (a) => {
      await a.stop();
      await a.start();
      await a.redis.kill();
    },
  ],
  [
    'the replica was promoted meanwhile, and has its own writes',
    rdb,
    async (a, { redis }) => {
      await a.stop();
      await redis.call('REPLICAOF', 'NO', 'ONE');
      await redis.call('SET', 'own', 1);
      await redis.call('REPLICAOF', a.redis.host, a.redis.port);
    },
  ],
];
for (const [why, options, stop] of doubts)
  test(`a restarted primary admits no replica if ${why}`, async (t) => {
    const [a, b] = await pair(t, options);
    await stop(a, b);
    await a.start();
    assert.equal(await a.admits('b'), false);
  });

test('the host admits nobody while a controller is connected', async (t) => {
  const [a] = await pair(t, rdb);
  const controller = await a.redis.admin();
  await controller.client('SETNAME', `understudy:${group}`);
  const probing = setInterval(() => void controller.ping(), 100);
  assert.equal(await a.admits('b').finally(() => clearInterval(probing)), false);
  await controller.client('SETNAME', 'other');
  assert.equal(await a.admits('b'), true);
});

test('a clean stop records what was changed by hand: the role, or a guard that is off', async (t) => {
  const [a, b] = await pair(t, rdb);
  const record = (node: HookedNode) => node.host.get(`root/var/lib/understudy/${group}/start/record`);
  await b.redis.call('REPLICAOF', 'NO', 'ONE');
  await a.redis.call('CONFIG', 'SET', 'masteruser', '');
  for (const node of [a, b]) await node.stop();
  assert.match((await record(a)) ?? '', /^- - 1 /);
  assert.match((await record(b)) ?? '', /^understudy-replica-b - 0 /);
  assert.deepEqual(
    (await b.probe()).journal?.map(({ event }) => event),
    ['promotion', 'stop'],
  );
});

async function crash(node: HookedNode): Promise<void> {
  await node.redis.kill();
  await node.start();
}
const lastStart = async (node: HookedNode) =>
  (await node.probe()).journal?.findLast((entry) => entry.event === 'start') ?? assert.fail('no start');
const cli = ({ redis }: HookedNode): string => `REDISCLI_AUTH=secret redis-cli -p ${redis.port}`;

test('a primary opens at once after a clean restart, and its journal shows what it has loaded', async (t) => {
  const [a] = await pair(t, rdb);
  const replicationId = await a.redis.info('master_replid');
  await a.stop();
  await a.start();
  assert.equal(await a.fenceAfter(0), fenceValues.fenced);
  const [stop, start] = (await a.probe()).journal ?? [];
  assert.ok(stop?.event === 'stop' && start?.event === 'start');
  assert.deepEqual([stop.replicationId, stop.role, stop.isClean], [replicationId, 'primary', true]);
  assert.deepEqual(
    [start.runId, start.isClean, start.header?.replicationId],
    [await a.redis.info('run_id'), true, replicationId],
  );
  assert.ok(stop.offset > 0 && Number(start.header?.offset) >= stop.offset);
  await crash(a);
  assert.equal(await a.fenceAfter(1), fenceValues.closedAtStart);
  const { isClean, header } = await lastStart(a);
  assert.deepEqual([isClean, header], [false, start.header]);
});

test('a crashed primary opens after 2 s with its peer down, and names no RDB that it has not loaded', async (t) => {
  const [a, b] = await pair(t, aof);
  await a.redis.call('SAVE');
  await b.redis.kill();
  await a.host.put(
    `root/var/lib/understudy/${group}/start/journal`,
    `stop ${'a'.repeat(40)} 1 primary clean\n`.repeat(8),
  );
  await crash(a);
  assert.equal(await a.fenceAfter(2), fenceValues.fenced);
  const { isClean, header } = await lastStart(a);
  assert.deepEqual([isClean, header, (await a.probe()).journal?.length], [false, undefined, 8]);
});

const { off, closedAtStart } = fenceValues;

/** Ends Redis as a power cut does: no hook runs. */
async function cutPower(node: HookedNode, lostFiles?: string): Promise<void> {
  await node.redis.kill();
  if (lostFiles !== undefined) await rm(join(node.redis.directory, lostFiles), { recursive: true });
  await node.start();
}

/** The fence after the uptime has jumped by ten minutes. */
async function fenceMuchLater(node: HookedNode): Promise<unknown> {
  await node.host.put('state/at-1003', 'echo 1600.00 >../root/proc/uptime');
  return node.fenceAfter(602);
}

test('an unfenced primary without its files stays closed, also after a clean restart, until its peer is empty', async (t) => {
  const [a, b] = await pair(t, aof, off);
  await b.redis.kill();
  await cutPower(a, 'appendonlydir');
  assert.equal(await fenceMuchLater(a), closedAtStart);
  await a.stop();
  await a.start();
  assert.equal(await a.fenceAfter(2), closedAtStart);
  await cutPower(b, 'appendonlydir');
  assert.equal(await a.fenceAfter(2), off);
});

test('an unfenced primary stays closed beside a replica that is ahead of its snapshot', async (t) => {
  const [a] = await pair(t, rdb, off);
  await a.redis.call('SAVE');
  await a.redis.call('SET', 'order', 'paid');
  await a.redis.call('WAIT', 1, 0);
  await crash(a);
  assert.equal(await fenceMuchLater(a), closedAtStart);
});

test('after a power cut, an unfenced primary waits a limited time, and notes the size of its AOF', async (t) => {
  const [a, b] = await pair(t, aof, off);
  await b.redis.kill();
  await cutPower(a);
  assert.equal(await a.fenceAfter(2), closedAtStart);
  assert.equal((await lastStart(a)).aofBytes, Number(await a.redis.info('aof_current_size')));
  assert.equal(await fenceMuchLater(a), off);
  // A crash of the process alone loses nothing.
  await a.stop('killed');
  await a.start();
  assert.equal(await a.fenceAfter(2), off);
});

test('a cache opens empty, although its replica has keys', async (t) => {
  const [a] = await pair(t, {}, off);
  await crash(a);
  assert.equal(await a.fenceAfter(2), off);
});

test('a primary is left to a controller, and opens if that dies first', async (t) => {
  const [a] = await pair(t, rdb);
  await crash(a);
  const controller = await a.redis.admin();
  await controller.client('SETNAME', `understudy:${group}`);
  const probing = setInterval(() => void controller.ping().catch(() => undefined), 100);
  t.after(() => clearInterval(probing));
  assert.equal(await a.fenceAfter(3), fenceValues.closedAtStart);
  await a.host.put('state/at-1005', `${cli(a)} client kill type normal`);
  assert.equal(await a.fenceAfter(5), fenceValues.fenced);
});

test('a primary stays closed once it has seen its successor, and a clean stop keeps its recorded fence', async (t) => {
  const [a, b] = await pair(t, rdb);
  await b.redis.call('REPLICAOF', 'NO', 'ONE');
  await crash(a);
  await a.host.put('state/at-1002', `${cli(b)} shutdown nosave`);
  assert.equal(await a.fenceAfter(3), fenceValues.closedAtStart);
  await a.stop();
  assert.match((await a.probe()).startRecord ?? '', / - 1 /);
});

test('a primary opens beside a former primary that is fenced', async (t) => {
  const [, b] = await pair(t, rdb);
  await b.redis.call('REPLICAOF', 'NO', 'ONE');
  await b.stop();
  await b.start();
  assert.equal(await b.fenceAfter(2), fenceValues.off);
});

test('an assigned standby stays closed through clean restarts, until take-over', async (t) => {
  const [a] = await pair(t, rdb);
  assert.equal(verdict(await a.host.run(['assign-standby', group, '2', 'redis.service'])), 'done');
  for (const stopped of ['open', 'closed']) {
    await a.stop();
    await a.start();
    assert.equal(await a.fenceAfter(3), fenceValues.closedAtStart, stopped);
  }
  const { stdout } = await a.host.run(['take-over', group], { stdin: 'yes\n' });
  assert.match(stdout, /closed or replaced.*at least \d+ s, since its files.*done: /s);
  assert.equal(await a.redis.call('SET', 'later', 1), 'OK');
  assert.deepEqual((await a.probe()).assignment, { role: 'primary', epoch: 2 });
});

test('take-over on a replica notes where it has branched off', async (t) => {
  const [a, b] = await pair(t, aof);
  const previousReplicationId = await a.redis.info('master_replid');
  await a.redis.kill();
  const offset = Number(await b.redis.info('master_repl_offset'));
  assert.equal((await b.host.run(['take-over', group], { stdin: 'yes\n' })).code, 0);
  const replicationId = await b.redis.info('master_replid');
  assert.deepEqual((await b.probe()).journal, [
    { event: 'promotion', replicationId, offset, previousReplicationId },
  ]);
});

const fillMegabytes = "for i = 1, 600 do redis.call('set', 'big:' .. i, string.rep('x', 10000)) end";

test('take-over on a replica with a lower maxmemory evicts no key, nor does its next start', async (t) => {
  const [a, b] = await pair(t, rdb);
  await appendFile(b.redis.configFile, '\nmaxmemory 3mb\nmaxmemory-policy allkeys-lru\n');
  await b.redis.call('CONFIG', 'SET', 'maxmemory', '3mb');
  await b.redis.call('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru');
  await a.redis.call('EVAL', fillMegabytes, 0);
  await until('the keys on the replica', async () => (await b.redis.keys()) === 610);
  await a.redis.kill();
  assert.match((await b.host.run(['take-over', group], { stdin: 'yes\n' })).stdout, /Raised maxmemory/);
  await b.stop();
  await b.start();
  assert.equal(await b.redis.call('DBSIZE'), 610);
});

test('a start keeps a raised maxmemory only while the data needs it and the file has not been edited', async (t) => {
  const [a] = await pair(t, rdb);
  const save = ['save-start', group, '1', userOf('a'), '-', '1', `${a.redis.port}`, '-'];
  const record = async (limit: number, used: number) => {
    const stdin = `# ${a.redis.configFile}\n${marks}\n# memory ${limit} ${used}\n\n\nsecret\n`;
    assert.equal(verdict(await a.host.run(save, { stdin })), 'done');
  };
  const edit = (limit: string) => appendFile(a.redis.configFile, `\nmaxmemory ${limit}\n`);
  const limitAfterRestart = async () => {
    await a.stop();
    await a.start();
    return Number(await a.redis.info('maxmemory'));
  };
  await edit('4g');
  await record(9e9, 3e9);
  assert.equal(await limitAfterRestart(), 4e9, 'the data fits');
  await record(9e9, 5e9);
  assert.equal(await limitAfterRestart(), 9e9, 'the data needs the raised limit');
  await edit('1G');
  await record(9e9, 5e9);
  assert.equal(await limitAfterRestart(), 1e9, 'an operator has lowered the limit');
  await record(1e9, 1e9);
  await record(2e9, 1.5e9);
  assert.equal(await limitAfterRestart(), 2e9, 'it was raised again');
});

test('the start of a replica that has already linked proves nothing about its files', async (t) => {
  const [a, b] = await pair(t, rdb);
  assert.equal(await a.admits('b'), true);
  await b.stop();
  await b.start();
  await b.redis.untilLinked();
  await a.redis.kill();
  await b.runFor(0);
  const { isClean, header } = await lastStart(b);
  assert.deepEqual([isClean, header], [false, undefined]);
});

test("a restart is clean although a controller has tested its rights before the node's first probe", async (t) => {
  const [a] = await pair(t, rdb);
  await a.stop();
  await a.start();
  for (const [command, ...args] of CommandTrial.questions)
    await assert.rejects(a.redis.call(command, ...args), /ERR/);
  // Redis rejects this one before it runs it, as it does while it loads.
  await assert.rejects(a.redis.call('REPLICAOF'), /wrong number/);
  await a.runFor(0);
  const { isClean, header } = await lastStart(a);
  assert.deepEqual([isClean, header !== undefined], [true, true]);
});

type RoleChange = readonly [string, (redis: RedisServer, peer: RedisServer) => Promise<unknown>];
const roleChanges: readonly RoleChange[] = [
  [
    'REPLICAOF among failed ones',
    async (redis, peer) => {
      await assert.rejects(redis.call('REPLICAOF', peer.host, 'no-port'));
      await redis.call('REPLICAOF', peer.host, peer.port);
    },
  ],
  ['SLAVEOF', (redis, peer) => redis.call('SLAVEOF', peer.host, peer.port)],
  [
    'a REPLICAOF that Redis counts as failed, because it unblocks a client',
    async (redis, peer) => {
      const blocked = redis.admin().then((client) => client.xread('BLOCK', 0, 'STREAMS', 'none', '$'));
      const unblocked = assert.rejects(blocked, /UNBLOCKED/);
      await until('a blocked client', async () => (await redis.info('blocked_clients')) === '1');
      await redis.call('REPLICAOF', peer.host, peer.port);
      await unblocked;
    },
  ],
];
for (const [what, change] of roleChanges)
  test(`a start is not clean after ${what}`, async (t) => {
    const [a, b] = await pair(t, rdb);
    await a.stop();
    await b.redis.kill();
    await a.start();
    await change(a.redis, b.redis);
    await a.runFor(0);
    const { isClean, header } = await lastStart(a);
    assert.deepEqual([isClean, header], [false, undefined]);
  });

test('the start of a replica is not clean after a promotion that the statistics do not show', async (t) => {
  const [a, b] = await pair(t, rdb);
  await b.stop();
  await a.redis.kill();
  await b.start();
  await b.redis.call('REPLICAOF', 'NO', 'ONE');
  await b.redis.call('CONFIG', 'RESETSTAT');
  await b.runFor(0);
  const { isClean, header } = await lastStart(b);
  assert.deepEqual([isClean, header], [false, undefined]);
});
