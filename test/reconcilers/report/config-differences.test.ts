import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AllSettings } from '../../../controller/adapters/redis/probe/all-settings.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { withRedis } from '../with-redis.ts';

type Settings = Readonly<Record<string, string>>;

function read(settings: Settings): Settings | undefined {
  const all = new AllSettings();
  all.take({}, { value: Object.entries(settings).flat() });
  return all.known;
}

async function compared(a: Settings, b: Settings, { version = 'Redis 7.0.15', acknowledged = '' } = {}) {
  const seen = withRedis(await (await settledGroup(['a', 'b'])).situation(), {
    a: { allSettings: read(a), version: 'Redis 7.0.15' },
    b: { allSettings: read(b), version },
  });
  const acknowledge = acknowledged === '' ? [] : [{ reason: 'SettingsDiffer', subject: acknowledged }];
  const { findings = [], conditions = [] } = reconcile({
    ...seen,
    spec: { ...seen.spec, acknowledge },
  }).status;
  return {
    findings: findings.filter(({ reason }) => reason === 'SettingsDiffer' || reason === 'TuningDiffers'),
    unmet: conditions
      .filter(({ type, status }) => type !== 'Paused' && status !== 'True')
      .map(({ type }) => type),
  };
}

test('a lower limit for values is reported with the higher one, and blocks no move', async () => {
  const { findings, unmet } = await compared(
    { 'proto-max-bulk-len': '900' },
    { 'proto-max-bulk-len': '200' },
  );
  assert.match(
    findings[0]?.message ?? '',
    /is 200 on b and 900 on a\..* spec.redis.config.proto-max-bulk-len to 900/,
  );
  assert.deepEqual(unmet, ['SettingsAlike']);
});

test('any number of settings make one short finding, beside one that is acknowledged', async () => {
  const many = (value: string) =>
    Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`future-${at}`, value.repeat(150)]));
  const { findings } = await compared(many('1'), many('2'), { acknowledged: 'b/future-7' });
  assert.deepEqual(findings.map(({ subject }) => subject).sort(), ['b/future-7', 'b/settings']);
  assert.ok(findings.every(({ message }) => message.length < 2_000));
});

test('addresses, files, roles and our own changes are no differences', async () => {
  const own = (value: string) => ({
    ...Object.fromEntries(
      ['port', 'dir', 'bind', 'tls-cert-file', 'replicaof', 'slave-priority', 'repl-backlog-size'].map(
        (name) => [name, value],
      ),
    ),
    'client-output-buffer-limit': `normal 0 0 0 slave ${value} 0 0 pubsub 8 4 60`,
  });
  assert.deepEqual(await compared(own('1'), own('2')), { findings: [], unmet: [] });
});

test('settings for the hardware are only noted, each under one name', async () => {
  const tuned = (value: string) => ({
    'io-threads': value,
    'hash-max-ziplist-value': value,
    'hash-max-listpack-value': value,
  });
  const { findings, unmet } = await compared(tuned('1'), tuned('4'));
  assert.deepEqual(
    findings.map(({ severity, fact }) => [severity, fact]),
    [['info', 'b and a differ in hash-max-listpack-value, io-threads.']],
  );
  assert.deepEqual(unmet, []);
});

test('the defaults of another release are no differences', async () => {
  const [older, newer] = [{ 'acl-pubsub-default': 'allchannels' }, { 'acl-pubsub-default': 'resetchannels' }];
  const { findings } = await compared(older, newer, { version: 'Redis 8.0.2' });
  assert.deepEqual(
    findings.map(({ subject }) => subject),
    ['b/version'],
  );
});

test('a secret is neither kept nor shown, even under a name that hides it', async () => {
  const secrets = (value: string) => ({
    requirepass: value,
    primaryauth: value,
    'tls-key-file-pass': value,
    'ldap.login': value,
  });
  const { findings } = await compared(secrets('hunter1'), secrets('hunter2'));
  assert.deepEqual(
    findings.map(({ fact }) => fact),
    ['ldap.login differs between b and a.'],
  );
  assert.doesNotMatch(JSON.stringify([findings, read(secrets('hunter1'))]), /hunter/);
});
