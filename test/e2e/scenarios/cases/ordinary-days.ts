import { randomBytes } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { monotonicMs } from '../../lab/bot-log.ts';
import { type NodeName, nodeNames, redisUnit, units } from '../group-document.ts';
import { longestPauseMs } from '../longest-pause.ts';
import type { Scenario } from '../scenario.ts';
import { isMove, type Stage, twoProbesMs } from '../stage.ts';
import { fillStandbyDisk, smallDisk } from './hosts.ts';

/** Something that people do on an ordinary day. */
interface OrdinaryStep {
  readonly what: string;
  /** It restarts the programs, or moves them, by its nature. */
  readonly movesPrograms?: boolean;
  readonly act: (stage: Stage) => Promise<unknown>;
}

/** A tick is due every 5 ms: the last one before the step is among these. */
const overlapMs = 1_000;

/** Takes the step, and waits until all is well by itself. How long (ms) a program was down meanwhile. */
async function takeStep(stage: Stage, step: OrdinaryStep, primary: NodeName): Promise<number> {
  const sinceMs = monotonicMs();
  const before = stage.actions.length;
  await step.act(stage);
  // Status may still be the one from before: the controller has two probes to take notice.
  await stage.doneWithin(twoProbesMs);
  await stage.settled(primary);
  await stage.until(
    'the standby could take over again',
    (status) => stage.condition('FailoverReady', status)?.status === 'True',
  );
  await stage.written();
  const records = stage.records().map((record) => ({
    ...record,
    events: record.events.filter(({ atMs }) => atMs >= sinceMs - overlapMs),
  }));
  const starts = records.flatMap(({ events }) =>
    events.filter(({ kind, atMs }) => kind === 'start' && atMs >= sinceMs),
  );
  const moved = stage.actions.slice(before).filter(isMove);
  if (step.movesPrograms !== true && starts.length > 0)
    throw new Error(`${step.what}: ${starts.length} programs were started anew (${moved.join(', ')})`);
  return Math.round(longestPauseMs(records, 'tick'));
}

const kraken = 'quantshift-kraken.service';
const restarts = 20;

const install = (stage: Stage): Promise<void> => stage.install();

async function addProgram(stage: Stage): Promise<void> {
  for (const node of nodeNames)
    await stage.on(
      node,
      `cd /etc/systemd/system && sed s/crypto/kraken/g ${units[1]} >${kraken} && systemctl daemon-reload`,
    );
  stage.edit(
    ['spec', 'units'],
    [...units, kraken].map((name) => ({ name })),
  );
  await stage.said('UnitsPlaced', Reason.UnitNotSetUp);
  await stage.nothingMoves(2_000);
  await install(stage);
  await until('the new program runs', async () => (await stateOf(stage, 'ct100')) === 'active');
}

async function removeProgram(stage: Stage): Promise<void> {
  stage.edit(
    ['spec', 'units'],
    units.map((name) => ({ name })),
  );
  await stage.on('ct100', `systemctl stop ${kraken}`);
}

const stateOf = (stage: Stage, node: string) => stage.on(node, `systemctl is-active ${kraken} || true`);

async function reboot(stage: Stage, node: string): Promise<void> {
  await stage.lab.shutdown(node);
  await stage.lab.boot(node);
}

/** The record is left by a later version, which is rolled back. */
async function rollBack(stage: Stage): Promise<void> {
  await stage.stopController();
  const record = JSON.parse(readFileSync(stage.statusFile, 'utf8'));
  record.status.ofALaterVersion = { since: 1 };
  writeFileSync(stage.statusFile, JSON.stringify(record));
  stage.startController();
}

async function changePassword(stage: Stage): Promise<void> {
  const { passwordFile } = stage.lab;
  writeFileSync(`${passwordFile}.new`, randomBytes(24).toString('base64url'), { mode: 0o600 });
  renameSync(`${passwordFile}.new`, passwordFile);
  await stage.until(
    'every node uses the new password',
    ({ passwordRotation }) => passwordRotation?.formerUntil !== undefined,
  );
}

async function restartController(stage: Stage): Promise<void> {
  for (let count = 0; count < restarts; count += 1) {
    await stage.stopController();
    await stage.startControllerAndWait();
  }
}

async function fillDisk(stage: Stage): Promise<void> {
  await stage.on('ct101', smallDisk);
  await stage.replicates('ct101');
  await fillStandbyDisk(stage);
  await stage.on(
    'ct101',
    `systemctl stop ${redisUnit} && umount /var/lib/redis && systemctl start ${redisUnit}`,
  );
}

const steps: readonly OrdinaryStep[] = [
  { what: 'add a program', act: addProgram },
  { what: 'remove a program', act: removeProgram },
  {
    what: 'restart Redis on the standby',
    act: (stage) => stage.on('ct101', `systemctl restart ${redisUnit}`),
  },
  {
    what: 'upgrade packages on the standby',
    act: (stage) => stage.on('ct101', `systemctl restart ssh ${redisUnit}`),
  },
  { what: 'reboot the standby', act: (stage) => reboot(stage, 'ct101') },
  {
    what: 'reboot the primary, and move back',
    movesPrograms: true,
    act: async (stage) => {
      await reboot(stage, 'ct100');
      await stage.settled('ct101');
      await stage.command('failback');
    },
  },
  { what: "install the node's script again", act: install },
  { what: 'upgrade the controller and roll it back', act: rollBack },
  { what: 'change the password', act: changePassword },
  {
    what: 'change maxmemory',
    act: async (stage) => {
      stage.edit(['spec', 'redis', 'config', 'maxmemory'], '256mb');
      for (const node of nodeNames) await stage.redisSays(node, 'maxmemory:268435456');
    },
  },
  { what: `restart the controller ${restarts} times`, act: restartController },
  { what: "fill the standby's disk and free it", act: fillDisk },
];

export const ordinaryDays: Scenario = {
  name: 'ordinary-days',
  about: 'What people do on ordinary days, one after the other: nothing moves that nobody asked for.',
  // The default: the node's watchdog must not step in where a busy machine is slow to renew a lease.
  group: { user: 'understudy', failover: { leaseSeconds: 15 } },
  before: install,
  run: async (stage) => {
    const stoodStillMs: Record<string, number> = {};
    for (const step of steps) stoodStillMs[step.what] = await takeStep(stage, step, 'ct100');
    return { primary: 'ct100', stoodStillMs };
  },
};
