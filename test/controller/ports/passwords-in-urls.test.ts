import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { smtpUrl } from '../../../controller/adapters/notify/email.ts';
import { sinkSecrets } from '../../../controller/adapters/notify/sink.ts';
import { connectPostgres } from '../../../controller/adapters/postgres/connect.ts';
import {
  connectionWarning,
  parseConnectionString,
} from '../../../controller/adapters/postgres/connection-string.ts';
import { checkGitOptions } from '../../../controller/commands/git/git-options.ts';
import { Masker, Secret } from '../../../controller/ports/secret.ts';
import { validateFailoverGroup } from '../../../crd/parse.ts';
import { goodGroup } from '../../crd/bad-groups.ts';
import { propertyRuns } from '../../properties/property-runs.ts';
import { freePort } from '../../support/redis/free-port.ts';

/** Every word of a password has `qz`, which no message has. */
const leak = /qz/i;
const pieces = [
  'qzone',
  'Qz_two',
  'qz3',
  '4711',
  '?qzkey=',
  '&qzkey=',
  ' qzkey=',
  '%41',
  ...'?#/@&= \'"\\:,;%[',
];
const passwords = fc
  .array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 7 })
  .map((parts) => parts.join(''));

/** Each form has PASSWORD in place of a password that nobody has escaped. */
function neverQuotes(forms: readonly string[], said: (text: string) => unknown, numRuns = 2_000) {
  const property = fc.property(fc.constantFrom(...forms), passwords, async (form, password) => {
    const text = form.replace('PASSWORD', () => password);
    const answer = await Promise.resolve(text)
      .then(said)
      .catch((cause: Error) => cause.message);
    assert.doesNotMatch(JSON.stringify(answer ?? ''), leak);
  });
  return fc.assert(property, { ...propertyRuns(), numRuns } as fc.Parameters<[string, string]>);
}

test('no warning or error about a PostgreSQL string quotes a part of its password', () =>
  neverQuotes(
    [
      'postgres://bot:PASSWORD@db.example/app',
      'postgres://bot:PASSWORD@db.example:5432/app?sslmode=require',
      'postgres://bot@db.example/app?password=PASSWORD',
      'host=db.example password=PASSWORD dbname=app',
      "host=db.example sslpassword='PASSWORD'",
      'password=PASSWORD',
      'host=db.example URL=postgres://bot:PASSWORD@db.example/app',
    ],
    (text) => parseConnectionString(text) && connectionWarning(text),
  ));

test('an unknown keyword that cannot be part of the password is named', () => {
  for (const text of ['postgres://bot:a?b@db.example/app?colour=red', 'host=db colour=red password=a'])
    assert.match(connectionWarning(text) ?? '', /unknown keyword colour/);
});

test('a password with ? and = is read whole, and an @ in a query ends no login', () => {
  const read = (text: string) => {
    const { host, user, password } = parseConnectionString(text);
    return [host, user, password];
  };
  assert.deepEqual(read('postgres://bot:a?b=c@db.example:5432/app'), ['db.example', 'bot', 'a?b=c']);
  for (const server of ['db.example', 'db.example:5432', '[::1]:5432,db.example:5433'])
    assert.deepEqual(read(`postgres://${server}?user=bot@corp&password=a`).slice(1), ['bot@corp', 'a']);
});

test('a failed connection does not name a server that was read from the password', async () => {
  const port = await freePort();
  for (const login of [`127.0.0.1:${port}/qz`, `127.0.0.1:${port}?qz=`, `bot:qz@127.0.0.1:${port}/qz`])
    await assert.rejects(connectPostgres(`postgres://${login}@db.example/app`, 5_000), (cause: Error) => {
      assert.match(cause.message, /ECONNREFUSED.*%2F/);
      return !cause.message.includes(String(port));
    });
});

test('a Git URL with a password is refused, or is shown without it', () =>
  neverQuotes(
    ['https', 'ssh', 'git'].map((scheme) => `${scheme}://bot:PASSWORD@git.example/ops.git`),
    (git) => {
      const masker = new Masker();
      masker.addArguments(['--git', git]);
      const { url = '' } = checkGitOptions({ git })?.place ?? {};
      // Git's errors name the server on its own, too.
      return masker.mask(`${url} cannot be fetched from ${git.split('/')[2]}`);
    },
  ));

test('a Git URL with a port may have an @ in its path', () => {
  for (const git of ['https://git.example:8443/@ops/redis.git', 'ssh://git@[::1]:22/~me@ops/redis.git'])
    assert.equal(checkGitOptions({ git })?.git, git);
});

test('a mail server is never read from a password', () =>
  neverQuotes(['smtps://bot:PASSWORD@mail.example'], (text) => smtpUrl(text)?.host));

test('the error about the URL of a webhook does not quote it', () =>
  neverQuotes(['https://bot:PASSWORD@hooks.example/x', 'htps://bot:PASSWORD@hooks.example'], async (text) => {
    const read = async () => ({ current: new Secret(text) }) as never;
    await sinkSecrets({ read }, { place: 'webhook', namespace: undefined }).url({ file: '/url' });
  }));

test('no problem of a spec quotes a part of the password of a URL in it', () => {
  const document = parse(goodGroup);
  const withUrl = (url: string) => ({
    nodes: [{ name: 'a', redis: { host: url } }],
    units: [{ name: 'bot.service', heartbeat: { http: { url }, postgres: { connectionFrom: url } } }],
    backup: { to: { s3: { endpoint: url } } },
    notify: [{ webhook: { urlFrom: url } }, { email: { smtpFrom: { file: url } } }],
  });
  return neverQuotes(
    ['https://key:PASSWORD@s3.example/backups', 'redis://:PASSWORD@redis.example:6379'],
    (url) => validateFailoverGroup({ ...document, spec: { ...document.spec, ...withUrl(url) } }),
    200,
  );
});
