/** Installs the package from its tarball and from a git URL, deletes the source, and uses the installed command. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import { NodeScript } from '../../../controller/adapters/hosts/ssh/node-script.ts';
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { shippedFile } from '../../../controller/ports/shipped-files.ts';
import { say } from '../../controller/adapters/hosts/ssh/ssh-server.ts';
import { startServer } from '../../controller/adapters/hosts/ssh/ssh-stage.ts';
import { MailServer } from '../../controller/adapters/notify/mail-server.ts';
import { PostgresServer } from '../../support/postgres/postgres-server.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { info } from '../../support/redis/info.ts';
import { type RedisPair, startPair } from '../../support/redis/redis-pair.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import { UserMachine } from './user-machine.ts';

const machine = new UserMachine();
const tarball = join(machine.home, `understudy-redis-${ownVersion()}.tgz`);
const patiently = { everyMs: 250, timeoutMs: 120_000 };
const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );

before(async () => {
  const source = await machine.clone();
  const install = (prefix: string): string[] => [
    'npm',
    'install',
    '-g',
    '--prefix',
    join(machine.home, prefix),
  ];
  await machine.run(['npm', 'pack', '--pack-destination', machine.home], source);
  await Promise.all([
    machine.run([...install('tarball'), tarball]),
    // MAKE=false stands for a machine without build tools, where ssh2 gets no native add-ons.
    machine.run(['env', 'MAKE=false', ...install('git'), '--allow-git=root', `git+file://${source}`]),
  ]);
  for (const folder of [source, join(machine.home, '.npm')]) rmSync(folder, { recursive: true });
});
after(() => machine.remove());

const secret = (value: string): { file: string } => ({ file: join(machine.folderWith({ value }), 'value') });

function group(spec: object): string {
  const head = { apiVersion: 'understudy.dev/v1alpha1', kind: 'FailoverGroup', metadata: { name: 'shop' } };
  return stringify({ ...head, spec: { primary: 'a', ...spec } }, { aliasDuplicateObjects: false });
}

async function redisNodes(context: TestContext): Promise<RedisPair & { nodes: object[] }> {
  const pair = await startPair();
  context.after(() => pair.stop());
  const nodes = Object.entries({ a: pair.primary, b: pair.replica }).map(([name, { host, port }]) => ({
    name,
    redis: { host, port },
  }));
  return { ...pair, nodes };
}

async function untilPrimary(server: RedisServer): Promise<void> {
  const isPrimary = async (): Promise<boolean> => {
    const admin = await server.admin();
    return (await info(admin, 'replication').finally(() => admin.disconnect())).role === 'master';
  };
  // A promotion disconnects clients.
  await until(`port ${server.port} is the primary`, () => isPrimary().catch(() => false), patiently);
}

/** Runs `work` beside a controller, which must then exit with 0 on SIGTERM. A failure shows the controller's log. */
async function withController(
  argv: readonly string[],
  cwd: string,
  work: () => Promise<void>,
): Promise<void> {
  const controller = machine.start(argv, cwd);
  try {
    await work();
  } catch (cause) {
    throw new Error(`the controller logged:\n${controller.log}`, { cause });
  } finally {
    controller.signal('SIGTERM');
  }
  assert.equal((await controller.ended).code, 0, controller.log);
}

test('the tarball is below 5 MB and has the CRD and the unit file, but no sources or tests', async (context) => {
  const files = (await machine.run(['tar', '-tzf', tarball])).trim().split('\n');
  const { size } = statSync(tarball);
  context.diagnostic(
    `${files.length} files, ${size} bytes, installed with Node ${(await machine.run(['node', '-v'])).trim()}`,
  );
  assert.ok(size < 5e6);
  assert.deepEqual(
    files.filter((path) => /^package\/(test\/|(?!node_modules).*\.ts$)/.test(path)),
    [],
  );
  for (const path of [
    'crd/failovergroups.understudy.dev.yaml',
    'deploy/schema/failovergroup.json',
    'deploy/systemd/understudy.service',
    'deploy/understudy-survey',
  ])
    assert.ok(files.includes(`package/${path}`), path);
});

for (const origin of ['tarball', 'git'])
  describe(`the command installed from ${origin}`, () => {
    const understudy = join(machine.home, origin, 'bin/understudy');
    const installed = join(machine.home, origin, 'lib/node_modules/understudy-redis');

    test('prints its version', async () => {
      assert.equal(await machine.run([understudy, '--version']), `${ownVersion()}\n`);
    });

    test('switches over, fails over and serves the web UI without Kubernetes, SSH, PostgreSQL or mail code', async (context) => {
      for (const name of ['@kubernetes', 'ssh2', 'node-ssh', 'pg', 'nodemailer']) {
        const library = join(installed, 'node_modules', name);
        renameSync(library, `${library}.hidden`);
        context.after(() => renameSync(`${library}.hidden`, library));
      }
      const { primary, replica, nodes } = await redisNodes(context);
      const folder = machine.folderWith({
        'failovergroup.yaml': group({ nodes, redis: { auth: { passwordFrom: secret(primary.password) } } }),
      });
      const writer = await primary.admin();
      await writer.set('order', '42').finally(() => writer.disconnect());
      const address = `127.0.0.1:${await freePort()}`;
      const healthy = () =>
        until('status exits with 0', () => succeeds(machine.run([understudy, 'status'], folder)), patiently);
      await withController([understudy, 'run', '--http', address], folder, async () => {
        // status counts a controller as running once it holds the lock, before it listens.
        await until('the HTTP port is open', () => succeeds(fetch(`http://${address}/`)), patiently);
        await healthy();
        for (const name of readdirSync(shippedFile('controller/serve/page/assets'))) {
          const response = await fetch(`http://${address}/${name === 'index.html' ? '' : name}`);
          assert.equal(
            await response.text(),
            readFileSync(shippedFile('controller/serve/page/assets', name), 'utf8'),
          );
        }
        await machine.run([understudy, 'switchover', 'b'], folder);
        await untilPrimary(replica);
        await healthy();
        await replica.kill();
        await untilPrimary(primary);
      });
      const reader = await primary.admin();
      assert.equal(await reader.get('order').finally(() => reader.disconnect()), '42');
    });

    test('sends the whole installer and node script over SSH', async (context) => {
      const server = await startServer(context, {
        answer: async ({ command, channel, stdin }) => {
          await stdin;
          say(channel, command === 'understudy-node hello' ? 'understudy-node 2\nmode forced\ndone\n' : '');
        },
      });
      const [a, b] = (await redisNodes(context)).nodes;
      const folder = machine.folderWith({
        'failovergroup.yaml': group({
          nodes: [{ ...a, ssh: { host: '127.0.0.1', port: server.port, user: 'root' } }, b],
          ssh: {
            privateKeyFrom: secret(server.clientKey.private),
            knownHostsFrom: secret(server.knownHosts),
          },
        }),
      });
      await machine.run([understudy, 'node', 'install', '--node', 'a'], folder);
      for (const name of ['understudy-node-install', 'understudy-node'])
        assert.ok(server.inputs.join().includes((await NodeScript.read(name)).text), name);
    });

    test('reaches a mail server and PostgreSQL', async (context) => {
      const [mail, postgres] = await Promise.all([MailServer.start(), PostgresServer.start()]);
      context.after(() => Promise.all([mail.stop(), postgres.stop()]));
      const statement = 'UPDATE bots SET status = $role WHERE name = $unit';
      const folder = machine.folderWith({
        'failovergroup.yaml': group({
          nodes: (await redisNodes(context)).nodes.map((node) => ({
            ...node,
            local: { directory: machine.folderWith({}) },
          })),
          units: [{ name: 'bot.service' }],
          notify: [
            {
              email: { smtpFrom: secret(mail.url), to: ['ops@example.org'], from: 'understudy@example.org' },
            },
            { postgres: { connectionFrom: secret(postgres.url), statement } },
          ],
        }),
      });
      await assert.rejects(
        machine.run([understudy, 'notify', 'test'], folder),
        /"bots"\s+does\s+not\s+exist/,
      );
      await postgres.query("CREATE TABLE bots AS SELECT 'bot' AS name, 'STANDBY' AS status");
      await machine.run([understudy, 'notify', 'test'], folder);
      assert.match(await until('a mail arrives', async () => mail.mails[0]), /shop/);
    });

    test('switches over a group in a Kubernetes cluster that has the shipped CRD', async (context) => {
      const server = await ApiServer.start();
      context.after(() => server.stop());
      await server.kubectl(['create', '-f', join(installed, 'crd/failovergroups.understudy.dev.yaml')]);
      await server.established('failovergroups.understudy.dev');
      const namespace = await server.createNamespace();
      const kubectl = (args: readonly string[], input?: string) =>
        server.kubectl(['-n', namespace, ...args], input);
      const { primary, replica, nodes } = await redisNodes(context);
      await kubectl(['create', 'secret', 'generic', 'redis', `--from-literal=password=${primary.password}`]);
      const passwordFrom = { secret: { name: 'redis', key: 'password' } };
      await kubectl(['create', '-f', '-'], group({ nodes, redis: { auth: { passwordFrom } } }));
      const folder = machine.folderWith({
        kubeconfig: await kubectl(['config', 'view', '--raw', '--flatten']),
      });
      const flags = [
        '--kubernetes',
        '--kubeconfig',
        'kubeconfig',
        '--lease-namespace',
        namespace,
        '--http',
        '127.0.0.1:0',
      ];
      await withController([understudy, 'run', ...flags], folder, async () => {
        await kubectl(['wait', '--for=condition=Ready', '--timeout=120s', 'failovergroup/shop']);
        await kubectl(['patch', 'failovergroup/shop', '--type=merge', '-p', '{"spec":{"primary":"b"}}']);
        await untilPrimary(replica);
      });
    });
  });

test('both installations have the same bundle, which runs the demo with its programs on local hosts', async () => {
  const bundle = (origin: string): string => join(origin, 'lib/node_modules/understudy-redis/deploy');
  await machine.run(['diff', '-r', bundle('tarball'), bundle('git')]);
  const output = await machine.run([join(machine.home, 'git/bin/understudy'), 'demo', '--json']);
  assert.equal(JSON.parse(output.trim().split('\n').at(-1) ?? '').ok, true);
});
