import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { installNode } from '../../../reconcilers/facts/operator-command.ts';
import { say } from '../../controller/adapters/hosts/ssh/ssh-server.ts';
import { startServer } from '../../controller/adapters/hosts/ssh/ssh-stage.ts';
import { runCommand } from '../../support/controller/controller-process.ts';
import { ApiServer } from './api-server.ts';
import { OwnGroup } from './own-group.ts';

let server: ApiServer;
before(async () => {
  server = await ApiServer.start();
  await server.applyCrd();
});
after(() => server.stop());

test('the commands that a message names work on a group in a cluster', async () => {
  const namespace = await server.createNamespace();
  const group = new OwnGroup(server.kubeconfig, namespace);
  await group.create([1, 2]);
  const status = { epoch: 7, lastRequestedPrimary: 'b', currentPrimary: 'a' };
  await group.patch(`${group.path}/status`, { status });
  const run = async (...args: string[]) => {
    const where = ['--namespace', namespace, '--group', 'pair', '--kubeconfig', server.kubeconfig];
    const { code, err } = await runCommand([...args, ...where]);
    assert.equal(code, 0, `${args}: ${err}`);
    const { metadata, spec } = await group.access.call({ method: 'GET', path: group.path });
    return { annotations: metadata.annotations, spec: spec as { primary: string; paused: boolean } };
  };
  const said = (name: string, value: string) => ({ [`understudy.dev/${name}`]: value });
  const off = said('confirm-fenced', 'b@7');
  assert.deepEqual((await run('confirm-off', 'b')).annotations, off);
  const accepted = { ...off, ...said('accept-data-of', 'a@7') };
  assert.deepEqual((await run('accept-data-of', 'a')).annotations, accepted);
  assert.equal((await run('pause')).spec.paused, true);
  assert.equal((await run('resume')).spec.paused, false);
  // The request for b was met before a failover: it takes a failback to have it again.
  const { annotations, spec } = await run('switchover', 'b');
  assert.deepEqual([spec.primary, annotations], ['b', { ...accepted, ...said('failback', '7') }]);
  const { code, err } = await runCommand(['resume', '-n', 'nowhere', '--kubeconfig', server.kubeconfig]);
  assert.deepEqual([code, err], [2, 'The namespace nowhere has no failovergroup.\n']);
});

test('node install, as messages print it in a cluster, takes the group and its keys from there', async (context) => {
  const ssh = await startServer(context, {
    answer: ({ channel, command }) =>
      say(
        channel,
        command === 'understudy-node hello' ? 'understudy-node 2\nmode forced\ndone\n' : 'done so\n',
      ),
  });
  const namespace = await server.createNamespace();
  const group = new OwnGroup(server.kubeconfig, namespace);
  await group.create([1, 2]);
  const encoded = (text: string) => Buffer.from(text).toString('base64');
  const data = { key: encoded(ssh.clientKey.private), 'known-hosts': encoded(ssh.knownHosts) };
  const metadata = { name: 'understudy-ssh' };
  await group.access.call({
    method: 'POST',
    path: group.beside('secrets'),
    body: { apiVersion: 'v1', kind: 'Secret', metadata, data },
  });
  const from = (key: string) => ({ secret: { ...metadata, key } });
  const nodes = ['a', 'b'].map((name, at) => ({
    name,
    redis: { host: '127.0.0.1', port: at + 1 },
    ssh: { host: `127.0.0.${at + 1}`, port: ssh.port, user: 'understudy' },
  }));
  const spec = { nodes, ssh: { privateKeyFrom: from('key'), knownHostsFrom: from('known-hosts') } };
  await group.patch(group.path, { spec });
  const command = printed(
    installNode({ commandOptions: ['--namespace', namespace, '--group', 'pair'] }, 'a'),
  );
  const args = command.split(' ').slice(1);
  const { code, out, err } = await runCommand([...args, '--kubeconfig', server.kubeconfig]);
  assert.equal(code, 0, err);
  assert.match(out, /^done so\n/);
});
