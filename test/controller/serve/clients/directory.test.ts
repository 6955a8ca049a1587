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
import { simSpec } from '../../../support/world/sim-group.ts';
import { openFailover } from './open-failover.ts';

/** Takes connections, as the Redis of each node does. */
let connections = 0;
const redis = createServer((socket) => {
  connections += 1;
  socket.destroy();
});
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
const patience = { briefMs: 600_000, maxMs: 600_000 };

const ruledBy = (primary: string): Status => ({
  epoch: 4,
  currentPrimary: primary,
  nodes: ['a', 'b'].map((name) => ({
    name,
    role: name === primary ? 'primary' : 'replica',
    reachable: true,
  })),
});

function directoryOf(status: Status, { isStale = false } = {}) {
  const nodes = nodesAt({ a: ownPort(), b: ownPort() });
  const group = { metadata: { name: 'quantshift' }, spec: { ...spec, nodes } };
  let stored = { key, group, status } as StoredGroup;
  const directory = new Directory({
    store: { keys: () => [key], get: () => stored },
    isStale: () => isStale,
  });
  /** What another controller has written arrives. */
  const written = (seen: Status) => {
    stored = { ...stored, status: seen };
    directory.refresh(key);
  };
  const decided = (seen: Status, observation: object = { nodes: [] }) =>
    directory.note({
      kind: 'decided',
      key,
      pass: 1,
      situation: { spec: group.spec, observation, now: 100 },
      decision: { status: seen },
    } as unknown as ControllerEvent);
  const desk = { directory, peers: () => [], password: async () => undefined };
  const ask = (line: string) => answerCommand(desk as never, {} as never, line.split(' '));
  return { directory, decided, written, ask };
}

test('who asks for the primary right after it has crashed is told of the next one', async () => {
  const { directory, decided } = directoryOf(ruledBy('a'));
  decided(ruledBy('a'));
  assert.equal((await directory.findWithPrimary('quantshift', patience))?.primary, 'a');
  directory.note({ kind: 'lost', key, node: 'a' });
  const answer = directory.findWithPrimary('quantshift', patience);
  decided({ ...ruledBy('a'), transition: openFailover });
  directory.note({ kind: 'promoted', key, pass: 2, node: 'b', epoch: 5 });
  assert.equal((await answer)?.primary, 'b');
});

test('a connection that was lost for nothing, or to a replica, changes nothing', async () => {
  const { directory, decided } = directoryOf(ruledBy('a'));
  decided(ruledBy('a'));
  directory.note({ kind: 'lost', key, node: 'b' });
  assert.equal((await directory.findWithPrimary('quantshift', patience))?.primary, 'a');
  directory.note({ kind: 'lost', key, node: 'a' });
  // A proxy goes on meanwhile: it would close every connection.
  assert.equal(directory.find('quantshift')?.primary, 'a');
  const answer = directory.findWithPrimary('quantshift', patience);
  decided(ruledBy('a'));
  assert.equal((await answer)?.primary, 'a');
});

test('a probe from before the crash, or one whose replica has not noticed it, does not end the wait', async () => {
  const probe = (redis: object, begunAt: number) => ({
    begunAt,
    nodes: [
      { name: 'a', redis },
      { name: 'b', redis: replicaOf('a') },
    ],
  });
  for (const seen of [probe(primaryView(), -60_000), probe({ state: 'refused' }, 100)]) {
    const { directory, decided } = directoryOf(ruledBy('a'));
    directory.note({ kind: 'lost', key, node: 'a' });
    decided(ruledBy('a'), seen);
    const answer = directory.findWithPrimary('quantshift', patience);
    await directory.findWithPrimary('birds', patience);
    directory.note({ kind: 'promoted', key, pass: 2, node: 'b', epoch: 5 });
    assert.equal((await answer)?.primary, 'b');
  }
});

test('a query opens no connection to Redis', async () => {
  const { ask } = directoryOf(ruledBy('a'));
  for (const query of ['get-master-addr-by-name quantshift', 'master quantshift', 'masters'])
    assert.match(JSON.stringify(await ask(`SENTINEL ${query}`)), /127\.0\.0\.1/);
  assert.equal(connections, 0);
});

const replacing = (role: 'primary' | 'unknown'): Status => ({
  ...ruledBy('a'),
  nodes: [{ name: 'a', role, reachable: role !== 'unknown' }],
  transition: openFailover,
});

test('while an unreachable primary is being replaced, every query gets it', async () => {
  const { ask } = directoryOf(replacing('unknown'));
  const queries = ['get-master-addr-by-name quantshift', 'master quantshift', 'masters'];
  const [address, one, all] = await Promise.all(queries.map((query) => ask(`SENTINEL ${query}`)));
  assert.deepEqual(address, ['127.0.0.1', String(ownPort())]);
  assert.partialDeepStrictEqual(one, { fields: { port: String(ownPort()), flags: 'master' } });
  assert.deepEqual(all, [one, { fields: { ...(one as { fields: object }).fields, name: key } }]);
});

test('a replaced primary that still answers is not named: the query waits on, and the list calls it down', async () => {
  const { directory, written, ask } = directoryOf(replacing('primary'));
  const answer = directory.findWithPrimary('quantshift', { ...patience, briefMs: 0 });
  const down = { name: 'quantshift', port: '0', flags: 's_down,o_down,master,disconnected' };
  assert.partialDeepStrictEqual(await ask('SENTINEL masters'), [{ fields: down }]);
  written(ruledBy('b'));
  assert.equal((await answer)?.primary, 'b');
});

test('a controller that cannot tell sends clients to the next one, and denies no group', async () => {
  const { ask } = directoryOf({}, { isStale: true });
  const queries = ['get-master-addr-by-name', 'master'].flatMap((one) => [
    `${one} quantshift`,
    `${one} birds`,
  ]);
  const asked = [...queries, 'replicas birds', 'sentinels birds'].map((query) => ask(`SENTINEL ${query}`));
  for (const reply of await Promise.all(asked)) assert.match(JSON.stringify(reply), /^{"error":"IDONTKNOW /);
});

test('a group that does not exist is denied without a wait', async () => {
  const { ask } = directoryOf(ruledBy('a'));
  assert.equal(await ask('SENTINEL get-master-addr-by-name birds'), null);
  assert.deepEqual(await ask('SENTINEL master birds'), { error: 'ERR No such master with that name' });
});

test('clients of a controller that does not lead hear of a new primary, too', () => {
  const { directory, written } = directoryOf(ruledBy('a'));
  const heard: string[] = [];
  directory.on('move', ({ from, to }) => heard.push(`${from} to ${to}`));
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

test('a controller that no longer leads tells its clients of a move that another one made', () => {
  const { directory, decided, written } = directoryOf(ruledBy('a'));
  const heard: string[] = [];
  directory.on('move', ({ from, to }) => heard.push(`${from} to ${to}`));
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
  const answer = answerCommand(desk as never, {} as never, ['SENTINEL', 'MASTERS']);
  const checked = healthAnswer(directory, '/quantshift/a/primary');
  await new Promise(setImmediate);
  groups.set(key, { key, group, status: ruledBy('a') } as StoredGroup);
  resolve();
  assert.match(JSON.stringify(await answer), /"quantshift"/);
  assert.equal((await checked)?.status, 200);
});

const full = primaryView({ writeBlock: 'memory' });
for (const [path, a, b, text] of [
  ['a/writable', primaryView(), replicaOf('a'), /^a: primary$/],
  ['a/writable', full, replicaOf('a'), /^a: primary\n.*maxmemory/],
  ['a/working', full, replicaOf('a'), /^a: primary\n.*maxmemory/],
  ['b/writable', full, replicaOf('a'), /^b: replica\nWrites go to another node\.$/],
  ['b/primary', full, replicaOf('a'), /^b: replica\nWrites go to another node\.$/],
  ['a/replica', full, replicaOf('a'), /^a: primary\nWrites go to this node\.$/],
  ['b/read-only', full, replicaOf('a', { link: 'syncing' }), /\n.*no current copy/],
  ['b/linked?lag=1', primaryView({ offset: 90 }), replicaOf('a', { offset: 40 }), /\n.* 50 bytes behind/],
] as const)
  test(`the answer to /${path} reads ${text}`, async () => {
    const { directory, decided } = directoryOf(ruledBy('a'));
    decided(ruledBy('a'), { nodes: Object.entries({ a, b }).map(([name, redis]) => ({ name, redis })) });
    assert.match((await healthAnswer(directory, `/quantshift/${path}`))?.text ?? '', text);
  });
