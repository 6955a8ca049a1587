import { appendFileSync, readFileSync } from 'node:fs';
import { redisUnit } from '../chaos-stage.ts';
import { type Annoyance, call, demand, eventually, onBothSides, type Scene, untilInfo } from './annoyance.ts';
import { disconnected } from './line.ts';
import { move, switchOver, untilProtected } from './move-annoyances.ts';
import { managed } from './twin-stage.ts';

/** A node with an AOF resyncs in full after every restart, which would repair what it has dropped. */
const keepOnlySnapshots = (scene: Scene): Promise<unknown> =>
  onBothSides(scene, async ({ primary, standby }) => {
    for (const machine of [standby, primary]) {
      appendFileSync(scene.stage.configFile(machine), 'appendonly no\n');
      await call(scene, machine, 'CONFIG', 'SET', 'appendonly', 'no');
    }
  });

/** As the package does: new files, and a restart. */
async function upgrade(scene: Scene, machine: string): Promise<void> {
  await scene.stage.installRedis8(machine);
  await scene.stage.run(machine, `systemctl restart ${redisUnit}`);
  await untilInfo(scene, machine, 'redis_version', (version) => version.startsWith('8.'));
}

/** Writes to the upgraded node in the moment in which it is primary, and its replica still runs 7.0. */
const writeThroughHandover = ({ stage, workload }: Scene): Promise<unknown> =>
  eventually('WAIT to confirm a write on the new primary', () =>
    stage
      .admin(managed.standby, async (admin) => {
        await workload.receipts.managed.book((command, ...args) => admin.call(command, ...args));
        return (await admin.wait(1, 1_000)) === 1;
      })
      .catch(() => false),
  );

/** By docs/maintenance.md, and then back to the first node. Redis 7.0 cannot read the new files, so nothing can follow it. */
export const redisUpgrade: Annoyance = {
  name: 'redis-upgraded',
  store: 'file',
  causes: disconnected,
  play: async (scene) => {
    await keepOnlySnapshots(scene);
    await onBothSides(scene, async ({ standby }) => {
      await upgrade(scene, standby);
      await untilInfo(scene, standby, 'master_link_status', (link) => link === 'up');
    });
    await untilProtected(scene, managed.primary);
    await move(scene, managed.standby, () =>
      Promise.all([
        onBothSides(scene, ({ primary }) => upgrade(scene, primary)),
        writeThroughHandover(scene),
      ]),
    );
    const log = readFileSync(scene.stage.fileOf(managed.primary, '/var/log/redis/redis-server.log'), 'utf8');
    demand(log.includes("unknown command 'HSETEX'"), 'Redis 7.0 rejected a replicated write');
    await switchOver(scene, managed.standby, managed.primary);
  },
};
