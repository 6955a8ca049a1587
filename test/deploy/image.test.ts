/** The Dockerfile, built with buildah and run. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import { buildImage, firstProcess, type Image, startContainer } from './image-build.ts';

const context = join(import.meta.dirname, '../..');
const needs =
  process.getuid?.() === 0 ? {} : { skip: 'needs root, for a file system and a network of its own' };

/** Nothing answers at these addresses, so the group's nodes are never reached. */
const group = `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: { name: nobody }
spec:
  primary: a
  nodes:
    - { name: a, redis: { host: 192.0.2.1 } }
    - { name: b, redis: { host: 192.0.2.2 } }
`;
const kubeconfig = `apiVersion: v1
kind: Config
current-context: nobody
contexts: [{ name: nobody, context: { cluster: nobody, user: nobody } }]
clusters: [{ name: nobody, cluster: { server: 'https://192.0.2.3:6443' } }]
users: [{ name: nobody, user: { token: nothing } }]
`;

async function endOf(child: ChildProcess): Promise<{ code: number | null; stdout: string; stderr: string }> {
  const output = [child.stdout, child.stderr].map((stream) => text(stream as Readable));
  const [[code], stdout = '', stderr = ''] = await Promise.all([once(child, 'close'), ...output]);
  return { code, stdout, stderr };
}

/** All files under `path`, relative to `folder`. */
const filesOf = (folder: string, path: string): string[] =>
  readdirSync(join(folder, path), { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1));

describe('the image', needs, () => {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-image-'));
  const writable = join(folder, 'srv');
  const home = join(folder, 'root/opt/understudy');
  const mounts = [{ from: writable, to: '/srv' }];
  let image: Image;

  before(async () => {
    image = await buildImage(context, join(folder, 'root'));
    mkdirSync(writable, { mode: 0o777 });
    writeFileSync(join(writable, 'group.yaml'), group);
    writeFileSync(join(writable, 'kubeconfig'), kubeconfig);
    execFileSync('chown', ['-R', image.config.User, writable]);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  /** Starts it, and stops it once it prints the expected text. Returns its exit code and output. */
  async function startAndStop(
    args: readonly string[],
    user = image.config.User,
  ): Promise<{ code: number | null; said: string }> {
    const child = startContainer(image, { args, mounts, user });
    const closed = once(child, 'close');
    const said: string[] = [];
    let deaf: NodeJS.Timeout | undefined;
    for await (const line of createInterface({ input: child.stderr as Readable })) {
      said.push(line);
      if (!line.includes('"started"')) continue;
      // Process 1 takes only the signals that it asked for; one that does not hear is ended all the same.
      const first = firstProcess(child);
      process.kill(first, 'SIGTERM');
      deaf = setTimeout(() => process.kill(first, 'SIGKILL'), 20_000);
    }
    const [code] = await closed;
    clearTimeout(deaf);
    return { code, said: said.join('\n') };
  }

  test('answers --help without a network and with nothing to write to', async () => {
    const { code, stdout, stderr } = await endOf(startContainer(image, { args: ['--help'] }));
    assert.equal(code, 0, stderr);
    assert.match(stdout, /Usage: understudy/);
    assert.equal(stderr, '');
  });

  test('ends with 0 at SIGTERM, as process 1, looking after a file', async () => {
    const { code, said } = await startAndStop(['run', '--file', '/srv/group.yaml']);
    assert.equal(code, 0, said);
    assert.match(said, /"stopped"/);
  });

  test('ends with 0 at SIGTERM, as process 1, in a cluster whose API server does not answer', async () => {
    const args = ['run', '--kubernetes', '--kubeconfig', '/srv/kubeconfig', '--http', '0.0.0.0:0'];
    const { code, said } = await startAndStop(args);
    assert.equal(code, 0, said);
    assert.match(said, /"stopped"/);
  });

  test('runs under an arbitrary uid in group 0, as OpenShift starts it', async () => {
    const args = ['run', '--kubernetes', '--kubeconfig', '/srv/kubeconfig', '--http', '0.0.0.0:0'];
    const { code, said } = await startAndStop(args, '1000640000:0');
    assert.equal(code, 0, said);
    assert.match(said, /"stopped"/);
  });

  test('has redis-server for backups, and the command for kubectl exec', async () => {
    const shell = { ...image, config: { ...image.config, Entrypoint: ['sh', '-c'] } };
    const { stdout, stderr } = await endOf(
      startContainer(shell, { args: ['redis-server --version; understudy --version; touch /tmp/file'] }),
    );
    assert.match(stdout, /^Redis server v=.*\n\d+\.\d+\.\d+/);
    assert.match(stderr, /Read-only file system/);
  });

  test('has the script that is sent to the nodes', () => {
    const script = 'deploy/understudy-node';
    assert.equal(readFileSync(join(home, script), 'utf8'), readFileSync(join(context, script), 'utf8'));
  });

  test('has what it needs and nothing else', (t) => {
    const top = readdirSync(home).sort();
    assert.deepEqual(top, [
      '.cache',
      'controller',
      'crd',
      'deploy',
      'node_modules',
      'package.json',
      'reconcilers',
    ]);
    assert.deepEqual(readdirSync(join(home, 'deploy')).sort(), [
      'node',
      'schema',
      'understudy',
      'understudy-node',
      'understudy-node-install',
      'understudy-survey',
    ]);
    const files = filesOf(home, '.');
    const odd = files.filter((path) => /(^|\/)(\.npmrc|\.env|\.git)|\.(pem|key|log)$|^test\//.test(path));
    assert.deepEqual(odd, []);
    const own = files.filter((path) => /^(controller|crd|reconcilers|deploy|package)/.test(path));
    for (const path of own)
      assert.doesNotMatch(
        readFileSync(join(home, path), 'utf8'),
        /-----BEGIN [A-Z ]*PRIVATE KEY-----\n\w/,
        path,
      );
    const bytes = files.reduce((sum, path) => sum + statSync(join(home, path)).size, 0);
    t.diagnostic(`${files.length} files, ${(bytes / 1e6).toFixed(1)} MB beside the base image`);
  });

  test('has the packages that the program needs, none for its makers and no second Node', () => {
    const lock = JSON.parse(readFileSync(join(context, 'package-lock.json'), 'utf8')) as {
      packages: Record<string, { dev?: boolean; optional?: boolean; devOptional?: boolean }>;
    };
    const wanted = Object.entries(lock.packages).filter(
      ([path, { dev, optional, devOptional }]) => path !== '' && !dev && !optional && !devOptional,
    );
    const there = filesOf(home, 'node_modules')
      .filter((path) => /(^|\/)node_modules\/(@[^/]+\/)?[^/]+\/package\.json$/.test(path))
      .map((path) => dirname(path));
    assert.deepEqual(there.sort(), wanted.map(([path]) => path).sort());
  });

  test('belongs to root, is readable by any user and runs as a numbered user', () => {
    assert.match(image.config.User, /^[1-9]\d*:[1-9]\d*$/);
    for (const path of filesOf(home, '.')) {
      const { uid, mode } = statSync(join(home, path));
      assert.deepEqual([uid, mode & 0o026], [0, 0o004], path);
    }
  });

  test('its entry is Node itself, not a shell', () => {
    assert.equal(image.config.Entrypoint[0], 'node');
    assert.equal(image.config.Entrypoint.at(-1), '/opt/understudy/controller/main.ts');
  });
});
