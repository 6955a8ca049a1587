import { Deployment } from '../deployment.ts';
import { originOf, saveFiles } from '../recording.ts';
import { releaseFile } from '../releases.ts';

/** Makes the release in `root` send a power-off that is never confirmed. Its status also has the earlier Redis settings. */
export async function recordFenceOrder(root: string, release: string): Promise<void> {
  await using group = await Deployment.start(root, { unit: false });
  await group.editSpec('    - name: a\n', '$&      fence: { agent: { name: fence_not_installed } }\n');
  group.startController();
  await group.untilPrimary('a');
  const origin = await originOf(group);
  const pid = Number(await group.servers.a.info('process_id'));
  process.kill(pid, 'SIGSTOP');
  try {
    await group.until('the order', ({ powerFences }) => powerFences?.[0]?.order !== undefined);
    await group.killController();
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  await saveFiles(group, releaseFile(release, 'fence-order'), ['group.yaml', 'group.status.json'], origin);
}
