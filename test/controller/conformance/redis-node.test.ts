import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../controller/ports/secret.ts';
import { leakClients } from '../../support/redis/leaked-clients.ts';
import { startPair } from '../../support/redis/redis-pair.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { redisNodeConformance, type StagedServer } from './redis-node.suite.ts';

const group = 'understudy:conformance';
/** 20 ms for each key: 50 keys load for a second, and connections are served after every 2 MB. */
const slowLoad = { 'key-load-delay': '20000', rdbcompression: 'no' };

redisNodeConformance('real Redis', async () => {
  const pair = await startPair({ settings: slowLoad });
  const nodes: RedisNode[] = [];
  const stops: (() => Promise<void>)[] = [() => pair.stop()];
  const connect = (address: { host: string; port: number; password?: string }) => {
    const { host, port, password } = address;
    const node = new RedisNode({
      host,
      port,
      ...(password !== undefined && { password: new Secret(password) }),
      managedSettings: ['maxmemory'],
      member: { node: 'self', peers: ['peer'] },
      connectionName: group,
    });
    nodes.push(node);
    return node;
  };
  const [primary, replica] = [pair.primary, pair.replica].map((server) => staged(server, connect));
  if (primary === undefined || replica === undefined) throw new Error('a pair has two servers');
  return {
    primary,
    replica,
    inSync: () => inSync([pair.primary, pair.replica]),
    withoutConfigFile: async () => {
      const bare = await RedisServer.start({ password: '', mode: 'no config file' });
      stops.push(() => bare.stop());
      const never = () => Promise.reject(new Error('not for a bare server'));
      return {
        ...primary,
        endpoint: bare.endpoint,
        node: () => connect(bare.endpoint),
        write: never,
        kill: never,
      };
    },
    secrets: [pair.primary.password],
    strike: async () => {
      for (const node of nodes) node.close();
      await Promise.all(stops.map((stop) => stop()));
    },
  };
});

function staged(server: RedisServer, connect: (address: RedisServer['address']) => RedisNode): StagedServer {
  return {
    endpoint: { host: server.host, port: server.port },
    node: () => connect(server.address),
    write: async () => {
      const client = await server.admin();
      return client.incr('written').then(
        () => 'written' as const,
        () => 'refused' as const,
      );
    },
    cutConnections: async () => {
      const admin = await server.admin();
      await admin.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes');
    },
    fillClients: () => leakClients(server),
    kill: () => server.kill(),
    hang: () => server.kill('SIGSTOP'),
    wake: () => server.kill('SIGCONT'),
    startLoading: async () => {
      const admin = await server.admin();
      for (let key = 0; key < 50; key += 1) await admin.setrange(`key:${key}`, 500_000, 'x');
      // The child that sent the replica its copy may not have ended yet.
      await until('a snapshot', () => admin.save().then(Boolean, () => false));
      await server.kill();
      const restarted = server.restart();
      return () => restarted;
    },
    saveSlowly: async () => {
      const admin = await server.admin();
      for (let key = 0; key < 50; key += 1) await admin.set(`key:${key}`, 'x');
      await admin.config('SET', 'rdb-key-save-delay', '20000');
      return async () => undefined;
    },
    changePassword: async () => {
      const admin = await server.admin();
      await admin.config('SET', 'requirepass', 'another');
    },
    spoilReplicationLogin: async () => {
      const admin = await server.admin();
      await admin.config('SET', 'masterauth', 'spoilt');
    },
  };
}

/** The replica has every byte, whichever of the two it is now. */
async function inSync(servers: readonly RedisServer[]): Promise<void> {
  const admins = await Promise.all(servers.map((server) => server.admin()));
  const roles = await Promise.all(admins.map(async (admin) => String((await admin.role())[0])));
  const follower = servers[roles.indexOf('slave')];
  const leader = admins[roles.indexOf('master')];
  if (follower === undefined || leader === undefined) throw new Error(`no pair: ${roles.join(', ')}`);
  await follower.untilLinked();
  await until('the replica to have everything', async () => {
    const pair = await Promise.all(admins.map(async (admin) => (await admin.role()) as unknown[]));
    const offsets = pair.map((role) => Number(role[0] === 'master' ? role[1] : role[4]));
    return offsets[0] === offsets[1];
  });
}
