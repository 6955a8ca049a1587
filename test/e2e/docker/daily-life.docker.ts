/** The blocks of docs/docker.md for a Compose project that already has data. */
import assert from 'node:assert/strict';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { Origin } from '../../controller/commands/git/origin.ts';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import { until } from '../../support/redis/until.ts';
import { keyIn, Sshd } from '../../support/ssh/sshd.ts';
import { assertKeysKept, assertOrdinaryReplication, begin, cliOn, fill, scriptsOf } from './guide.ts';
import { buildStandIn, cloneRelease } from './release.ts';
import {
  clone,
  composeFolder,
  containerOf,
  nodes,
  otherThan,
  proxy,
  publishedPassword,
  settled,
  sh,
  writableAmong,
} from './trial.ts';

const understudy = (args: string): Promise<string> =>
  sh(`docker compose exec controller understudy ${args} 2>&1`);
const run = (script: string, variables: object = {}): Promise<string> =>
  sh(script, composeFolder, { HOME: clone, ...variables });
const idsOf = (services: readonly string[]): Promise<string> =>
  sh(`docker inspect -f '{{.Id}}' ${services.map(containerOf).join(' ')}`);

test('the trial follows signed commits over SSH, and no unsigned one', async (t) => {
  begin(t);
  await sh('docker compose up -d');
  await settled();
  await fill(containerOf('redis-a'));

  const origin = new Origin();
  t.after(() => origin.remove());
  const keys = join(clone, 'deploy-keys');
  mkdirSync(keys, { mode: 0o700 });
  const sshd = await Sshd.start(join(clone, 'sshd'), keyIn(join(keys, 'key')));
  t.after(() => sshd.stop());
  const gateway = await sh(
    "docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' understudy_default",
  );
  const { port, user } = sshd.target;
  await sshd.restart(`ListenAddress ${gateway}:${port}`);
  writeFileSync(join(keys, 'known_hosts'), sshd.knownHost.replace('127.0.0.1', gateway));
  const sshSigner = origin.sshKey('signer');
  origin.run('gpg', '--batch', '--passphrase=', '--quick-generate-key', 'ops', 'ed25519');
  const signers = [readFileSync(`${sshSigner}.pub`, 'utf8'), origin.run('gpg', '--armor', '--export', 'ops')];
  writeFileSync(join(keys, 'signers'), signers.join('\n'));
  const group = readFileSync(join(composeFolder, 'groups/trial.yaml'), 'utf8');
  const commit = (primary: string, ...flags: string[]) =>
    origin.commit(
      { 'trial.yaml': group.replace('primary: redis-a', `primary: ${primary}`) },
      'Move',
      ...flags,
    );

  commit('redis-b', '--gpg-sign=ops');
  const url = `ssh://${user}@${gateway}:${port}${origin.url.replace(' ', '%20')}`;
  await run(scriptsOf('Try it').at(-1)?.replace('git@git.example.org:ops/redis.git', url) ?? '');
  await writableAmong(['redis-b']);
  await settled();

  commit('redis-a');
  await assert.rejects(understudy('sync'), { stdout: /no signature/ });
  assert.equal(await settled(), 'redis-b');

  // A uid without a line in /etc/passwd and nothing to write to but the volume, as a cluster may run the image.
  const controller = { user: '1000640000:0', read_only: true };
  writeFileSync(join(composeFolder, 'compose.override.yaml'), JSON.stringify({ services: { controller } }));
  origin.git('config', 'gpg.format', 'ssh');
  commit('redis-a', `--gpg-sign=${sshSigner}`);
  await sh('docker compose stop controller');
  await sh(`chown -R ${controller.user} /var/lib/docker/volumes/understudy_controller/_data`);
  await sh('docker compose up -d');
  await writableAmong(['redis-a']);
  await assertKeysKept(containerOf('redis-a'));
});

test('a released trial goes through an upgrade and the daily life of the guide, and keeps its keys', async (t) => {
  const startWriter = begin(t);
  const [newPassword = '', finish = '', addServer = '', backUp = '', upgrade = '', replace = '', ...rest] =
    scriptsOf('Daily life');
  const [third = '', report = '', leave = ''] = rest;
  await cloneRelease(t);
  await sh('docker compose up -d');
  await settled();
  await fill(containerOf('redis-a'));
  const first = startWriter(proxy);
  await first.progress();

  await t.test('the released controller still starts and switches over after a pull', async () => {
    const switchOver = async (node: string): Promise<void> => {
      await sh(`docker compose exec -u root controller understudy switchover ${node}`);
      assert.equal(await settled(), node);
    };
    // This edits the group's file, so the pull meets a local change.
    await switchOver('redis-b');
    await run(upgrade.slice(0, upgrade.indexOf('docker ')));
    await sh('git diff --quiet next compose.yaml; docker compose restart controller');
    assert.equal(await settled(), 'redis-b');
    await switchOver('redis-a');
    assert.ok(!(await understudy('--version')).startsWith(ownVersion()));
  });

  await t.test('the controller is upgraded alone, and then each Redis', async () => {
    const before = await idsOf(nodes);
    await run(upgrade.replace('docker compose build', buildStandIn));
    const primary = await settled();
    assert.ok((await understudy('--version')).startsWith(ownVersion()));
    assert.equal(await idsOf(nodes), before);
    for (const NAME of [otherThan(primary), primary]) await run(replace, { NAME });
    await settled();
    for (const id of before.split('\n')) assert.ok(!(await idsOf(nodes)).includes(id));
    await first.progress();
    await assertNoWriteLost(first.acknowledged, proxy);
    t.diagnostic(`The upgrade kept all ${first.acknowledged.length} acknowledged writes.`);
  });

  await run(newPassword);
  const password = /REDIS_PASSWORD=(\w+)/.exec(readFileSync(join(composeFolder, '.env'), 'utf8'))?.[1] ?? '';
  const target = { ...proxy, password };
  let writer = startWriter(target);

  await t.test('both passwords work until the change is finished', async () => {
    await writer.progress();
    await first.progress();
    await first.stop();
    await settled();
    await assertNoWriteLost(first.acknowledged, target);
    // The command refuses while a connection is as old as the change.
    await writer.stop();
    await run(finish);
    writer = startWriter(target);
    await sh('docker compose down; docker compose up -d');
    await settled();
    for (const node of nodes)
      assert.doesNotMatch(await cliOn(containerOf(node), 'ping', publishedPassword), /PONG/);
    await writer.progress();
  });

  await t.test('a restore says how long writes stop, and that is brief with the added server', async () => {
    await writer.stop();
    await understudy('backup');
    await settled();
    assert.match(await understudy('restore latest --yes'), /stop for as long as a whole backup takes/);
    await run(addServer);
    await settled();
    await run(backUp);
    assert.equal(globSync(join(clone, 'redis-backups/trial/*.rdb.gz')).length, 3);
    assert.match(await understudy('backups'), /loaded again/);
    await settled();
    assert.match(await understudy('restore latest --yes'), /stop briefly/);
    await settled();
  });

  await t.test('a third node becomes a primary behind the proxy', async () => {
    writer = startWriter(target);
    await run(third);
    await until(
      'a linked third node',
      async () => (await fetch('http://127.0.0.1:8080/trial/redis-c/linked')).ok,
    );
    await sh('docker compose exec -u root controller understudy switchover redis-c');
    await writer.progress();
    await writer.stop();
    await assertNoWriteLost(writer.acknowledged, target);
  });

  await t.test('the report has no password', async () => {
    // doctor exits with 3: it has seen the logins with the previous password.
    await run(`set +e\n${report}`);
    const text = readFileSync(join(composeFolder, 'report.json'), 'utf8');
    assert.match(text, /redis-c/);
    assert.ok(!text.includes(password));
  });

  await t.test('leaving ends with ordinary replication', async () => {
    await run(leave.replace('teardown', 'teardown --yes'));
    await assertOrdinaryReplication(containerOf('redis-c'), nodes.map(containerOf), password);
  });
});
