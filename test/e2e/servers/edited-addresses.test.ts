import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { freePort } from '../../support/redis/free-port.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { TlsAuthority } from '../../support/redis/tls-authority.ts';
import { RealGroup } from './real-group.ts';

interface Address {
  readonly host: string;
  readonly port: number;
}

/** The addresses of a and b, and any other fields of the spec that go with them. */
interface Edit {
  readonly addresses: readonly Address[];
  readonly spec?: object;
}

const failover = { fencing: 'BestEffort', unreachableAfterSeconds: 2, stoppedGraceSeconds: 0 };

function apply(group: RealGroup, { addresses, spec }: Edit, primary = 'a'): void {
  const nodes = group.nodes.map(({ name }, at) => ({ name, redis: addresses[at] }));
  group.writeGroup({ primary, nodes, failover, ...spec });
}

async function servers(t: TestContext): Promise<RealGroup> {
  const all = ['bind 127.0.0.1 127.0.0.2', 'protected-mode no', 'save 3600 1000000'];
  const group = await RealGroup.withoutController(t, { config: { all }, spec: { failover } });
  await group.b.untilLinked();
  return group;
}

/** Waits until the primary would answer NOREPLICAS if it lost its standby. */
async function untilFenced(group: RealGroup): Promise<void> {
  await group.untilCondition('ReplicaInSync', 'InSync');
  await group.untilGuard(true);
  await group.until('the write fence', async () => (await group.a.info('min_slaves_good_slaves')) === '1');
}

async function fencedGroup(t: TestContext): Promise<RealGroup> {
  const group = await servers(t);
  group.startController();
  await untilFenced(group);
  return group;
}

/** Redis cannot rename its snapshot onto a folder. Returns the cure. */
async function failSaves(group: RealGroup, stopsWrites: 'yes' | 'no'): Promise<() => Promise<void>> {
  const { a } = group;
  const file = join(a.directory, 'dump.rdb');
  // A new connection of the test would wait for a PING, which gets MISCONF.
  const client = await a.admin();
  const shows = (line: string) =>
    group.until(line, async () => (await client.info('persistence')).includes(line));
  const save = async (result: string): Promise<void> => {
    await shows('rdb_bgsave_in_progress:0');
    await client.bgsave();
    await shows(`rdb_last_bgsave_status:${result}`);
  };
  await a.call('CONFIG', 'SET', 'stop-writes-on-bgsave-error', stopsWrites);
  await rm(file, { force: true });
  await mkdir(file);
  await save('err');
  return () => rm(file, { recursive: true }).then(() => save('ok'));
}

/**
 * Writes to `server` during `work`, and returns the errors. A pause holds a client from its first write on,
 * so only a new one would see NOREPLICAS while the standby reconnects. Hence the writers take turns.
 */
async function errorsDuring(server: RedisServer, work: () => Promise<unknown>): Promise<string[]> {
  const idle = await Promise.all(Array.from({ length: 200 }, () => server.admin()));
  const errors = new Set<string>();
  const writes: Promise<unknown>[] = [];
  const timer = setInterval(() => {
    const client = idle.pop();
    const write = client?.incr('orders').catch(({ message }) => errors.add(message));
    if (client && write) writes.push(write.then(() => idle.push(client)));
  }, 1);
  await work().finally(() => clearInterval(timer));
  await Promise.all(writes);
  return [...errors];
}

async function untilLinkedAt(group: RealGroup, replica: RedisServer, { host, port }: Address): Promise<void> {
  // A name is replaced by its IP address, so that Redis needs no DNS.
  const expected = `${host === 'localhost' ? '127.0.0.1' : host} ${port} up`;
  await group.until(`${replica.name} to replicate from ${expected}`, async () => {
    const fields = ['master_host', 'master_port', 'master_link_status'].map((name) => replica.info(name));
    return (await Promise.all(fields)).join(' ') === expected;
  });
}

/**
 * Opens a tunnel on loopback. The server must seem to have an address outside 127.0.0.0/8, as on another
 * machine. So the tunnel turns the one that it reports into 0.0.0.0, which leads to it past the tunnel.
 */
async function tunnelTo(t: TestContext, { port }: RedisServer): Promise<Address> {
  const tunnel = createServer({ noDelay: true }, (client) => {
    const server = connect({ port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1');
    client.on('error', () => {}).on('close', () => server.destroy());
    server.on('error', () => {}).on('close', () => client.destroy());
    client.pipe(server).on('data', (text: string) => {
      client.write(text.replaceAll(`laddr=127.0.0.1:${port}`, `laddr=0.0.0.0:${port}  `), 'latin1');
    });
  });
  await once(tunnel.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void tunnel.close());
  return { host: '127.0.0.1', port: (tunnel.address() as AddressInfo).port };
}

async function withTls(t: TestContext, { nodes }: RealGroup): Promise<Edit> {
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const { certificateFile, keyFile } = await authority.issue('IP:127.0.0.1');
  const settings = {
    'tls-cert-file': certificateFile,
    'tls-key-file': keyFile,
    'tls-ca-cert-file': authority.certificateFile,
    'tls-auth-clients': 'no',
  };
  const addresses: Address[] = [];
  for (const node of nodes) {
    const port = await freePort();
    for (const setting of Object.entries({ ...settings, 'tls-port': port }))
      await node.call('CONFIG', 'SET', ...setting);
    addresses.push({ host: node.host, port });
  }
  return { addresses, spec: { redis: { tls: { caFrom: { file: authority.certificateFile } } } } };
}

const onHosts = ({ nodes }: RealGroup, ...hosts: string[]): Edit => ({
  addresses: nodes.map(({ port }, at) => ({ host: hosts[at] ?? '', port })),
});

const tunnels = async (t: TestContext, { nodes }: RealGroup): Promise<Edit> => ({
  addresses: await Promise.all(nodes.map((node) => tunnelTo(t, node))),
});

const edits: Record<string, (t: TestContext, group: RealGroup) => Edit | Promise<Edit>> = {
  "the primary's address is edited": (_, group) => onHosts(group, '127.0.0.2', '127.0.0.1'),
  'both addresses are edited': (_, group) => onHosts(group, '127.0.0.2', '127.0.0.2'),
  'names replace the IP addresses': (_, group) => onHosts(group, 'localhost', 'localhost'),
  'TLS is turned on': withTls,
  'tunnels are put in between': tunnels,
};

for (const [what, editOf] of Object.entries(edits))
  for (const isSick of [false, true])
    test(`if ${what}${isSick ? " while the primary's saves fail" : ''}, no write fails and both directions use the spec's addresses`, async (t) => {
      const group = await fencedGroup(t);
      const { a, b } = group;
      const edit = await editOf(t, group);
      const [ofA = assert.fail(), ofB = assert.fail()] = edit.addresses;
      if (isSick) await failSaves(group, 'no');
      const errors = await errorsDuring(a, async () => {
        const { observedGeneration: before } = await group.status();
        apply(group, edit);
        await group.untilStatus('the edit', ({ observedGeneration }) => observedGeneration !== before);
        await untilLinkedAt(group, b, ofA);
        await group.untilCondition('ReplicaInSync', 'InSync');
      });
      assert.deepEqual(errors, []);
      assert.equal(await a.info('sync_full'), '1');
      await untilFenced(group);

      const orders = await a.call('GET', 'orders');
      apply(group, edit, 'b');
      await group.untilPrimary(b);
      await untilLinkedAt(group, a, ofB);
      assert.equal(await b.call('GET', 'orders'), orders);
      assert.doesNotMatch(a.log, /MASTER 0\.0\.0\.0/);
      assert.doesNotMatch(group.log, /ReplicationAddressDiffers|CandidateNotReplica/);
    });

test('a new address that leads nowhere from the standby costs one pause, also in an edit of both', async (t) => {
  const group = await fencedGroup(t);
  const { a, b } = group;
  const edit = await withTls(t, group);
  const redis = { ...(edit.spec as { redis: object }).redis, config: { 'tls-replication': 'no' } };
  const errors = await errorsDuring(a, async () => {
    apply(group, { ...edit, spec: { redis } });
    await group.until('the finding', ({ findings }) =>
      findings?.find(({ reason }) => reason === 'ReplicationAddressDiffers'),
    );
  });
  assert.deepEqual(errors, []);
  await untilLinkedAt(group, b, a.endpoint);
  assert.equal(await a.info('sync_partial_ok'), '1');
});

/** Edits both addresses while the primary refuses new replicas, and waits until the controller has seen that. */
async function editWhileSick(t: TestContext, sicken: (group: RealGroup) => Promise<unknown>) {
  const group = await fencedGroup(t);
  await group.a.fill(3);
  const { observedGeneration: before } = await group.status();
  await sicken(group);
  apply(group, onHosts(group, '127.0.0.2', '127.0.0.2'));
  await group.untilStatus('the edit', ({ observedGeneration }) => observedGeneration !== before);
  assert.equal(await group.b.info('master_link_status'), 'up');
  return group;
}

const sicknesses: Record<string, (group: RealGroup) => Promise<unknown>> = {
  'cannot save': (group) => failSaves(group, 'no'),
  'is at maxclients': ({ a }) => a.call('CONFIG', 'SET', 'maxclients', 1),
};

for (const [what, sicken] of Object.entries(sicknesses))
  test(`a standby that is still at the former address takes over from a primary that ${what}`, async (t) => {
    const group = await editWhileSick(t, sicken);
    await group.a.kill();
    await group.untilPrimary(group.b);
    assert.equal(await group.b.keys(), 3);
  });

test('a standby stays at the former address while the primary refuses replicas, and moves afterwards', async (t) => {
  const group = await fencedGroup(t);
  const { a, b } = group;
  // A standby that is never promoted keeps the controller from leaving the sick primary.
  await b.call('CONFIG', 'SET', 'replica-priority', 0);
  const cure = await failSaves(group, 'yes');
  apply(group, onHosts(group, '127.0.0.2', '127.0.0.2'));
  await group.until('both addresses on record', ({ internal }) => internal?.replicationAddresses);
  await untilLinkedAt(group, b, a.endpoint);
  await cure();
  await untilLinkedAt(group, b, { host: '127.0.0.2', port: a.port });
  await group.untilStatus('no address on record', ({ internal }) => !internal?.replicationAddresses);
});

test('a primary that cannot save hands over to a standby that knows it by name', async (t) => {
  const group = await servers(t);
  const { a, b } = group;
  await b.call('REPLICAOF', 'localhost', a.port);
  await b.untilLinked();
  await failSaves(group, 'no');
  group.startController();
  await group.untilCondition('ReplicaInSync', 'InSync');
  apply(group, onHosts(group, '127.0.0.1', '127.0.0.1'), 'b');
  await group.untilPrimary(b);
  await untilLinkedAt(group, a, b.endpoint);
});

test('a standby that knows its primary by the name in the spec gets its IP address without a failed write', async (t) => {
  const group = await servers(t);
  const { a, b } = group;
  await b.call('REPLICAOF', 'localhost', a.port);
  await b.untilLinked();
  apply(group, onHosts(group, 'localhost', 'localhost'));
  const errors = await errorsDuring(a, async () => {
    group.startController();
    await untilLinkedAt(group, b, a.endpoint);
    await untilFenced(group);
  });
  assert.deepEqual(errors, []);
});
