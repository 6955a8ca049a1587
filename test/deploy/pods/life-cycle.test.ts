import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { TlsAuthority } from '../../support/redis/tls-authority.ts';
import { until } from '../../support/redis/until.ts';
import { type Pod, PodNetwork, password } from './pod.ts';

const setting = async (pod: Pod, name: string) => (await pod.cli('config', 'get', name)).split('\n')[1];
const open = (pod: Pod) => pod.cli('config', 'set', 'min-replicas-to-write', fenceValues.off);
const sidecarAccepts = async (pod: Pod, secret: string) =>
  (await pod.cli('-p', '6380', '-a', secret, 'ping')) === 'PONG';

test('probes leave no process behind with the tools of BusyBox', async (t) => {
  const pod = await (await PodNetwork.create(t)).pod(0, { isBusyBox: true });
  await pod.start();
  await open(pod);
  for (let probe = 0; probe < 3; probe += 1) assert.ok(await pod.hook('ready'));
  const children = () => readFileSync(`/proc/${pod.firstPid}/task/${pod.firstPid}/children`, 'utf8');
  await until('Redis to be the only child', async () => /^\d+ $/.test(children()));
});

test('start settings that Redis has saved change and go with the template, and all others stay', async (t) => {
  const pod = await (await PodNetwork.create(t)).pod(0, { isBusyBox: true });
  const restartWith = async (lines: string) => {
    assert.equal(await pod.cli('config', 'rewrite'), 'OK');
    await pod.terminate();
    pod.variables = { START_SETTINGS: `# startConfig\n${lines}` };
    await pod.start();
    const users = (await pod.cli('acl', 'users')).split('\n').sort().join(' ');
    return [await setting(pod, 'databases'), await setting(pod, 'io-threads'), users];
  };
  pod.write('etc/more.conf', 'io-threads 2');
  await pod.start();
  await pod.cli('config', 'set', 'maxmemory', '123456789');
  await pod.cli('acl', 'setuser', 'saved');
  const all = 'databases 32\ninclude /etc/more.conf\nuser app on nopass +get\n';
  assert.deepEqual(await restartWith(all), ['32', '2', 'app default saved']);
  assert.deepEqual(await restartWith(all), ['32', '2', 'app default saved']);
  assert.deepEqual(await restartWith('databases 20\n'), ['20', '1', 'default saved']);
  assert.deepEqual(await restartWith(''), ['16', '1', 'default saved']);
  assert.equal(await setting(pod, 'maxmemory'), '123456789');
});

test('a file that a kustomization adds to the scripts gives start settings too', async (t) => {
  const pod = await (await PodNetwork.create(t)).pod(0);
  pod.write('hooks/start.conf', 'databases 32\n');
  await pod.start();
  assert.equal(await setting(pod, 'databases'), '32');
});

for (const isBusyBox of [false, true])
  test(`hooks and sidecar work whether Redis or the Secret has the newer password (BusyBox: ${isBusyBox})`, async (t) => {
    const pod = await (await PodNetwork.create(t)).pod(0, { isBusyBox });
    pod.startSidecar();
    await pod.start();
    await open(pod);
    await pod.cli('config', 'rewrite');
    pod.write('auth/password', 'mounted');
    assert.ok(await pod.hook('ready'));
    await until('the mounted password', () => sidecarAccepts(pod, 'mounted'));
    assert.ok(await sidecarAccepts(pod, password));

    await pod.cli('-a', password, 'acl', 'setuser', 'default', '>newest');
    await pod.cli('-a', password, 'config', 'rewrite');
    await until('the added password', () => sidecarAccepts(pod, 'newest'));
    await pod.cli('-a', password, 'config', 'set', 'requirepass', 'newest');
    await pod.cli('-a', 'newest', 'config', 'rewrite');
    assert.ok(await pod.hook('ready'));
    await until('the end of the first password', async () => !(await sidecarAccepts(pod, password)));
    const stopped = pod.hook('stop');
    const subscribers = () => pod.cli('-a', 'newest', 'pubsub', 'numsub', '__understudy__:stopping');
    await until('the sign of the stop hook', async () => (await subscribers()).endsWith('\n1'));
    assert.ok(await stopped);
  });

test('Redis and the sidecar take the certificate of a new CA without a restart, and replication goes on', async (t) => {
  const [network, first, second] = [
    await PodNetwork.create(t),
    await TlsAuthority.create(),
    await TlsAuthority.create(),
  ];
  t.after(() => Promise.all([first.remove(), second.remove()]));
  const [primary, replica] = [await network.pod(0), await network.pod(1, { isBusyBox: true })];
  for (const pod of [primary, replica]) {
    await pod.mountTls(first);
    pod.startSidecar();
    await pod.start();
  }
  await primary.cli('config', 'set', 'repl-diskless-sync-delay', '0');
  await replica.cli('config', 'set', 'masterauth', password);
  await replica.cli('replicaof', primary.host, '6379');
  await until('the link', () => replica.hook('ready'));
  for (const pod of [primary, replica]) {
    await pod.mountTls(second);
    for (const port of ['6379', '6380'])
      await until(`the new certificate on ${port}`, async () => {
        const verified = ['--tls', '--cacert', '/tls/ca.crt', '-p', port];
        return (await pod.exec('redis-cli', ...verified, 'ping')).status === 0;
      });
  }
  assert.match(await primary.cli('info', 'stats'), /sync_full:1\s+sync_partial_ok:0/);
  await primary.cli('client', 'kill', 'type', 'replica');
  await until('a new link', async () => /sync_partial_ok:1/.test(await primary.cli('info', 'stats')));
});
