/** The faults whose advice the case R9-doctor follows. */
import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { nodeNames, redisUnit, units } from '../group-document.ts';
import type { Stage } from '../stage.ts';

export interface Fault {
  readonly what: string;
  /** What the doctor calls it. */
  readonly subject: string;
  /** What else its message says, where several faults have one subject. */
  readonly says?: string;
  readonly plant: (stage: Stage) => Promise<unknown>;
  /** What an operator does, where the doctor prints no command. */
  readonly mend?: (stage: Stage) => Promise<unknown>;
}

const setting = (node: string, name: string, value: string, subject = name): Fault => ({
  what: `${name} ${value} on ${node}`,
  subject,
  plant: async (stage) =>
    assert.equal(await stage.lab.redis(node, 'CONFIG', 'SET', name, value), 'OK', `${name} on ${node}`),
});
const byHand = (node: string, name: string, value: string, better: string): Fault => ({
  ...setting(node, name, value),
  mend: setting(node, name, better).plant,
});
const onHost = (node: string, what: string, subject: string, command: string): Fault => ({
  what: `${what} on ${node}`,
  subject,
  plant: (stage) => stage.on(node, command),
});
const openFile = (says: string, path: (stage: Stage) => string): Fault => ({
  what: `everybody may read ${says}`,
  subject: 'open-secret',
  says,
  plant: async (stage) => chmodSync(path(stage), 0o644),
  mend: async (stage) => chmodSync(path(stage), 0o600),
});
const byCommand = (subject: string, ...args: string[]): Fault => ({
  what: args.join(' '),
  subject,
  plant: (stage) => stage.command(...args),
});

const [equity = '', crypto = ''] = units;
const script = '/usr/local/lib/understudy/understudy-node';

const timerFiles = `cd /etc/systemd/system
printf '[Timer]\\nOnCalendar=yearly\\n' >report.timer
printf '[Service]\\nType=oneshot\\nExecStart=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n' >report.service
systemctl daemon-reload`;

/** The standby's installation is forgotten. */
async function editOnPrimary(stage: Stage, path: readonly string[], value: unknown): Promise<void> {
  stage.edit(['spec', ...path], value);
  await stage.command('node', 'install', '--node', 'ct100', '--identity', stage.lab.privateKeyFile);
}

/** The commands that R9-doctor must have run, as test/checkers/advice names them. */
export const followedByDoctor: readonly string[] = [
  'group-checks.ts: systemctl disable',
  'failover-readiness.ts: systemctl disable',
  'machine-checks.ts: systemctl enable',
  'missing-unit.ts: systemctl unmask',
  'address-findings.ts: redis-cli CONFIG SET bind',
];

/** Faults of real installations. */
export const faults: readonly Fault[] = [
  ...['ct100', 'ct101'].flatMap((node) => [
    byHand(node, 'repl-backlog-size', '16384', '64mb'),
    setting(node, 'client-output-buffer-limit', 'replica 1048576 524288 60'),
    setting(node, 'repl-timeout', '5'),
    byHand(node, 'stop-writes-on-bgsave-error', 'no', 'yes'),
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
      plant: (stage: Stage) => stage.lab.redis(node, 'CONFIG', 'SET', 'appendfsync', 'no'),
    },
    setting(node, 'auto-aof-rewrite-percentage', '0'),
  ]),
  onHost('ct101', 'a guard is gone', 'UnitUnguarded', `rm /etc/systemd/system/${equity}.d/understudy.conf`),
  {
    what: 'an ACL user that only the standby has',
    subject: 'SettingsDiffer',
    says: 'guest',
    plant: (stage) => stage.lab.redis('ct101', 'ACL', 'SETUSER', 'guest', 'on', 'nopass', '+ping'),
    mend: (stage) => stage.lab.redis('ct101', 'ACL', 'DELUSER', 'guest'),
  },
  // A difference stays listed while its node is unreachable, so its remedy is checked before the next fault.
  openFile('/redis-password', ({ lab }) => lab.passwordFile),
  {
    what: 'Redis on ct101 listens only on its own machine',
    subject: 'reach',
    plant: (stage) => stage.lab.redis('ct101', 'CONFIG', 'SET', 'bind', '127.0.0.1'),
    mend: (stage) => stage.lab.redis('ct101', 'CONFIG', 'SET', 'bind', '* -::*'),
  },
  openFile('/key', ({ lab }) => lab.privateKeyFile),
  ...['ct100', 'ct101'].map((node) =>
    onHost(node, 'the login is gone', 'HostUnusable', 'rm ~understudy/.ssh/authorized_keys'),
  ),
  {
    ...byHand('ct101', 'notify-keyspace-events', 'KEA', ''),
    subject: 'SettingsDiffer',
    says: 'notify-keyspace-events',
  },
  {
    what: 'Redis does not listen on the virtual IP on ct101',
    subject: 'AddressNotServed',
    plant: async (stage) => {
      await stage.lab.redis('ct101', 'CONFIG', 'SET', 'bind', `127.0.0.1 ${stage.lab.address('ct101')}`);
      await stage.said('FailoverReady', 'AddressNotServed');
    },
  },
  {
    what: 'a program is masked on ct101',
    subject: 'CandidateUnitMissing',
    plant: async (stage) => {
      await stage.on(
        'ct101',
        `mv /etc/systemd/system/${equity} /usr/lib/systemd/system && systemctl mask ${equity}`,
      );
      await stage.said('FailoverReady', 'CandidateUnitMissing');
    },
  },
  {
    ...onHost(
      'ct101',
      'everybody may read redis.conf',
      'ConfigFileReadable',
      "echo '# Generated by CONFIG REWRITE' >>/etc/redis/redis.conf && chmod o+rx /etc/redis /etc/redis/redis.conf",
    ),
    mend: (stage) => stage.on('ct101', 'chmod o-rwx /etc/redis/redis.conf'),
  },
  {
    ...onHost('ct100', 'a client has the wrong password', 'refused-login', 'redis-cli AUTH wrong'),
    mend: (stage) => stage.lab.redis('ct100', 'ACL', 'LOG', 'RESET'),
  },
  {
    what: 'a timer was added, and not set up on ct101',
    subject: 'UnitNotSetUp',
    plant: async (stage) => {
      for (const node of nodeNames) await stage.on(node, timerFiles);
      await editOnPrimary(stage, ['units', '2'], { name: 'report.timer' });
      await stage.said('FailoverReady', 'UnitNotSetUp');
    },
  },
  onHost('ct101', 'a job starts at boot', 'job-at-boot', 'systemctl enable report.service'),
  {
    what: 'a program became warm, and has no gate on ct101',
    subject: 'GateMissing',
    plant: async (stage) => {
      await editOnPrimary(stage, ['units', '0', 'standby'], 'Warm');
      await stage.said('FailoverReady', 'GateMissing');
    },
  },
  byCommand('held', 'hold', 'quantshift-crypto'),
  byCommand('drained', 'drain', 'ct101'),
  byCommand('Paused', 'pause'),
];
