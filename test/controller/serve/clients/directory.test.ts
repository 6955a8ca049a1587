import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { after, before, test } from 'node:test';
import type { ControllerEvent } from '../../../../controller/loop/pass/controller.ts';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import { healthAnswer } from '../../../../controller/serve/clients/health.ts';
import { answerCommand } from '../../../../controller/serve/sentinel/commands.ts';
import type { Status } from '../../../../crd/status.ts';
import { primaryView, replicaOf } from '../../../reconcilers/group-of.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { simSpec } from '../../../support/world/sim-group.ts';
import { openFailover } from './open-failover.ts';

/** Takes connections, as the Redis of each node does. */
const redis = createServer((socket) => socket.destroy());
before(async () => {
  redis.listen(0, '127.0.0.1');
  await once(redis, 'listening');
});
after(() => redis.close());

const nodesAt = (ports: Readonly<Record<'a' | 'b', number>>) =>
  (['a', 'b'] as const).map((name) => ({ name, redis: { host: '127.0.0.1', port: ports[name] } }));
const ownPort = (): number => (redis.address() as AddressInfo).port;

const spec = simSpec(['a', 'b']);
const key = 'market/quantshift';
/** Far longer than any test: nobody gives up. */
const longestMs = 600_000;

const ruledBy = (primary: string): Status => ({
  epoch: 4,
  currentPrimary: primary,
  nodes: ['a', 'b'].map((name) => ({
    name,
    role: name === primary ? 'primary' : 'replica',
    reachable: true,
  })),
});

function directoryOf(status: Status, { nodes = nodesAt({ a: ownPort(), b: ownPort() }) } = {}) {
  const group = { metadata: { name: 'quantshift' }, spec: { ...spec, nodes } };
  let stored = { key, group, status } as StoredGroup;
  const directory = new Directory({
    store: { keys: () => [key], get: () => stored },
  });
  /** What another controller has written arrives. */
  const written = (seen: Status) => {
    stored = { ...stored, status: seen };
    directory.refresh(key);
  };
  const decided = (seen: Status) =>
    directory.note({
      kind: 'decided',
      key,
      pass: 1,
      situation: { spec: group.spec, observation: { nodes: [] } },
      decision: { status: seen },
    } as unknown as ControllerEvent);
  return { directory, decided, written };
}

test('who asks for the primary right after it has crashed is told of the next one', async () => {
  const { directory, decided } = directoryOf(ruledBy('a'));
  decided(ruledBy('a'));
  assert.equal((await directory.findWithPrimary('quantshift', longestMs))?.primary, 'a');
  directory.note({ kind: 'lost', key, node: 'a' });
  const told = directory.findWithPrimary('quantshift', longestMs);
  decided({ ...ruledBy('a'), transition: openFailover });
  directory.note({ kind: 'promoted', key, pass: 2, node: 'b', epoch: 5 });
  assert.equal((await told)?.primary, 'b');
});

test('a connection that was lost for nothing, or to a replica, changes nothing', async () => {
  const { directory, decided } = directoryOf(ruledBy('a'));
  decided(ruledBy('a'));
  directory.note({ kind: 'lost', key, node: 'b' });
  assert.equal((await directory.findWithPrimary('quantshift', longestMs))?.primary, 'a');
  directory.note({ kind: 'lost', key, node: 'a' });
  // A proxy goes on meanwhile: it would close every connection.
  assert.equal(directory.find('quantshift')?.primary, 'a');
  const told = directory.findWithPrimary('quantshift', longestMs);
  decided(ruledBy('a'));
  assert.equal((await told)?.primary, 'a');
});

test('nobody waits for a group that does not exist, or of which nothing is known', async () => {
  const { directory } = directoryOf({});
  assert.equal(await directory.findWithPrimary('birds', longestMs), undefined);
  assert.equal((await directory.findWithPrimary('quantshift', longestMs))?.primary, undefined);
});

test('clients of a controller that does not lead hear of a new primary, too', () => {
  const { directory, written } = directoryOf(ruledBy('a'));
  const heard: string[] = [];
  directory.onMove(({ from, to }) => heard.push(`${from} to ${to}`));
  written(ruledBy('a'));
  written({ ...ruledBy('a'), transition: openFailover });
  written(ruledBy('b'));
  assert.deepEqual(heard, ['a to b']);
});

test('a controller that does not lead names the new primary while the change still waits for the programs', () => {
  const { directory, written } = directoryOf(ruledBy('a'));
  written({ ...ruledBy('a'), transition: openFailover });
  assert.equal(directory.find('quantshift')?.primary, undefined);
  written({ ...ruledBy('b'), transition: openFailover });
  assert.equal(directory.find('quantshift')?.primary, 'b');
});

test('nobody is named who takes no connections, though no controller has noticed yet', async () => {
  const nodes = nodesAt({ a: await freePort(), b: ownPort() });
  const { directory, written } = directoryOf(ruledBy('a'), { nodes });
  const told = directory.findWithPrimary('quantshift', longestMs);
  written({ ...ruledBy('a'), transition: openFailover });
  written(ruledBy('b'));
  assert.equal((await told)?.primary, 'b');
});

test('a controller that no longer leads tells its clients of a move that another one made', () => {
  const { directory, decided, written } = directoryOf(ruledBy('a'));
  const heard: string[] = [];
  directory.onMove(({ from, to }) => heard.push(`${from} to ${to}`));
  decided(ruledBy('a'));
  directory.clear();
  written(ruledBy('b'));
  written(ruledBy('b'));
  assert.deepEqual(heard, ['a to b']);
});

test('a probe counts only until status names another primary', () => {
  const moving = { ...ruledBy('a'), transition: { ...openFailover, kind: 'Switchover' } } as const;
  const { directory, written } = directoryOf(ruledBy('a'));
  assert.deepEqual(directory.needingProbe(), []);
  written(moving);
  const [stored] = directory.needingProbe();
  assert.ok(stored);
  written(ruledBy('b'));
  directory.probed(stored, [
    { name: 'a', redis: primaryView() },
    { name: 'b', redis: replicaOf('a') },
  ]);
  assert.equal(directory.find('quantshift')?.primary, 'b');
});

test('groups of the same name in two namespaces are not taken for each other', () => {
  const keys = ['live/quantshift', 'trial/quantshift', 'live/birds'];
  const get = (key: string) =>
    ({ key, group: { metadata: { name: key.split('/')[1] }, spec }, status: ruledBy('a') }) as StoredGroup;
  const directory = new Directory({ store: { keys: () => keys, get } });
  assert.deepEqual(
    directory.groups().map(({ name }) => name),
    ['live/quantshift', 'trial/quantshift', 'birds'],
  );
  assert.equal(directory.find('quantshift'), undefined);
  assert.equal(directory.find('trial/quantshift')?.key, 'trial/quantshift');
  assert.equal(directory.find('live/birds')?.name, 'birds');
});

test('finding one group among a thousand reads only that one from the store', () => {
  const keys = Array.from({ length: 1_000 }, (_, index) => `market/group-${index}`);
  const read = new Set<string>();
  const get = (key: string) => {
    read.add(key);
    return {
      key,
      group: { metadata: { name: key.split('/')[1] }, spec },
      status: ruledBy('a'),
    } as StoredGroup;
  };
  const directory = new Directory({ store: { keys: () => keys, get } });
  assert.equal(directory.find('group-7')?.primary, 'a');
  assert.equal(directory.find('market/group-7')?.name, 'group-7');
  assert.deepEqual([...read], ['market/group-7']);
});

test('a query and a proxy check that come before the groups have been read wait for them', async () => {
  const group = {
    metadata: { name: 'quantshift' },
    spec: { ...spec, nodes: nodesAt({ a: ownPort(), b: 1 }) },
  };
  const groups = new Map<string, StoredGroup>();
  const { promise: firstRead, resolve } = Promise.withResolvers<void>();
  const store = { keys: () => [...groups.keys()], get: (name: string) => groups.get(name) };
  const directory = new Directory({ store, firstRead });
  const desk = { directory, peers: () => [], password: async () => undefined };
  const told = answerCommand(desk as never, {} as never, ['SENTINEL', 'MASTERS']);
  const checked = healthAnswer(directory, '/quantshift/a/primary');
  await new Promise(setImmediate);
  groups.set(key, { key, group, status: ruledBy('a') } as StoredGroup);
  resolve();
  assert.match(JSON.stringify(await told), /"quantshift"/);
  assert.equal((await checked)?.status, 200);
});
