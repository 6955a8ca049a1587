/** Nodes and groups that come and go during a password rotation, on real servers. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

test('the previous password returns to a node that restarts without it, and ends on nodes that leave', async (t) => {
  const server = { save: '3600 1', settings: { 'repl-diskless-sync-delay': '0' } };
  const stage = new RedisStage({ nodes: ['a', 'b', 'c'], server, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const failover = { fencing: 'BestEffort' };
  stage.writeGroup({ failover });
  stage.startController();
  await stage.untilReady();
  const previous = stage.a.password;
  assert.equal((await stage.command('rotate-password')).code, 0);
  const current = (await readFile(stage.passwordFile, 'utf8')).trim();
  for (const node of stage.nodes) node.password = current;
  const previousHash = hash('sha256', previous);
  const untilPrevious = (node: RedisServer, isAccepted: boolean) =>
    stage.until(`${node.name} to ${isAccepted ? 'accept' : 'reject'} the previous password`, async () => {
      const texts = [String(await node.call('ACL', 'LIST')), await readFile(node.configFile, 'utf8')];
      return texts.every((text) => text.includes(previousHash) === isAccepted) || undefined;
    });

  // The new controller knows the previous password only from the other nodes.
  await stage.killController();
  await stage.b.kill('SIGTERM');
  const config = await readFile(stage.b.configFile, 'utf8');
  await writeFile(
    stage.b.configFile,
    config.replaceAll(` #${previousHash}`, '').replaceAll(previous, current),
  );
  await stage.b.start();
  stage.startController();
  await untilPrevious(stage.b, true);
  await stage.untilReady();

  stage.writeGroup({ failover, nodes: stage.nodeSpecs.slice(0, 2) });
  await untilPrevious(stage.node('c'), false);
  await untilPrevious(stage.a, true);

  await rm(stage.file);
  for (const node of [stage.a, stage.b]) await untilPrevious(node, false);
  await stage.a.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await stage.a.fill(1);
});

test('a rotation revokes the previous password of a user that may not run ACL GETUSER', async (t) => {
  const stage = new RedisStage({ server: { settings: { 'repl-diskless-sync-delay': '0' } }, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const rules = ['on', '>previous-password', '~*', '+@all', '-acl', '+acl|list', '+acl|setuser', '+acl|save'];
  for (const node of stage.nodes) await node.call('ACL', 'SETUSER', 'understudy', ...rules);
  stage.writeFile('password', 'previous-password\n');
  const auth = { username: 'understudy', passwordFrom: { file: stage.passwordFile }, keepFormerSeconds: 0 };
  stage.writeGroup({ failover: { fencing: 'BestEffort' }, redis: { auth, configRewrite: 'Always' } });
  stage.startController();
  await stage.untilReady();
  stage.writeFile('password', 'current-password\n');
  for (const node of stage.nodes)
    await stage.until(`${node.name} to reject the previous password`, async () => {
      return (
        !String(await node.call('ACL', 'LIST')).includes(hash('sha256', 'previous-password')) || undefined
      );
    });
  await stage.untilReady();
});
