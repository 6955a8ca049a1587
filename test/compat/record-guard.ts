import { existsSync } from 'node:fs';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { sourceIn } from '../docs/reference/extract/source-tree.ts';
import { until } from '../support/redis/until.ts';
import { Deployment } from './deployment.ts';
import { originOf, saveFiles } from './recording.ts';
import { releaseFile } from './releases.ts';

/** The pass that finds the standby in sync reports Ready, and then gives it the primary's admissions. */
export async function untilStandbyAdmits(group: Deployment): Promise<void> {
  await until('the standby to admit the primary', async () =>
    String(await group.servers.b.call('ACL', 'LIST')).includes('understudy-replica-a on'),
  );
}

/** Has the release in `root` turn the resync guard on, and saves each server's redis.conf and ACL LIST. */
export async function recordGuard(root: string, release: string): Promise<void> {
  await using group = await Deployment.start(root);
  group.startController();
  await group.untilPrimary('a');
  await group.until(
    'the guard to be saved',
    (status) => isTrue(status, 'ResyncGuarded') && !status.configNotSaved?.length,
  );
  await untilStandbyAdmits(group);
  if (existsSync(sourceIn(root, 'controller/adapters/redis/membership/group-mark.ts')))
    for (const { configFile } of Object.values(group.servers))
      await until('the mark to be saved', async () =>
        /^masterauth "understudy-group-/m.test(await readFile(configFile, 'utf8')),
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
