import assert from 'node:assert/strict';
import { once } from 'node:events';
import { renameSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import type { GroupChoice } from '../../../../controller/ports/group-access.ts';
import type { Status } from '../../../../crd/status.ts';
import { advising, followAdviceOf } from '../../../checkers/advice/shell.ts';
import { ControllerProcess, runCommand } from '../../../support/controller/controller-process.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { isReady, RedisStage } from '../../../support/redis/redis-stage.ts';
import { jsonOf } from '../access/synced-group.ts';
import { webhook } from '../daemon/webhook.ts';
import { groupText, Origin } from './origin.ts';

async function staged(t: TestContext) {
  const [origin, stage] = [new Origin(), new RedisStage({ server: { password: '' } })];
  t.after(() => stage.stop().then(() => origin.remove()));
  await stage.startServers({ inSync: true });
  const hook = await webhook(t);
  const notify = [{ webhook: { urlFrom: { file: origin.file('hook', hook.url) } }, afterSeconds: 0 }];
  const push = (subject: string, spec: object = {}) =>
    origin.commit({ 'one.yaml': groupText({ nodes: stage.nodeSpecs, notify, ...spec }) }, subject);
  const run = (...flags: string[]) => {
    const controller = new ControllerProcess(['run', '--git', origin.url, '--probe-ms', '200', ...flags]);
    stage.controllers.push(controller);
    return controller;
  };
  const until = (choice: GroupChoice, what: string, passes: (status: Status) => boolean) =>
    stage.until(what, async () => {
      const record = await usingGroup(choice, (access) => access.record()).catch(() => undefined);
      return record !== undefined && passes(record.status) ? record : undefined;
    });
  push('First');
  return { origin, stage, hook, push, run, until };
}

test('a push moves the primary, a bad one is notified, and a silent server prevents no failover', async (t) => {
  const { origin, stage, hook, push, run, until } = await staged(t);
  const state = ['--state-dir', join(origin.root, 'state')];
  const choice = { file: join(origin.root, 'state/git-groups') };
  push('Bad start', { primary: 'x' });
  const first = run(...state);
  await first.line('the rejection', ({ msg }) => msg === 'git');
  push('Corrected');
  await jsonOf(['sync', ...state]);
  await until(choice, 'a ready group', isReady);
  const commit = push('Move to b', { primary: 'b' });
  assert.partialDeepStrictEqual(await jsonOf(['sync', '--commit', commit, ...state]), {
    outcome: 'done',
    commit,
  });
  assert.equal(await stage.b.info('role'), 'master');
  const named = new RegExp(`${commit.slice(0, 12)}.{2,3}Move to b.{2,3}by Test`);
  await hook.gets(named);
  for (const command of [['status', '--verbose'], ['events']])
    assert.match((await runCommand([...command, ...state])).out, named);
  assert.ok((await runCommand(['status', ...state])).out.includes(`commit ${commit.slice(0, 12)}`));

  push('Typo', { primary: 'x' });
  assert.match(
    String((await jsonOf(['sync', ...state], [1])).message),
    /rejected.*sync --file '.*git-groups'$/s,
  );
  await hook.gets(/Typo.*was rejected/);
  await until(choice, 'a ready group', isReady);
  await first.stop();
  assert.match(String((await jsonOf(['sync', ...state], [3])).message), /its --git options/);

  const unreachable = createServer((socket) => socket.on('error', () => undefined).resume()).listen(
    0,
    '127.0.0.1',
  );
  t.after(() => unreachable.close());
  await once(unreachable, 'listening');
  const second = run(...state, '--git', `git://127.0.0.1:${(unreachable.address() as AddressInfo).port}/r`);
  const [socket] = await once(unreachable, 'connection');
  await until(choice, 'a pass', ({ source }) => source?.url.startsWith('git:') === true);
  await stage.b.kill();
  const { status } = await until(choice, 'a failover', ({ currentPrimary }) => currentPrimary === 'a');
  assert.equal(status.source?.commit, commit);
  assert.ok(status.findings?.some(({ reason }) => reason === 'SourceInvalid'));
  assert.equal(socket.closed, false);
  await Promise.all([second.stop(), once(socket, 'close')]);

  const plain = new ControllerProcess(['run', ...state]);
  stage.controllers.push(plain);
  await until(choice, 'the event', ({ events = [] }) =>
    events.some(({ reason }) => reason === 'SourceDropped'),
  );
  await plain.stop();
  assert.match((await runCommand(['status', ...state])).out, /If it is not set up as a service/);
});

test('with a database the leader fetches, and its successor knows the commit and the switchover', async (t) => {
  const { origin, stage, push, run, until } = await staged(t);
  const postgres = await PostgresServer.start();
  t.after(() => postgres.stop());
  const choice = { file: '', databaseFrom: origin.file('database', postgres.url) };
  const database = ['--database-from', choice.databaseFrom];
  const start = (name: string) =>
    run(...database, '--git-interval', '1', '--identity', name, '--state-dir', join(origin.root, name));
  const leader = start('first');
  await until(choice, 'a ready group', isReady);
  const follower = start('second');
  await jsonOf(['switchover', 'b', ...database]);
  const commit = push('Tune', { failover: { maxLagBytes: 5_000_000 } });
  await until(choice, 'the commit', ({ source }) => source?.commit === commit);
  assert.match(
    String((await jsonOf(['apply', '-f', origin.url, ...database], [3])).message),
    /Commit the change/,
  );
  assert.doesNotMatch(follower.log, /Tune/);
  await leader.stop();
  origin.commit({}, 'Rewritten', '--amend');
  await until(choice, 'the finding', ({ findings = [] }) =>
    findings.some(({ reason }) => reason === 'SourceRewritten'),
  );
  await jsonOf(['sync', '--force', ...database]);
  const { status } = await until(choice, 'the commit', ({ source }) => source?.subject === 'Rewritten');
  assert.deepEqual([status.source?.overrides, await stage.b.info('role')], [{ primary: 'b' }, 'master']);
});

test('a new store is refused where commands would still use the old file', async (t) => {
  const origin = new Origin();
  t.after(() => origin.remove());
  origin.file('failovergroup.yaml', groupText());
  const options = {
    spawn: { cwd: origin.root },
    env: { XDG_STATE_HOME: origin.root },
    interruptAt: /started/,
  };
  assert.match((await runCommand(['run', '--git', origin.url], options)).err, /add: --file \./);
});

test('the advice of the findings about Git ends them', async (t) => {
  const { origin, push, run, until } = await staged(t);
  const state = ['--state-dir', join(origin.root, 'state')];
  const choice = { file: join(origin.root, 'state/git-groups') };
  const reported = async (reason: string, isThere = true) =>
    (await until(choice, reason, (status) => (advising(reason, status) !== undefined) === isThere)).status;
  run(...state, '--git-interval', '3600');
  await until(choice, 'a ready group', isReady);

  push('Typo', { primary: 'x' });
  await runCommand(['sync', ...state]);
  const rejected = await reported('SourceInvalid');
  push('Corrected');
  await followAdviceOf('SourceInvalid', rejected);
  await reported('SourceInvalid', false);

  await jsonOf(['switchover', 'b', ...state]);
  await followAdviceOf('DiffersFromGit', await reported('DiffersFromGit'));
  await reported('DiffersFromGit', false);

  origin.git('commit', '--amend', '-m', 'Reworded');
  await runCommand(['sync', ...state]);
  await followAdviceOf('SourceRewritten', await reported('SourceRewritten'));
  await reported('SourceRewritten', false);

  renameSync(origin.url, `${origin.url}.away`);
  for (let attempt = 0; attempt < 3; attempt += 1) await runCommand(['sync', ...state]);
  const stale = await reported('SourceStale');
  renameSync(`${origin.url}.away`, origin.url);
  await followAdviceOf('SourceStale', stale);
  await reported('SourceStale', false);
});
