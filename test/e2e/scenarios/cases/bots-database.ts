import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { BotStatus } from '../../../support/postgres/bot-status.ts';
import { nodeNames, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

/** Both silences that a program may have, and more. UNDERSTUDY_PROOF=1: as long as a real outage. */
const outageMs = process.env.UNDERSTUDY_PROOF === '1' ? 600_000 : 35_000;
const staleAfterSeconds = 15;
const shortName = (unit: string): string => unit.replace(/^quantshift-|\.service$/g, '');

/** The bots sign in their own table, as the runbook's do, and the controller reads it. */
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
  isLong: true,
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
  isLong: true,
  about: 'Somebody starts the programs on the standby, by systemd and by hand: neither goes unnoticed.',
  before: (stage) => stage.install(),
  run: async (stage) => {
    await withDatabase(stage, async (database) => {
      // Refused, or waits for its turn: the guard lets it run only beside the primary.
      await stage.on('ct101', `systemctl start ${units.join(' ')} || true`);
      await stage.nothingMoves(2_000);
      // Outside of systemd nothing can keep it from running; its own signature tells.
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
