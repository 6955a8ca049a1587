import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import ssh2 from 'ssh2';
import { checkGitOptions, type GitOptions } from '../../../../controller/commands/git/git-options.ts';
import { Repository } from '../../../../controller/commands/git/repository.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { Origin } from './origin.ts';

function staged(t: TestContext) {
  const origin = new Origin();
  t.after(() => origin.remove());
  const stateDir = join(origin.root, 'state');
  const open = (options?: GitOptions) =>
    new Repository(checkGitOptions({ git: origin.url, ...options }) ?? assert.fail(), { stateDir });
  const listen = async (server: Server): Promise<number> => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    return (server.address() as AddressInfo).port;
  };
  return { origin, stateDir, open, listen, commit: origin.commit({ file: '' }) };
}

const badOptions: readonly (readonly [GitOptions, RegExp])[] = [
  [{ git: '' }, /must be a path, or a URL/],
  [{ git: '--upload-pack=x' }, /must be a path, or a URL/],
  [{ git: 'ext::x' }, /must be a path, or a URL/],
  [{ git: 'https://me:hunter2@example.org/r' }, /no password or token/],
  [{ git: 'https://token@example.org/r' }, /no password or token/],
  [{ git: 'http://example.org/r', gitTokenFrom: 't' }, /unencrypted/],
  [{ git: 'git@example.org:r', gitTokenFrom: 't' }, /--git-token-from has no effect/],
  [{ git: 'r', gitBranch: 'a:b' }, /--git-branch/],
  [{ git: 'r', gitPath: 'a/../..' }, /--git-path/],
  [{ git: 'r', gitInterval: 0 }, /--git-interval/],
];

for (const [options, message] of badOptions)
  test(`the options ${JSON.stringify(options)} are refused`, () =>
    assert.throws(() => checkGitOptions(options), message));

test('subject and author arrive as short plain text without secrets', async (t) => {
  const { origin, open } = staged(t);
  origin.commit(
    {},
    `\x1b[31mUse redis://u:hunter2@h ${'x'.repeat(500)}`,
    '--author=A\u202eB <a@example.org>',
  );
  const { subject, author } = await open().fetch();
  assert.match(subject, /^\\x1b\[31mUse redis:\/\/u:\[redacted\]@h x{60,80}…$/);
  assert.equal(author, 'A\\u202eB');
});

test('a fetch over SSH needs the deploy key and the known host key, and leaves no copy of them', async (t) => {
  const { origin, open, listen, commit, stateDir } = staged(t);
  const [host = '', deploy = '', other = ''] = ['host', 'deploy', 'other'].map((name) => origin.sshKey(name));
  const publicOf = (key: string) => readFileSync(`${key}.pub`, 'utf8');
  const port = await listen(
    new ssh2.Server({ hostKeys: [readFileSync(host)] }, (client) =>
      client
        .on('error', () => undefined)
        .on('authentication', (login) =>
          login.method === 'publickey' && publicOf(deploy).includes(login.key.data.toString('base64'))
            ? login.accept()
            : login.reject(['publickey']),
        )
        .on('session', (session) =>
          session().on('exec', (accept) => {
            const [channel, git] = [accept(), spawn('git', ['upload-pack', origin.url])];
            channel.pipe(git.stdin.on('error', () => undefined));
            git.stdout.pipe(channel, { end: false });
            git.on('close', (code) => {
              channel.exit(code ?? 1);
              channel.end();
            });
          }),
        ),
    ),
  );
  const fetch = (key: string, known: string) =>
    open({
      git: `ssh://git@127.0.0.1:${port}/r`,
      gitSshKeyFrom: origin.file('key', readFileSync(key, 'utf8').trim().replaceAll('\n', '\r\n')),
      gitKnownHostsFrom: origin.file('known', known),
    }).fetch();
  const entry = (key: string) => `[127.0.0.1]:${port} ${publicOf(key)}`;
  await assert.rejects(fetch(deploy, entry(other)), /Host key verification failed.*--git-known-hosts-from/);
  await assert.rejects(fetch(deploy, '# none'), /Host key verification failed/);
  await assert.rejects(fetch(other, entry(host)), /Permission denied.*--git-ssh-key-from/);
  assert.equal((await fetch(deploy, entry(host))).commit, commit);
  assert.deepEqual(readdirSync(stateDir), ['.source.git']);
});

test('a token goes only to the named server, and only if its certificate is trusted', async (t) => {
  const { origin, open, listen, commit } = staged(t);
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const { certificateFile, keyFile } = await authority.issue('IP:127.0.0.1');
  const tls = { cert: readFileSync(certificateFile), key: readFileSync(keyFile) };
  origin.git('update-server-info');
  const logins = new Set<string>();
  const port = await listen(
    createServer(tls, async ({ headers, url = '' }, response) => {
      const login = atob(headers.authorization?.slice(6) ?? '');
      if (/:./.test(login)) logins.add(login);
      if (!login.endsWith(':s3cret'))
        return void response.writeHead(401, { 'www-authenticate': 'Basic' }).end();
      const body = await readFile(join(origin.url, '.git', url.replace(/\?.*/, ''))).catch(() => undefined);
      response.writeHead(body === undefined ? 404 : 200).end(body);
    }),
  );
  const git = `https://127.0.0.1:${port}`;
  const moved = await listen(
    createServer(tls, ({ url }, response) => response.writeHead(302, { location: git + url }).end()),
  );
  const good = {
    git,
    gitTokenFrom: origin.file('token', 's3cret\r\n'),
    gitCaFrom: authority.certificateFile,
  };
  await assert.rejects(open({ ...good, gitCaFrom: undefined }).fetch(), /--git-ca-from/);
  await assert.rejects(open({ ...good, git: `https://127.0.0.1:${moved}` }).fetch(), /--git-token-from/);
  assert.deepEqual([...logins], []);
  assert.equal((await open(good).fetch()).commit, commit);
  await open({ ...good, git: `https://deploy@127.0.0.1:${port}` }).fetch();
  assert.deepEqual([...logins], ['git:s3cret', 'deploy:s3cret']);
});

/** Each creates a key, and returns its name for git and its public half. */
const signers = {
  ssh: (origin: Origin, name: string) => [
    origin.sshKey(name),
    readFileSync(join(origin.root, `${name}.pub`), 'utf8'),
  ],
  openpgp: (origin: Origin, name: string) => {
    origin.run('gpg', '--batch', '--passphrase=', '--quick-generate-key', name, 'ed25519');
    return [name, origin.run('gpg', '--armor', '--export', name)];
  },
};

for (const [format, create] of Object.entries(signers))
  test(`only a commit that a listed ${format} key has signed passes`, async (t) => {
    const { origin, open } = staged(t);
    origin.git('config', 'gpg.format', format);
    const [[trusted, listed = ''], [stranger]] = [create(origin, 'trusted'), create(origin, 'stranger')];
    const repository = open({ gitSignersFrom: origin.file('signers', listed) });
    const problemOf = async (...flags: string[]) => {
      origin.commit({}, 'Change', ...flags);
      return repository.signatureProblem((await repository.fetch()).commit);
    };
    assert.equal(await problemOf(), 'it has no signature');
    assert.match(String(await problemOf(`-S${stranger}`)), /No principal matched|No public key/);
    assert.equal(await problemOf(`-S${trusted}`), undefined);
  });

test('the clone takes the object format of the repository', async (t) => {
  const { open, commit } = staged(t);
  const other = new Origin('--object-format=sha256');
  t.after(() => other.remove());
  const long = other.commit({ file: '' });
  assert.equal((await open({ git: other.url }).fetch()).commit, long);
  assert.equal((await open().fetch()).commit, commit);
});

test('a repository of another user is fetched', { skip: process.getuid?.() !== 0 }, async (t) => {
  const { origin, open, commit } = staged(t);
  origin.run('chown', '-R', '65534', origin.url);
  for (const git of [origin.url, `file://${origin.url}`])
    assert.equal((await open({ git }).fetch()).commit, commit);
});

test('housekeeping is no part of a fetch, and the locks of a killed one do not stop it', async (t) => {
  const { origin, open, stateDir } = staged(t);
  const [repository, cwd] = [open(), join(stateDir, '.source.git')];
  await repository.fetch();
  origin.git('--git-dir', cwd, 'config', 'gc.autoPackLimit', '1');
  for (const lock of ['gc.pid', 'packed-refs', 'objects/info/commit-graph'])
    origin.file(`state/.source.git/${lock}.lock`, '');
  origin.commit({ file: 'more' });
  await repository.fetch();
  const packs = () => globSync('objects/pack/*.pack', { cwd }).length;
  assert.deepEqual([packs(), await repository.tidy(), packs()], [2, undefined, 1]);
});

for (const token of ['letmein', 'long-7'.repeat(100)])
  test(`a token of ${token.length} characters that the server quotes is masked, and so is its header`, async (t) => {
    const { origin, open, listen } = staged(t);
    const port = await listen(
      createHttpServer(({ headers: { authorization } }, response) =>
        response
          .writeHead(authorization ? 403 : 401, { 'www-authenticate': 'Basic', 'content-type': 'text/plain' })
          .end(`${token} (${authorization})\n`),
      ),
    );
    await assert.rejects(
      open({ git: `http://127.0.0.1:${port}/r`, gitTokenFrom: origin.file('token', token) }).fetch(),
      /remote: \[redacted\] \(Basic \[redacted\]\)/,
    );
  });
