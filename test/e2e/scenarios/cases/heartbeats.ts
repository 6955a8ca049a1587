/** Programs that hang, and the heartbeats that show it. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Status } from '../../../../crd/status.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { BotStatus } from '../../../support/postgres/bot-status.ts';
import { until } from '../../../support/redis/until.ts';
import { nodeNames, units } from '../group-document.ts';
import type { Installation } from '../installation.ts';
import { everyWay, type Scenario, type ShippedWay, shippedWays, type Way } from '../scenario.ts';
import { Site } from '../shipped/site.ts';
import { Stage } from '../stage.ts';
import type { Ending } from '../verdict.ts';

/** Longer than both heartbeat timeouts of a program. With UNDERSTUDY_PROOF=1, as long as a real outage. */
const outageMs = process.env.UNDERSTUDY_PROOF === '1' ? 600_000 : 35_000;
const staleAfterSeconds = 15;
const shortName = (unit: string): string => unit.replace(/^quantshift-|\.service$/g, '');

/** The bots write their heartbeats to their own table, and the controller reads it. */
async function withDatabase(stage: Stage, play: (database: BotStatus) => Promise<void>): Promise<void> {
  const hosts = { names: nodeNames, disk: (name: string) => stage.lab.disk(name) };
  const database = await BotStatus.start(hosts, units.map(shortName));
  try {
    const file = join(stage.folder, 'database-url');
    writeFileSync(file, `${database.url}\n`, { mode: 0o600 });
    const heartbeat = (unit: string) => ({
      postgres: { connectionFrom: { file }, query: database.query(shortName(unit)) },
      staleAfterSeconds,
      startupSeconds: 2,
    });
    stage.edit(
      ['spec', 'units'],
      units.map((name) => ({ name, heartbeat: heartbeat(name) })),
    );
    await stage.until('the heartbeats work', ({ heartbeats = [] }) => heartbeats.length === units.length);
    await stage.said('ProgramsAlive', Reason.ProgramsAlive);
    await play(database);
  } finally {
    await database.stop();
  }
}

export const databaseDown: Scenario = {
  name: 'database-down',
  about:
    'The database with the heartbeats is away for long: nothing moves, and nothing does when it is back.',
  run: async (stage) => {
    await withDatabase(stage, async (database) => {
      await database.halt();
      await stage.said('ProgramsAlive', Reason.HeartbeatUnreadable);
      await stage.nothingMoves(outageMs);
      await database.launch();
      await stage.said('ProgramsAlive', Reason.ProgramsAlive);
      await stage.nothingMoves(staleAfterSeconds * 1_000);
      await stage.written();
    });
    return { primary: 'ct100' };
  },
};

export const secondCopy: Scenario = {
  name: 'second-copy',
  about: 'Somebody starts the programs on the standby, by systemd and by hand: neither goes unnoticed.',
  before: (stage) => stage.install(),
  run: async (stage) => {
    await withDatabase(stage, async (database) => {
      // Refused, or waits for its turn: the guard lets it run only beside the primary.
      await stage.on('ct101', `systemctl start ${units.join(' ')} || true`);
      await stage.nothingMoves(2_000);
      // Outside of systemd nothing can keep it from running; its own signature reveals it.
      database.runCopiesOn('ct101');
      await stage.said('ProgramsAlive', Reason.RunsElsewhere);
      await stage.nothingMoves(2_000);
      database.runCopiesOn(undefined);
      await stage.said('ProgramsAlive', Reason.ProgramsAlive, 60_000);
      await stage.written();
    });
    return { primary: 'ct100' };
  },
};

const [equity] = units;
const hangsOnStart = '[Service]\nExecStart=\nExecStart=/bin/sleep infinity\n';

/** Hangs a bot, and waits for its successor on the same node, and for the notification if there is a sink. */
async function hangs(
  stage: Installation,
  node: string,
  unit: string,
  cause: (pid: string) => Promise<unknown>,
): Promise<void> {
  const mainPid = () => stage.on(node, `systemctl show -P MainPID ${unit}`);
  const hung = await mainPid();
  const notified =
    stage instanceof Site ? stage.expectNotification('ProgramTrouble', new RegExp(unit)) : undefined;
  await cause(hung);
  const isRestarted = async () => ![hung, '0'].includes(await mainPid());
  await until(`${unit} is restarted`, isRestarted, { timeoutMs: 180_000, everyMs: 1_000 });
  await notified?.();
  await stage.said('ProgramsAlive', Reason.ProgramsAlive);
  await stage.settled(node);
}

async function keepsHanging(stage: Stage): Promise<Ending> {
  // From now on it hangs on every start, on every host.
  for (const node of nodeNames) await stage.dropIn(node, equity, hangsOnStart);
  await stage.on('ct100', `systemctl kill --signal=STOP ${equity}`);
  const stays = ({ conditions = [] }: Status) =>
    conditions.some(({ message }) => message.includes('The primary stays'));
  await stage.until('the controller has given up', stays, 120_000);
  await stage.nothingMoves(5_000);
  await stage.said('Ready', Reason.ProgramHung);
  await stage.written();
  return { primary: 'ct100', notReady: Reason.ProgramHung, brokenBot: 'equity' };
}

export const hungProgram: Scenario<Way> = {
  name: 'hung-program',
  shippedName: 'hang',
  on: everyWay,
  about:
    'A bot that hangs is restarted where it is. On the checkout it keeps hanging, which is reported and moves nothing.',
  // Each bot writes to its log all the time.
  group: { user: 'understudy' },
  before: async (stage) => {
    const heartbeat = (unit: string) => ({
      file: { path: `/var/lib/quantshift/${shortName(unit)}.log` },
      staleAfterSeconds: 15,
      startupSeconds: 2,
    });
    stage.edit(
      ['spec', 'units'],
      units.map((name) => ({ name, heartbeat: heartbeat(name) })),
    );
    await stage.install();
  },
  async run(stage, { primary }) {
    await stage.until('the heartbeats work', ({ heartbeats }) => heartbeats?.length === stage.units.length);
    await hangs(stage, primary, 'quantshift-equity', async (pid) => {
      await stage.on(primary, `kill -${stage instanceof Stage ? 'STOP' : 'USR2'} ${pid}`);
      await stage.until('it was restarted once', ({ hungUnits }) => hungUnits?.[0]?.restarts === 1);
    });
    return stage instanceof Stage ? keepsHanging(stage) : { primary };
  },
};

export const hangAcrossRestart: Scenario<ShippedWay> = {
  name: 'hang across a controller restart',
  about: 'A bot hangs while the controller restarts: it is restarted all the same.',
  on: shippedWays,
  run: (site, { primary }) =>
    hangs(site, primary, 'quantshift-crypto', async (pid) => {
      await site.on(primary, `kill -USR2 ${pid}`);
      await site.target.restartController();
    }),
};

export const hangEndedBySystemd: Scenario<ShippedWay> = {
  name: 'hang ended by systemd',
  about: "A bot hangs so that systemd's watchdog restarts it first: that is reported.",
  on: shippedWays,
  async run(site, { primary }) {
    await hangs(site, primary, 'quantshift-kraken', (pid) => site.on(primary, `kill -HUP ${pid}`));
    assert.match(await site.on(primary, 'journalctl -u quantshift-kraken'), /Watchdog timeout/);
  },
};
