import { killAndWait } from '../../support/kill.ts';
import { until } from '../../support/redis/until.ts';
import { Deployment } from '../deployment.ts';
import { filesIn, originOf, saveFiles } from '../recording.ts';
import { releaseFile } from '../releases.ts';

export const redisUnit = { name: 'redis-server.service', settings: [] };

/** Has the release in `root` fail over to b and start a again. That leaves a ledger, a repair, events and the start records of local hosts. */
export async function recordRepair(root: string, release: string): Promise<void> {
  await using group = await Deployment.start(root, { redisUnit });
  const startRecords = async (): Promise<string[]> =>
    (await filesIn(group.stage.folder)).filter((name) => name.includes('/start-records/'));
  group.startController();
  await group.untilPrimary('a', 'FailoverReady');
  await group.untilPrimary('a');
  await until('the start records', async () => (await startRecords()).length >= 2);
  await killAndWait(Number(await group.servers.a.info('process_id')));
  await group.untilPrimary('b');
  await group.until('the repair', ({ repairs }) => repairs !== undefined);
  await group.stage.endController();
  const names = ['group.yaml', 'group.status.json', ...(await startRecords())];
  await saveFiles(group, releaseFile(release, 'after-repair'), names, await originOf(group));
}
