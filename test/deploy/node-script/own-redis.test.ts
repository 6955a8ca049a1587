/** Which server on Redis's port a node's scripts take for the node's own. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group, type NodeStage } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'redis-server.service';
const run = `root/run/understudy/${group}`;
const [own, second, virtual] = ['10.92.3.27', '10.92.4.27', '10.92.3.30'];
const [mainPid, childPid, strangerPid] = [640, 641, 6400];
const container = { ExecStart: '{ path=/usr/bin/docker ; argv[]=/usr/bin/docker run redis ; }' };

interface Machine {
  /** The owner of each address that listens on Redis's port. */
  readonly sockets: Readonly<Record<string, number>>;
  readonly properties?: Readonly<Record<string, string>>;
  /** The run ID of the server at each address. */
  readonly runIds?: Readonly<Record<string, string>>;
  readonly peer?: string;
}

async function setUp(stage: NodeStage, machine: Machine): Promise<void> {
  const { sockets, properties, runIds = {}, peer = '10.92.3.28:6379' } = machine;
  await stage.put(`root/etc/understudy/${group}.conf`, `redis-unit ${unit}\naddress eth0,${virtual}/24\n`);
  await stage.put(`${run}/terms`, `abc 3 6379 ${peer},0.0.0.0:3\n`);
  await stage.put('state/own-addresses', `${virtual} ${own} ${second} fd00::27\n`);
  await stage.put(`root/sys/fs/cgroup/system.slice/${unit}/cgroup.procs`, `${childPid}\n`);
  await stage.unit(unit, 'active', {
    MainPID: String(mainPid),
    ExecStart: '{ path=/usr/bin/redis-server ; argv[]=/usr/bin/redis-server /etc/redis/redis.conf ; }',
    ...properties,
  });
  const lines = Object.entries(sockets).map(
    ([address, pid]) => `LISTEN 0 511 ${address}:6379 *:* users:(("server",pid=${pid},fd=6))\n`,
  );
  await stage.put('state/listeners', lines.join(''));
  const replies = Object.entries(runIds).map(([address, id]) => `${address}) echo run_id:${id} ;;`);
  await stage.command('redis-cli', `#!/bin/sh\ncase $2 in ${replies.join(' ')} *) exit 1 ;; esac\n`);
}

const cache = { '127.0.0.1': strangerPid };
const cases: readonly (readonly [what: string, found: string | undefined, machine: Machine])[] = [
  ['loopback for a Redis on all addresses', '127.0.0.1', { sockets: { '0.0.0.0': mainPid } }],
  ["the unit's Redis beside a cache on loopback", own, { sockets: { ...cache, [own]: mainPid } }],
  ['a Redis that a script of the unit has started', own, { sockets: { ...cache, [own]: childPid } }],
  ['IPv6 if IPv4 belongs to another server', '::1', { sockets: { ...cache, '[::]': mainPid } }],
  ['an IPv6 address of the machine', 'fd00::27', { sockets: { '[fd00::27]': mainPid } }],
  ["the machine's address, not the virtual IP", own, { sockets: { [virtual]: mainPid, [own]: mainPid } }],
  ['nothing while Redis does not listen yet', undefined, { sockets: { '0.0.0.0': strangerPid } }],
  [
    'nothing while the unit is down',
    undefined,
    { sockets: { '0.0.0.0': strangerPid }, properties: { ...container, ActiveState: 'failed' } },
  ],
  ['a container on all addresses', '127.0.0.1', { sockets: { '*': strangerPid }, properties: container }],
  [
    'a container behind NAT beside a cache on loopback',
    own,
    { sockets: cache, properties: container, runIds: { '127.0.0.1': 'cc', [own]: 'aa', [second]: 'aa' } },
  ],
  [
    'nothing if either of two servers may be the container',
    undefined,
    { sockets: {}, properties: container, runIds: { [own]: 'aa', [second]: 'bb' } },
  ],
  ['no cache on loopback while the container starts', undefined, { sockets: cache, properties: container }],
  [
    'a container on loopback if its peers are there too',
    '127.0.0.1',
    { sockets: cache, properties: container, peer: '127.0.0.1:6380' },
  ],
];

onShells("the search for a node's Redis", (stage) => {
  for (const [what, found, machine] of cases)
    it(`finds ${what}`, async () => {
      await setUp(stage(), machine);
      const { stdout, stderr } = await stage().run(['locate-redis', group]);
      assert.deepEqual([stdout, stderr], [found === undefined ? '' : `${found} 6379\n`, '']);
    });

  it('is repeated when the lease expires, since another server may have the address by then', async () => {
    await setUp(stage(), { sockets: { '0.0.0.0': mainPid } });
    const log = `#!/bin/sh\necho "$*" >>'${stage().folder}/state/asked'\necho master\n`;
    await stage().command('redis-cli', log);
    await stage().put(`${run}/lease`, '1005.00\n');
    await stage().put('state/after/100300', `sed -i 's/0.0.0.0/${own}/' state/listeners\n`);
    await stage().put('state/after/100600', `rm ${run}/terms\n`);
    await stage().run(['watch', group]);
    const closed = (await stage().get('state/asked'))?.match(/(?<=^-h )\S+(?= .* config set )/gm);
    assert.deepEqual(new Set(closed), new Set([own]));
  });

  it('goes on after the lease has expired, so that a replica can extend it again', async () => {
    await setUp(stage(), { sockets: {} });
    await stage().command('redis-cli', `#!/bin/sh\necho "$*" >>'${stage().folder}/state/asked'\n`);
    await stage().put(`${run}/lease`, '990.00\n');
    await stage().put('state/after/100200', 'rm state/listeners\n');
    await stage().put('state/after/100600', `rm ${run}/terms\n`);
    await stage().run(['watch', group]);
    assert.match((await stage().get('state/asked')) ?? '', /^-h 127\.0\.0\.1 .*info replication$/m);
  });

  it('keeps the watchdog from any other server, and shows that to a probe', async () => {
    await setUp(stage(), { sockets: cache });
    await stage().command('redis-cli', `#!/bin/sh\necho "$*" >>'${stage().folder}/state/asked'\n`);
    await stage().put(`${run}/lease`, '990.00\n');
    await stage().put('state/after/100200', `mv ${run}/terms ${run}/last-terms\n`);
    await stage().run(['watch', group]);
    assert.doesNotMatch((await stage().get('state/asked')) ?? '', /127\.0\.0\.1/);

    await stage().put(`${run}/terms`, (await stage().get(`${run}/last-terms`)) ?? '');
    const [pid = ''] = (await stage().get(`${run}/started`))?.split(' ') ?? [];
    await stage().unit(`understudy-lease-${group}.service`, 'active', { MainPID: pid });
    assert.match((await stage().run(['observe', group, unit])).stdout, /^lease .* finds-no-redis/m);
  });
});
