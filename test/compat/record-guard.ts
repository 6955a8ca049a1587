import { cp, writeFile } from 'node:fs/promises';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { Deployment } from './deployment.ts';
import { originOf, saveFiles } from './recording.ts';
import { releaseFile } from './releases.ts';

/** Has the release in `root` turn the resync guard on, and saves each server's redis.conf and ACL LIST. */
export async function recordGuard(root: string, release: string): Promise<void> {
  await using group = await Deployment.start(root);
  group.startController();
  await group.untilPrimary('a');
  await group.until(
    'the guard to be saved',
    (status) => isTrue(status, 'ResyncGuarded') && !status.configNotSaved?.length,
  );
  await group.killController();
  for (const [node, server] of Object.entries(group.servers)) {
    await cp(server.configFile, group.path(`${node}.conf`));
    const users = (await (await server.admin()).acl('LIST')) as string[];
    await writeFile(group.path(`${node}.acl`), `${users.join('\n')}\n`);
  }
  const names = ['group.yaml', 'group.status.json', 'a.conf', 'b.conf', 'a.acl', 'b.acl'];
  await saveFiles(group, releaseFile(release, 'guard'), names, await originOf(group));
}
