import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, before, test } from 'node:test';
import { Redis } from 'ioredis';
import type { StoredGroup } from '../../../controller/ports/store.ts';
import { Directory } from '../../../controller/serve/clients/directory.ts';
import { SentinelServer } from '../../../controller/serve/sentinel/server.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { simSpec } from '../../support/world/sim-group.ts';

const host = '127.0.0.1';
let servers: RedisServer[];
let ours: SentinelServer;
let ports: [real: number, own: number];

before(async () => {
  const primary = await RedisServer.start({ password: '' });
  const replica = await RedisServer.start({ password: '', replicaOf: primary.endpoint });
  const config = [
    `sentinel monitor g ${host} ${primary.port} 1`,
    `sentinel known-replica g ${host} ${replica.port}`,
  ];
  const real = await RedisServer.start({ password: '', mode: 'sentinel', config });
  servers = [primary, replica, real];
  const nodes = [primary, replica].map(({ name, endpoint }) => ({ name, redis: endpoint }));
  const group = { metadata: { name: 'g' }, spec: { ...simSpec(['a', 'b']), nodes } };
  const stored = { key: 'g', group, status: { currentPrimary: primary.name } } as StoredGroup;
  const nothing = async () => undefined;
  ours = new SentinelServer({
    directory: new Directory({ store: { keys: () => ['g'], get: () => stored } }),
    version: '7.0.15',
    peers: () => [],
    password: nothing,
    failover: nothing,
  });
  ports = [real.port, await ours.listen(host, 0)];
});
after(() => Promise.all([ours.close(), ...servers.map((server) => server.stop())]));

/** The bytes that a new connection gets for these commands, with only the code of each error. */
async function replies(port: number, protocol: number, commands: string): Promise<string> {
  const socket = connect({ host, port }).setEncoding('utf8');
  let text = '';
  socket.on('data', (more) => {
    text += more;
  });
  // The reply to UNSUBSCRIBE repeats its word. The Sentinel of 6.2 takes none after PING.
  socket.write(`HELLO ${protocol};UNSUBSCRIBE start;${commands};UNSUBSCRIBE finish;`.replaceAll(';', '\r\n'));
  await until(`the replies to ${commands}`, async () => /finish\r\n:\d+\r\n$/.test(text)).finally(() =>
    socket.destroy(),
  );
  return text.slice(text.indexOf('start\r\n') + 7).replace(/^(-[A-Z]+) .*/gm, '$1');
}

const alike = [
  'CLIENT TRACKING ON OPTIN;CLIENT CACHING YES;CLIENT GETREDIR;client tracking off;CLIENT GETREDIR',
  'CLIENT TRACKING ON BCAST PREFIX a NOLOOP;CLIENT TRACKING maybe',
  'CLIENT GETNAME;CLIENT SETNAME bot;CLIENT GETNAME',
  'CLIENT REPLY SKIP;ROLE;PING;CLIENT REPLY OFF;ROLE;CLIENT REPLY ON',
  'CLIENT MAINT_NOTIFICATIONS ON;SELECT 0;READONLY;CONFIG GET timeout;CLUSTER SLOTS;ECHO a;HELLO 4',
  'ACL WHOAMI;ROLE;PING;COMMAND INFO nothing',
  'UNSUBSCRIBE;PUNSUBSCRIBE;SUBSCRIBE +switch-master +slave;PSUBSCRIBE *x;PING;UNSUBSCRIBE +slave',
  'SENTINEL get-master-addr-by-name g;SENTINEL get-master-addr-by-name x;SENTINEL sentinels g;SENTINEL master x',
];
/** Their values differ, or older Sentinels lack them. */
const sameKind = [
  ...[
    'NO-EVICT ON',
    'NO-TOUCH ON',
    'SETINFO LIB-NAME a',
    'CAPA redirect',
    'ID',
    'INFO',
    'LIST',
    'TRACKINGINFO',
  ].map((args) => `CLIENT ${args}`),
  ...['COMMAND', 'COMMAND COUNT', 'COMMAND DOCS', 'COMMAND LIST', 'INFO', 'HELLO', 'SENTINEL myid'],
];

for (const protocol of [2, 3]) {
  const both = (commands: string) => Promise.all(ports.map((port) => replies(port, protocol, commands)));
  for (const commands of alike)
    test(`${commands} is answered as by a real Sentinel, in RESP${protocol}`, async () => {
      const [real, own] = await both(commands);
      assert.equal(own, real);
    });

  test(`other greetings get the same kind of reply as from a real Sentinel, in RESP${protocol}`, async () => {
    for (const command of sameKind) {
      // A verbatim string is a string to every client.
      const [real, own] = (await both(command)).map((text) => text.charAt(0).replace('=', '$'));
      assert.ok(own !== '-' && [own, '-'].includes(real), `${command}: ${own} instead of ${real}`);
    }
  });
}

test('a primary and a replica have every field that a real Sentinel gives them', async (t) => {
  const clients = ports.map((port) => new Redis({ host, port, protocol: 2, enableReadyCheck: false }));
  for (const client of clients) t.after(() => client.disconnect());
  for (const args of [['masters'], ['replicas', 'g']]) {
    const lists = (await Promise.all(
      clients.map((client) => client.call('SENTINEL', ...args)),
    )) as string[][][];
    const [real, own] = lists.map(([fields]) => fields?.filter((_, at) => at % 2 === 0));
    assert.deepEqual(own, real);
  }
});
