/** Events that can cost the write fence its waker, each followed by a partition, in a group as `setup` writes it. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { isPending } from '../../../../reconcilers/facts/replication/snapshot-comparisons.ts';
import { until } from '../../../support/redis/until.ts';
import { ackedKeys, lateWrites, type Move, monotonicMs, writeGapMs } from '../../lab/bot-log.ts';
import { groupName, nodeNames, otherThan, units } from '../group-document.ts';
import { missingKeys } from '../held-keys.ts';
import { leadsWith } from '../installation.ts';
import {
  assertServed,
  isFull,
  startLeak,
  startWriter,
  stopLeak,
  writerRecords,
  writerWrites,
} from '../local-clients.ts';
import type { Scenario } from '../scenario.ts';
import { type Stage, twoProbesMs } from '../stage.ts';
import { beyondLeaseMs } from './network.ts';

const watchdog = `understudy-lease-${groupName}`;
const afterSetup = { group: { user: 'understudy' }, before: (stage: Stage) => stage.install() };

async function restartController(stage: Stage): Promise<void> {
  await stage.stopController();
  const probed = stage.logged('its first probe', ({ msg }) => msg === 'primary analysis changed');
  stage.startController();
  await probed;
  await stage.nothingMoves(2 * twoProbesMs);
}

const killWatchdog = (whom: 'main' | 'all') => (stage: Stage, host: string) =>
  stage.on(host, `systemctl kill --signal=KILL --kill-whom=${whom} ${watchdog}`);

/** The verdict fails a watchdog that systemd had to restart, so our own kill is taken off its count. */
async function discountKill(stage: Stage, host: string): Promise<void> {
  assert.equal(await stage.on(host, `systemctl show -P NRestarts ${watchdog}`), '1');
  await stage.on(host, `systemctl reset-failed ${watchdog}`);
}

/**
 * The controller reconnects when its secret changes, so a full Redis rejects it and the rotation stalls with both passwords
 * valid. The partition then comes in the middle of it.
 */
async function rotatePassword(stage: Stage, primary: string, atMaxclients: boolean): Promise<void> {
  const { passwordFile } = stage.lab;
  const previous = readFileSync(passwordFile, 'utf8');
  const { document } = await stage.understudy('rotate-password', '--timeout', atMaxclients ? '5' : '60');
  const input = readFileSync(passwordFile, 'utf8').trim();
  assert.ok(input !== previous, `the password is unchanged: ${document.message}`);
  // The lab would take the command's newline for part of the password.
  writeFileSync(passwordFile, input);
  for (const host of nodeNames)
    await stage.lab.console(host, ['sh', '-c', 'cat >/etc/quantshift/redis-password'], { input });
  await startWriter(stage, otherThan(primary));
  if (atMaxclients) return;
  await stage.on(primary, `systemctl restart ${units.join(' ')}`);
  await startWriter(stage, primary);
  await finishRotation(stage);
}

const finishRotation = (stage: Stage): Promise<unknown> => stage.command('rotate-password', '--finish');

interface Event {
  readonly name: string;
  readonly cause: (stage: Stage, primary: string, atMaxclients: boolean) => Promise<unknown>;
  /** How it ends the watchdog's process. */
  readonly ends?: 'byRestart' | 'byKill';
}

const controllerRestart: Event = { name: 'controller restart', cause: restartController };
const unitKill: Event = { name: "kill of the watchdog's unit", cause: killWatchdog('all'), ends: 'byKill' };
const events: readonly Event[] = [
  controllerRestart,
  {
    name: 'watchdog restart',
    cause: (stage, host) => stage.on(host, `systemctl restart ${watchdog}`),
    ends: 'byRestart',
  },
  { name: 'watchdog kill', cause: killWatchdog('main'), ends: 'byKill' },
  unitKill,
  { name: 'password rotation', cause: rotatePassword },
];

type Round = readonly [event: Event, atMaxclients: boolean];

async function protectedAgain(stage: Stage, primary: string): Promise<void> {
  const isProtected = leadsWith(primary, 'Ready', 'FailoverReady');
  await stage.until(
    `${primary} leads a protected group, and no snapshot is being compared`,
    (status) => isProtected(status) && !status.preserved?.some(isPending),
    90_000,
  );
}

function assertOnePrimary(stage: Stage, move: Move): void {
  const late = lateWrites([...stage.records(), ...writerRecords(stage)], move);
  assert.ok(late, `${move.to} has acknowledged no write`);
  assert.ok(
    late.length === 0,
    `${move.from} acknowledged ${late.length} writes after the first on ${move.to}`,
  );
}

/** Returns for how long (ms) neither writer had a write acknowledged. */
async function playRound(stage: Stage, [event, atMaxclients]: Round): Promise<number> {
  const from = await stage.primary();
  const to = otherThan(from);
  await stage.writeFenced(from);
  await Promise.all(nodeNames.map((host) => startWriter(stage, host)));
  if (atMaxclients) await startLeak(stage, from);

  // A probe that found no watchdog would leave no lease to rely on, and the controller would rightly ask a person.
  await stage.lab.blockController(from, event.ends !== undefined);
  await event.cause(stage, from, atMaxclients);
  await stage.lab.cut(from);
  await stage.lab.blockController(from, false);
  const move = { from, to, sinceMs: monotonicMs() };
  // Otherwise the round would pass without having tried anything.
  await writerWrites(stage, from);
  if (atMaxclients) {
    assertServed(stage, from, move.sinceMs);
    await until(`Redis on ${from} is still full`, () => isFull(stage, from), { timeoutMs: 1_000 });
  }

  await stage.tookOver(to, 60_000);
  await writerWrites(stage, to);
  assertOnePrimary(stage, move);
  if (event.ends === 'byKill') await discountKill(stage, from);

  await stage.lab.heal(from);
  await protectedAgain(stage, to).finally(() => assertOnePrimary(stage, move));
  const onNewPrimary = [...stage.records(), ...writerRecords(stage)]
    .filter(({ node }) => node === to)
    .map((record) => ({ ...record, events: record.events.filter(({ atMs }) => atMs >= move.sinceMs) }));
  const lost = await missingKeys(stage.lab, to, ackedKeys(onNewPrimary));
  assert.ok(lost.length === 0, `${to} has lost ${lost.length} writes that it had acknowledged`);
  if (stage.status.passwordRotation !== undefined) await finishRotation(stage);
  return Math.round(writeGapMs(writerRecords(stage), move) ?? 0);
}

/** The rounds share their hosts, so each meets what the previous one has left behind. */
const partitionsAfter = (name: string, about: string, rounds: readonly Round[]): Scenario => ({
  name,
  about: `The primary is isolated after ${about}: two nodes never accept writes at once.`,
  ...afterSetup,
  async run(stage) {
    // These writers reconnect after an error, and know only the first password.
    await stage.traffic?.stop();
    const stoodStillMs: Record<string, number> = {};
    for (const round of rounds) {
      const label = `${round[0].name}${round[1] ? ' at maxclients' : ''}`;
      stoodStillMs[label] = await playRound(stage, round).catch((cause: Error) => {
        throw new Error(`${label}: ${cause.message}`, { cause });
      });
    }
    return { primary: await stage.primary(), mayLose: true, keepsCopy: true, stoodStillMs };
  },
});

export const partitionAtMaxclients: Scenario = partitionsAfter(
  'partition-at-maxclients',
  'a restart of the controller, and after a kill of its watchdog, each at maxclients',
  [
    [controllerRestart, true],
    [unitKill, true],
  ],
);

export const partitionAfterEachEvent: Scenario = partitionsAfter(
  'partition-after-each-event',
  'a restart of the controller, a restart and two kills of its watchdog, and a password rotation, each with and without maxclients',
  events.flatMap((event): Round[] => [
    [event, true],
    [event, false],
  ]),
);

export const merelyFull: Scenario = {
  name: 'full-primary',
  about:
    'The primary is at maxclients, with only its controller and then only its standby: it keeps its clients.',
  ...afterSetup,
  async run(stage, { primary, standby }) {
    await stage.traffic?.stop();
    await startWriter(stage, primary);
    const keepsClients = async (what: string): Promise<void> => {
      await stage.nothingMoves(beyondLeaseMs);
      assertServed(stage, primary);
      await writerWrites(stage, primary);
      assert.ok(await isFull(stage, primary), `Redis is no longer full ${what}`);
    };
    const whileFull = async (work: () => Promise<void>): Promise<void> => {
      await stage.writeFenced(primary);
      await startLeak(stage, primary);
      await work();
      await stopLeak(stage, primary);
      await protectedAgain(stage, primary);
    };
    await stage.undisturbed(primary, async () => {
      await whileFull(async () => {
        await stage.lab.cut(standby);
        await keepsClients('without its standby');
        await killWatchdog('all')(stage, primary);
        await keepsClients('without its standby and a waker');
        await discountKill(stage, primary);
        await stage.lab.heal(standby);
      });
      await whileFull(async () => {
        await restartController(stage);
        await keepsClients('under a controller that it rejects');
        await stage.stopController();
        await keepsClients('without a controller');
        await killWatchdog('all')(stage, primary);
        await keepsClients('without a controller and a waker');
        await discountKill(stage, primary);
        await stage.startControllerAndWait();
      });
    });
    assertServed(stage, primary);
    return { primary };
  },
};

export const fencedAndFull: Scenario = {
  name: 'full-primary-fenced',
  about:
    'A primary at maxclients fences itself without its standby and the controller, which makes room when it is back.',
  ...afterSetup,
  async run(stage, { primary, standby }) {
    await stage.traffic?.stop();
    await startWriter(stage, primary);
    await stage.writeFenced(primary);
    await startLeak(stage, primary);
    await stage.stopController();
    await stage.lab.cut(standby);
    const isRefused = async () =>
      writerRecords(stage, [primary]).some(({ events }) => events.at(-1)?.detail === 'NOREPLICAS');
    await until(`${primary} refuses writes`, isRefused, { everyMs: 250, timeoutMs: 30_000 });
    // The leak takes the place of every connection that has ended.
    await stage.nothingMoves(twoProbesMs);
    const madeRoom = stage.logged('that it makes room', (line) => JSON.stringify(line).includes('makeRoom'));
    stage.startController();
    await madeRoom;
    await writerWrites(stage, primary);
    await stopLeak(stage, primary);
    await stage.lab.heal(standby);
    await protectedAgain(stage, primary);
    return { primary };
  },
};

export const admitsNobody: Scenario = {
  name: 'full-primary-restarted',
  about:
    'A primary at maxclients loses its controller, its waker and its replica, and is restarted with its data.',
  ...afterSetup,
  group: { ...afterSetup.group, failover: { leaseSeconds: 30 } },
  async run(stage, { primary, standby }) {
    await stage.traffic?.stop();
    await startWriter(stage, primary);
    await stage.writeFenced(primary);
    await startLeak(stage, primary);
    // The leak takes the place of every connection that ends. With its lease, the watchdog leaves Redis running.
    await stage.stopController();
    await stage.on(primary, `systemctl restart ${watchdog}`);
    await stage.on(standby, 'systemctl stop redis-server');
    const restarted = stage.logged('the restart', (line) => JSON.stringify(line).includes('stopFull'));
    stage.startController();
    await restarted;
    await until(`Redis on ${primary} has room`, async () => !(await isFull(stage, primary)), {
      everyMs: 250,
    });
    await writerWrites(stage, primary);
    await stage.on(standby, 'systemctl start redis-server');
    await protectedAgain(stage, primary);
    return { primary };
  },
};
