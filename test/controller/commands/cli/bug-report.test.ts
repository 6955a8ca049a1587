import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { redactReport } from '../../../../controller/commands/cli/doctor/redact-report.ts';
import { RedisStage } from '../../../support/redis/redis-stage.ts';
import { repository } from '../../../support/repository.ts';

async function staged(t: TestContext) {
  const stage = new RedisStage({ hosts: true, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  return stage;
}

async function report(stage: RedisStage) {
  const file = join(stage.folder, 'report.out');
  const ended = await stage.command('doctor', '--report', file);
  const text = readFileSync(file, 'utf8');
  const replay = () =>
    promisify(execFile)(process.execPath, [join(repository, 'test/reconcilers/replay/main.ts'), file]);
  return { ...ended, file, text, content: JSON.parse(text), replay };
}

test('the report of a crash replays to the same decisions, and holds no secret or data', async (t) => {
  const stage = await staged(t);
  const [userPassword, keyPassword] = ['the-users-password-1', 'plainwords'];
  for (const node of stage.nodes) await node.call('ACL', 'SETUSER', 'app', 'on', `>${userPassword}`, '+@all');
  await stage.a.call('SET', 'customer-key', 'customer-value');
  stage.addUnit('bot.service', () => '/bin/sleep 600');
  const redis = {
    auth: { passwordFrom: { file: stage.passwordFile } },
    config: { 'tls-key-file-pass': keyPassword },
  };
  stage.writeGroup({ redis, units: [{ name: 'bot.service' }] });
  stage.startController();
  await stage.untilReady();
  await stage.a.kill();
  await stage.untilPrimary(stage.b);

  const { text, content, file, replay } = await report(stage);
  const { stdout, stderr } = await replay();
  assert.match(stdout, /a: PrimaryProcessDead\n(.*\n)*.* promote b\n(.*\n)*.* startUnits on b/);
  assert.match(stderr, /^All \d+ decisions are those that the controller made/);
  assert.equal(content.versions.controller, content.versions.command);
  assert.ok(content.status.events.length > 0 && content.doctor.ailments.length > 0);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const passwords = [stage.b.password, userPassword];
  const hashes = passwords.map((password) => hash('sha256', password));
  const digests = hashes.map((one) => hash('sha256', one).slice(0, 16));
  for (const secret of [...passwords, ...hashes, ...digests, keyPassword, 'customer-'])
    assert.ok(!text.includes(secret), `the report holds ${secret}`);
});

test('in a crash loop, plan says what is held back, and the report replays without the log', async (t) => {
  const stage = await staged(t);
  const failing = `/bin/sh -c 'echo order for customer-7 failed; exit 1'`;
  stage.addUnit('bot.service', () => failing);
  stage.addUnit('check.service', () => failing, ['Type=oneshot']);
  stage.writeGroup({
    units: [{ name: 'bot.service', check: 'check.service' }],
    failover: { mode: 'Manual' },
  });
  stage.startController();
  const plan = await stage.until(
    'plan to mark the start',
    async () => {
      const { out: stdout } = await stage.command('plan');
      return /Held back: Start bot\.service/.test(stdout) ? stdout : undefined;
    },
    { timeoutMs: 120_000 },
  );
  assert.match(plan, /The controller is holding back the marked actions/);
  await stage.untilStatus('the failed check', (status) => JSON.stringify(status).includes('CheckFailed'));

  const { text, replay } = await report(stage);
  assert.doesNotMatch(text, /customer-7/);
  assert.match((await replay()).stdout, /startUnits on a(.*\n)+.*startUnits on a/);
});

test('without a controller the report has all but the decisions, and says so', async (t) => {
  const stage = await staged(t);
  stage.writeGroup();
  const { content, err: stderr, replay } = await report(stage);
  assert.equal(content.spec.primary, 'a');
  assert.ok(content.doctor.findings.length > 0);
  assert.match(stderr, /lacks the controller's last decisions\. No controller/);
  await assert.rejects(replay(), /The report has no decisions/);
  const refused = await stage.command('doctor', '--report', join(stage.folder, 'missing/report'));
  assert.match(refused.err, /missing\/report cannot be written \(ENOENT\)/);
});

test('equal secrets stay equal in a report, also inside other text', () => {
  const users = { one: { passwords: ['aaaa1'] }, two: { passwords: ['bbbb2'] }, open: { passwords: 'any' } };
  const checks = [
    { log: 'order 7' },
    { message: 'check failed there. Its last words: order 7' },
    { message: 'Down.\nThe log of bot ends with:\n  order 7' },
  ];
  assert.deepEqual(redactReport({ users, hash: 'aaaa1', id: '{"hash":"aaaa1"}', checks }), {
    users: { one: { passwords: ['[secret 1]'] }, two: { passwords: ['[secret 2]'] }, open: users.open },
    hash: '[secret 1]',
    id: '{"hash":"[secret 1]"}',
    checks: [
      { log: '[redacted]' },
      { message: 'check failed there. Its last words: [redacted]' },
      { message: 'Down.\nThe log of bot ends with: [redacted]' },
    ],
  });
});

test("a report hides the words of a fence's commands, and equal fences stay equal", () => {
  const ipmi = (verb: string) => ['ipmitool', '-Phunter2', verb];
  const fence = { command: ipmi('off'), confirm: { command: ipmi('status') }, powerOn: ipmi('on') };
  const other = { ...fence, command: ['pct', 'stop', '100'] };
  const message = 'ipmitool -Phunter2 status says "on", not "off"';
  const fences = [fence, { ...fence }, other];
  const shown = redactReport({ versions: { command: '0.7.0' }, fences, message });
  assert.doesNotMatch(JSON.stringify(shown), /hunter2/);
  assert.equal(shown.versions.command, '0.7.0');
  assert.deepEqual(shown.fences[0], shown.fences[1]);
  assert.notDeepEqual(shown.fences[0], shown.fences[2]);
});
