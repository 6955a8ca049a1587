import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { SshFence } from '../../../../../controller/adapters/hosts/ssh/ssh-fence.ts';
import { sshLogins } from '../../../../../controller/adapters/hosts/ssh/transport/connect-ssh.ts';
import {
  LoginBackoff,
  type Urgency,
} from '../../../../../controller/adapters/hosts/ssh/transport/login-backoff.ts';
import { openSession } from '../../../../../controller/adapters/hosts/ssh/transport/open-session.ts';
import type { SshLogin } from '../../../../../controller/adapters/hosts/ssh/transport/ssh-login.ts';
import { FileSecrets } from '../../../../../controller/adapters/secrets/file-secrets.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { groupOf } from '../../../../reconcilers/group-of.ts';
import { newKey, say } from './ssh-server.ts';
import { startServer } from './ssh-stage.ts';

async function tried(login: SshLogin): Promise<string> {
  const opened = await openSession(login, 30_000);
  if ('state' in opened) return opened.refusesKey === true ? 'refused' : opened.state;
  opened.close();
  return 'accepted';
}

async function lockedHost(context: TestContext) {
  const server = await startServer(context, { answer: ({ channel }) => say(channel, 'stopped\n') });
  server.isLocked = true;
  const time = { now: 0 };
  const login: SshLogin = { ...server.login(), backoff: new LoginBackoff(() => time.now) };
  return { server, time, login };
}

/** The highest count that fail2ban reaches for refusals at these seconds. It scales older ones down to ten minutes. */
function highestCount(seconds: readonly number[]): number {
  let [count, since, highest] = [0, 0, 0];
  for (const at of seconds) {
    if (at - since > 600) [count, since] = [Math.round((count * 600) / (at - since)), at - 600];
    count += 1;
    highest = Math.max(highest, count);
  }
  return highest;
}

test('refused logins take turns, and fail2ban never counts five, whenever power-offs begin', async () => {
  assert.equal(highestCount([0, 20, 220, 420, 620]), 5);
  for (const ids of [['probe'], ['probe', 'backup']])
    for (let urgentFrom = 0; urgentFrom < 2_000; urgentFrom += 35) {
      let second = 0;
      const backoff = new LoginBackoff(() => second * 1000);
      const sent: { id: string; at: number }[] = [];
      for (; second < 4_000; second += 5)
        for (const id of ids) {
          const isUrgent = id === 'probe' && second >= urgentFrom && second < urgentFrom + 900;
          if (await backoff.admit(id, isUrgent ? 'urgent' : 'routine', Promise.resolve('refused')))
            sent.push({ id, at: second });
        }
      assert.ok(highestCount(sent.map(({ at }) => at)) < 5, inspect(sent));
      assert.deepEqual(new Set(sent.slice(-2).map(({ id }) => id)), new Set(ids));
    }
});

test('groups that connect together cause one refusal, and a changed key is tried at once', async (context) => {
  const { server, login } = await lockedHost(context);
  const folder = mkdtempSync(join(tmpdir(), 'backoff-'));
  const secrets = new FileSecrets({ folder, env: {} });
  context.after(() => {
    secrets.close();
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'key'), newKey().private);
  writeFileSync(join(folder, 'hosts'), server.knownHosts);
  const spec = {
    ...groupOf({}).spec,
    ssh: { privateKeyFrom: { file: 'key' }, knownHostsFrom: { file: 'hosts' } },
  };
  const connect = (name: string) =>
    tried(sshLogins({ metadata: { name }, spec } as FailoverGroup, secrets)(login));
  assert.deepEqual(new Set(await Promise.all([...'abcdef'].map(connect))), new Set(['refused']));
  assert.equal(server.lockedOut, 1);
  writeFileSync(join(folder, 'key'), server.clientKey.private);
  assert.deepEqual([await connect('a'), server.lockedOut], ['refused', 2]);
  server.isLocked = false;
  assert.equal(await connect('a'), 'refused');
  secrets.loginBackoffs.get(`${login.host}:${login.port}`)?.allowRetry(0);
  assert.equal(await connect('a'), 'accepted');
});

test('a power-off logs in at once after refused checks, and ends the backoff of all', async (context) => {
  const { server, time, login } = await lockedHost(context);
  const confirm = { command: ['status'], stdout: 'stopped' };
  const fence = new SshFence({ login, command: ['stop'], confirm, limitMs: 60_000 });
  context.after(() => fence.close());
  for (; time.now < 100_000; time.now += 20_000) await fence.isOff('routine');
  server.isLocked = false;
  assert.deepEqual([await tried(login), server.lockedOut], ['refused', 2]);
  assert.equal((await fence.powerOff()).kind, 'done');
  assert.equal(await tried(login), 'accepted');
});

test('a refusal holds up no other user, and a passing one is soon over', async (context) => {
  const { server, time, login } = await lockedHost(context);
  await tried(login);
  server.isLocked = false;
  assert.equal(await tried({ ...login, user: 'other' }), 'accepted');
  time.now += 15_000;
  assert.equal(await tried(login), 'accepted');
});

test('one handshake answers for all during the backoff, and shows when the host has died', async (context) => {
  const { server, time, login } = await lockedHost(context);
  await tried(login);
  time.now += 5_000;
  await Promise.all([login, login, login].map(tried));
  assert.deepEqual([server.attempts, server.lockedOut], [2, 1]);
  await server.stop();
  time.now += 5_000;
  assert.equal(await tried(login), 'silent');
});

test('each allowed retry is one attempt, and many leave the power-off its own', async () => {
  let now = 0;
  const backoff = new LoginBackoff(() => now);
  const tries = (urgency: Urgency = 'routine') => backoff.admit('id', urgency, Promise.resolve('refused'));
  await tries();
  for (now = 1_000; now < 10_000; now += 1_000) {
    backoff.allowRetry(0);
    assert.deepEqual([await tries(), await tries()], [true, false]);
  }
  backoff.allowRetry(40_000);
  assert.deepEqual([await tries(), await tries('urgent')], [false, true]);
});

test('a host that closes the connection during the login is never owed the 15 s at which OpenSSH blocks', async (context) => {
  const { server, time, login } = await lockedHost(context);
  Object.assign(server, { isLocked: false, isBooting: true });
  for (; time.now < 30_000; time.now += 500) {
    assert.equal(await tried(login), 'silent');
    assert.ok(server.attempts * 5_000 - time.now <= 10_000, `${server.attempts} logins in ${time.now} ms`);
  }
  server.isBooting = false;
  assert.equal(await tried(login), 'accepted');
});

test('an expired account makes a host unusable, and a host that boots stays unreachable', async (context) => {
  const droppedWith = async (banner: string) => {
    const server = await startServer(context, { banner });
    server.isBooting = true;
    return openSession(server.login(), 30_000);
  };
  const expired = await droppedWith('Your account has expired; please contact your system administrator.');
  assert.ok('state' in expired);
  assert.equal(expired.state, 'unusable');
  assert.match(expired.detail, /the account has expired\. Renew it there/);
  assert.partialDeepStrictEqual(await droppedWith('System is booting up.'), { state: 'silent' });
});

test('a host that drops the logins of many groups at once is tried again within 5 s', async (context) => {
  const { server, time, login } = await lockedHost(context);
  Object.assign(server, { isLocked: false, isBooting: true });
  await Promise.all(Array.from({ length: 8 }, () => tried(login)));
  server.isBooting = false;
  time.now += 5_000;
  assert.equal(await tried(login), 'accepted');
});
