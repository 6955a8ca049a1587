import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { until } from '../../../support/redis/until.ts';
import { redisUnit, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

interface Ailment {
  readonly subject: string;
  readonly message: string;
  readonly on?: string;
  readonly command?: string;
}

interface Fault {
  readonly what: string;
  /** What the doctor calls it. */
  readonly subject: string;
  /** What else its message says, where several faults have one subject. */
  readonly says?: string;
  readonly plant: (stage: Stage) => Promise<unknown>;
}

const setting = (node: string, name: string, value: string, subject = name): Fault => ({
  what: `${name} ${value} on ${node}`,
  subject,
  plant: async (stage) =>
    assert.equal(await stage.lab.redis(node, 'CONFIG', 'SET', name, value), 'OK', `${name} on ${node}`),
});
const onHost = (node: string, what: string, subject: string, command: string): Fault => ({
  what: `${what} on ${node}`,
  subject,
  plant: (stage) => stage.on(node, command),
});
const differs = (name: string, value: string): Fault => ({
  ...setting('ct101', name, value, 'SettingsDiffer'),
  says: name,
});
const openFile = (says: string, path: (stage: Stage) => string): Fault => ({
  what: `everybody may read ${says}`,
  subject: 'open-secret',
  says,
  plant: async (stage) => chmodSync(path(stage), 0o644),
});
const byCommand = (subject: string, ...words: string[]): Fault => ({
  what: words.join(' '),
  subject,
  plant: (stage) => stage.command(...words),
});

const [equity = '', crypto = ''] = units;
const script = '/usr/local/lib/understudy/understudy-node';

/** Faults of real installations. */
const faults: readonly Fault[] = [
  ...['ct100', 'ct101'].flatMap((node) => [
    setting(node, 'repl-backlog-size', '16384'),
    setting(node, 'client-output-buffer-limit', 'replica 1048576 524288 60'),
    setting(node, 'repl-timeout', '5'),
    setting(node, 'stop-writes-on-bgsave-error', 'no'),
    setting(node, 'timeout', '30'),
    setting(node, 'maxclients', '60'),
    onHost(node, 'Redis does not start at boot', 'redis-at-boot', `systemctl disable ${redisUnit}`),
    onHost(node, 'an old script', 'script', `echo '# old' >>${script}`),
    onHost(
      node,
      'Redis does not wait before it stops',
      'handover-unit',
      'systemctl disable --now understudy-handover-quantshift',
    ),
    onHost(node, 'a program starts at boot', 'UnitEnabledAtBoot', `systemctl enable ${equity}`),
  ]),
  ...['ct100', 'ct101'].flatMap((node) => [
    setting(node, 'replica-priority', '0'),
    {
      what: `the controller may not promote on ${node}`,
      subject: 'CommandDenied',
      plant: (stage: Stage) => stage.lab.redis(node, 'ACL', 'SETUSER', 'default', '-replicaof'),
    },
    onHost(node, 'another program starts at boot', 'UnitEnabledAtBoot', `systemctl enable ${crypto}`),
    {
      what: `appendfsync no on ${node}`,
      subject: 'appendfsync',
      plant: async (stage: Stage) => {
        await stage.lab.redis(node, 'CONFIG', 'SET', 'appendonly', 'yes');
        await stage.lab.redis(node, 'CONFIG', 'SET', 'appendfsync', 'no');
      },
    },
    setting(node, 'auto-aof-rewrite-percentage', '0'),
  ]),
  onHost('ct101', 'a guard is gone', 'UnitUnguarded', `rm /etc/systemd/system/${equity}.d/understudy.conf`),
  {
    what: 'an ACL user that only the standby has',
    subject: 'SettingsDiffer',
    says: 'guest',
    plant: (stage) => stage.lab.redis('ct101', 'ACL', 'SETUSER', 'guest', 'on', 'nopass', '+ping'),
  },
  // A difference stays listed while its node is unreachable, so its remedy is checked before the next fault.
  openFile('/redis-password', ({ lab }) => lab.passwordFile),
  {
    what: 'Redis on ct101 listens only on its own machine',
    subject: 'reach',
    plant: (stage) => stage.lab.redis('ct101', 'CONFIG', 'SET', 'bind', '127.0.0.1'),
  },
  openFile('/key', ({ lab }) => lab.privateKeyFile),
  ...['ct100', 'ct101'].map((node) =>
    onHost(node, 'the login is gone', 'HostUnusable', 'rm ~understudy/.ssh/authorized_keys'),
  ),
  differs('notify-keyspace-events', 'KEA'),
  byCommand('held', 'hold', 'quantshift-crypto'),
  byCommand('drained', 'drain', 'ct101'),
  byCommand('Paused', 'pause'),
];

async function examined(stage: Stage): Promise<readonly Ailment[]> {
  const { document } = await stage.understudy('doctor');
  assert.ok(Array.isArray(document.ailments), JSON.stringify(document));
  return document.ailments as readonly Ailment[];
}

/** Faults on both nodes have one subject: what they say names the node. */
const isOf =
  ({ subject, says = '', what }: Fault) =>
  (ailment: Ailment): boolean =>
    ailment.subject === subject &&
    ailment.message.includes(says) &&
    ailment.message.includes(/ on (ct\d+)$/.exec(what)?.[1] ?? '');

/** Once the controller has recorded one of these, it stays until its next reading (docs/design/status.md). */
const readRarely = ['CommandDenied', 'SettingsDiffer'];
const untilCleared = (stage: Stage, fault: Fault): Promise<unknown> =>
  until(`${fault.what} to be cleared`, async () => !(await examined(stage)).some(isOf(fault)), {
    timeoutMs: 40_000,
  });

/** Runs it as printed. The password that redis-cli asks for is given. */
async function follow(stage: Stage, { on = '', command = '' }: Ailment): Promise<void> {
  const env = { ...process.env, REDISCLI_AUTH: readFileSync(stage.lab.passwordFile, 'utf8') };
  const words = command.replaceAll(' --askpass', '');
  if (on === 'the controller' && words.startsWith('chmod ')) {
    await promisify(execFile)('sh', ['-c', words]);
    return;
  }
  if (on === 'the controller') {
    const [, ...rest] = words.split(' ');
    const more = words.includes('node install') ? ['--identity', stage.lab.privateKeyFile] : [];
    const { code, document } = await stage.understudy(
      ...rest.filter((word) => word !== '--file' && word !== stage.groupFile),
      ...more,
    );
    assert.equal(code, 0, `${command}: ${JSON.stringify(document)}`);
    return;
  }
  const { code, stderr } = await stage.lab.console(on, ['sh', '-c', words], { env });
  assert.equal(code, 0, `on ${on}: ${command}: ${stderr}`);
}

export const doctor: Scenario = {
  name: 'R9-doctor',
  about:
    'Over forty faults are planted, one after the other: the doctor names each, with a command that makes it go away.',
  group: { user: 'understudy', failover: { leaseSeconds: 15 } },
  before: (stage) => stage.install(),
  run: async (stage) => {
    assert.deepEqual(await examined(stage), [], 'a healthy group is well');
    assert.ok(faults.length >= 40, `${faults.length} faults`);
    const missed: string[] = [];
    // The look that finds a fault also shows whether the one before is gone.
    let before: Fault | undefined;
    for (const fault of [...faults, undefined]) {
      await fault?.plant(stage);
      const ailments = await examined(stage);
      if (before !== undefined && ailments.some(isOf(before))) missed.push(`${before.what}: still there`);
      before = undefined;
      if (fault === undefined) break;
      const found = ailments.find((one) => isOf(fault)(one) && one.command !== undefined);
      if (found === undefined)
        missed.push(`${fault.what}: not found among ${ailments.map(({ subject }) => subject)}`);
      else {
        await follow(stage, found);
        if (readRarely.includes(fault.subject)) await untilCleared(stage, fault);
        before = fault;
      }
    }
    // A setting that was put right on one node differs from the other's.
    for (let round = 0; round < faults.length; round += 1) {
      const first = (await examined(stage)).find(({ command }) => command !== undefined);
      if (first === undefined) break;
      await follow(stage, first);
    }
    assert.deepEqual([missed, await examined(stage)], [[], []]);
    await stage.settled('ct100');
  },
};
