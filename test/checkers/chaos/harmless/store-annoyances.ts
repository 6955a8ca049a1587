import { run } from '../../../e2e/lab/command.ts';
import type { Weather } from '../../../support/network/passage.ts';
import { stageAs } from '../chaos-stage.ts';
import {
  type Annoyance,
  type During,
  eventually,
  last,
  onPrimaries,
  outlastLease,
  type Scene,
} from './annoyance.ts';
import { disturbing, restartController } from './controller-annoyances.ts';
import { DatabaseTwinStage } from './database-twin-stage.ts';
import { whileSavesFail } from './redis-annoyances.ts';
import { whileStandbyIsStopped } from './standby-annoyances.ts';

const warnLevel = 40;

/** The store's fault took effect if the controller has logged it. */
async function untilLogged({ controller }: Scene, work: () => Promise<unknown>): Promise<void> {
  const { process: running } = controller;
  const mark = running?.mark ?? 0;
  await work();
  await eventually('the controller to log the trouble', async () =>
    (running?.since(mark) ?? []).some(
      ({ level, reason }) => level >= warnLevel || reason === 'StoreUnavailable',
    ),
  );
}

/** The controller can write no byte to any file. */
const whileDiskIsFull: During = async (scene, work) => {
  const limit = (bytes: string): Promise<unknown> =>
    run(['prlimit', `--pid=${scene.controller.process?.pid}`, `--fsize=${bytes}:`]);
  await limit('0');
  await untilLogged(scene, work);
  await limit('unlimited');
};

const whileDatabaseIsDown: During = async (scene, work) => {
  const stage = stageAs(scene.stage, DatabaseTwinStage);
  await untilLogged(scene, () => stage.stopDatabase());
  await work();
  await stage.startDatabase();
};

const onDatabaseLink = (scene: Scene, weather: Partial<Weather>): Promise<unknown> =>
  disturbing([stageAs(scene.stage, DatabaseTwinStage).databaseDoor], weather, () =>
    last(scene, 12_000, 20_000),
  );

/** None comes with a lost standby: without a leader and a standby, a primary must fence itself against split brain. */
const ofDatabase: readonly Annoyance[] = [
  { name: 'database-down', play: (scene) => whileDatabaseIsDown(scene, () => last(scene, 11_000, 14_000)) },
  {
    name: 'database-down-for-long',
    play: (scene) => whileDatabaseIsDown(scene, () => last(scene, 35_000, 45_000)),
  },
  {
    name: 'database-down-and-controller-restarted',
    play: (scene) =>
      whileDatabaseIsDown(scene, async () => {
        await restartController(scene, 'SIGKILL', 0);
        await last(scene, 5_000, 10_000);
      }),
  },
  {
    name: 'database-down-and-slow-command',
    causes: 'slow reply',
    play: (scene) =>
      whileDatabaseIsDown(scene, async () => {
        await last(scene, 4_000, 12_000);
        await onPrimaries(scene, 'DEBUG', 'SLEEP', '2');
      }),
  },
  { name: 'database-slow', play: (scene) => onDatabaseLink(scene, { delayMs: scene.lengthMs(200, 1_500) }) },
  { name: 'database-partitioned', play: (scene) => onDatabaseLink(scene, { cut: true }) },
];

export const storeAnnoyances: readonly Annoyance[] = [
  {
    name: 'controller-disk-full',
    store: 'file',
    // Failing saves give it something to record.
    play: (scene) => whileDiskIsFull(scene, () => whileSavesFail(scene, () => last(scene, 12_000, 20_000))),
  },
  {
    name: 'controller-disk-full-and-standby-stopped',
    store: 'file',
    losesStandby: true,
    play: (scene) => whileDiskIsFull(scene, () => whileStandbyIsStopped(scene, () => outlastLease(scene))),
  },
  ...ofDatabase.map((one): Annoyance => ({ ...one, store: 'database' })),
];
