/** The controller and both nodes are far from each other, with TLS and many clients. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { until } from '../../../support/redis/until.ts';
import { monotonicMs } from '../../lab/bot-log.ts';
import { nodeNames, redisUnit } from '../group-document.ts';
import { leadsWith } from '../installation.ts';
import { longestPauseMs } from '../longest-pause.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';
import { changesOf } from '../verdict.ts';
import { outlasts } from './network.ts';

const tlsPort = 6380;
const clients = 3_000;
/** docs/guarantees.md: for how long a primary may refuse writes when it loses its standby. */
const refusalMs = 5_000;

/** The commands that begin and end each. */
const standbyOutages = {
  'stopped standby': [`systemctl stop ${redisUnit}`, `systemctl start ${redisUnit}`],
  'hung standby': [`systemctl kill -s STOP ${redisUnit}`, `systemctl kill -s CONT ${redisUnit}`],
} as const;

/** The group and the replication use the TLS port. Bots and writers keep the plain one. */
async function useTls(stage: Stage): Promise<void> {
  const { lab } = stage;
  const authority = await TlsAuthority.create();
  const caFile = join(stage.folder, 'ca.crt');
  writeFileSync(caFile, await authority.pem());
  for (const [index, node] of nodeNames.entries()) {
    const { certificateFile, keyFile } = await authority.issue(`IP:${lab.address(node)},IP:127.0.0.1`);
    const files = { 'tls-cert-file': certificateFile, 'tls-key-file': keyFile, 'tls-ca-cert-file': caFile };
    for (const [name, file] of Object.entries(files))
      await lab.console(node, ['sh', '-c', `cat >/etc/redis/${name}`], { input: readFileSync(file, 'utf8') });
    const settings = [
      ...Object.keys(files).map((name) => `${name} /etc/redis/${name}`),
      ...[`tls-port ${tlsPort}`, 'tls-auth-clients no', 'tls-replication yes'],
    ];
    await stage.on(
      node,
      `set -e
      sed -i '/^replicaof /s/6379$/${tlsPort}/' /etc/redis/redis.conf
      printf '${settings.join('\\n')}\\n' >>/etc/redis/redis.conf
      systemctl restart ${redisUnit}`,
    );
    stage.edit(['spec', 'nodes', String(index), 'redis', 'port'], tlsPort);
  }
  await authority.remove();
  stage.edit(['spec', 'redis', 'tls'], { caFrom: { file: caFile } });
  await stage.replicates('ct101');
}

/** Opens ten connections at a time, and exits when Redis has closed them all. */
const idleClients = `
const { readFileSync } = require('node:fs');
const tls = require('node:tls');
const password = /^requirepass (.*)/m.exec(readFileSync('/etc/redis/redis.conf', 'utf8'))[1];
const secureContext = tls.createSecureContext({ ca: readFileSync('/etc/redis/tls-ca-cert-file') });
const open = (left) => {
  const socket = tls.connect({ host: '127.0.0.1', port: ${tlsPort}, secureContext }).setNoDelay();
  socket.on('error', () => {}).once('data', () => left > 1 && open(left - 1));
  socket.write('AUTH ' + password + '\\r\\n');
};
for (let chain = 0; chain < 10; chain++) open(${clients / 10});`;

async function connectClients(stage: Stage, node: string): Promise<void> {
  await stage.lab.console(node, ['sh', '-c', 'cat >/run/idle-clients.cjs'], { input: idleClients });
  await stage.on(node, 'systemd-run -q -p LimitNOFILE=8192 /opt/node/bin/node /run/idle-clients.cjs');
  const count = async () =>
    Number(/connected_clients:(\d+)/.exec(await stage.lab.redis(node, 'INFO', 'clients'))?.[1]);
  await until(`${node} has ${clients} clients`, async () => (await count()) > clients, {
    everyMs: 500,
    timeoutMs: 120_000,
  });
}

/** The commands that connect by themselves see the group as its controller does. */
async function checkCommands(stage: Stage): Promise<void> {
  const status = await stage.understudy('status');
  assert.partialDeepStrictEqual(status.document, { ready: true, controllerRunning: true });
  assert.deepEqual(status.document.findings, []);
  assert.deepEqual((await stage.understudy('doctor')).document.ailments, []);
}

export const distantHosts = (roundTripMs: number): Scenario => ({
  name: `distant-${roundTripMs}ms`,
  about: `The controller and both nodes are ${roundTripMs} ms apart, with TLS and ${clients} clients: a switchover, a crash and a stopped or hung standby all work.`,
  // The defaults, which `setup` keeps on such a link.
  group: {
    user: 'understudy',
    failover: { unreachableAfterSeconds: 5, leaseSeconds: 15, killAfterSeconds: 3 },
  },
  async before(stage) {
    await useTls(stage);
    await stage.install();
    await stage.lab.putApart(nodeNames, roundTripMs);
  },
  async run(stage) {
    const stoodStillMs: Record<string, number> = {};
    const step = async (name: string, work: () => Promise<unknown>): Promise<number> => {
      const from = monotonicMs();
      await work();
      stoodStillMs[name] = Math.round(longestPauseMs(stage.records(), 'acked', { from, to: monotonicMs() }));
      return stoodStillMs[name];
    };

    await connectClients(stage, 'ct100');
    await checkCommands(stage);
    await step('switchover', () => stage.switchOver('ct101'));

    await connectClients(stage, 'ct101');
    await step('crash', () => stage.moves('ct100', () => stage.crash('ct101', redisUnit), 'Failover'));
    await stage.until('the old primary is a standby', leadsWith('ct100', 'Ready', 'FailoverReady'), 90_000);

    await connectClients(stage, 'ct100');
    for (const [name, [begin, end]] of Object.entries(standbyOutages)) {
      // Only a primary that depends on its standby can refuse writes without it.
      await stage.writeFenced('ct100');
      const outage = { begin: () => stage.on('ct101', begin), end: () => stage.on('ct101', end) };
      const refusedMs = await step(name, () => outlasts(stage, 'ct100', outage));
      assert.ok(refusedMs <= refusalMs, `${name}: writes were refused for ${refusedMs} ms`);
    }
    assert.deepEqual(
      changesOf(stage.status)
        .map(({ kind }) => kind)
        .sort(),
      ['Failover', 'Switchover'],
    );
    return { primary: 'ct100', mayLose: true, stoodStillMs };
  },
});
