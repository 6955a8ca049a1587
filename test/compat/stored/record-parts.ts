import assert from 'node:assert/strict';
import { cp, mkdir, readdir, writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { Deployment } from '../deployment.ts';
import { releaseFile } from '../releases.ts';
import { writeSampleData } from '../sample-data.ts';

/** From 64 MiB of data on, the backup before a restore has two parts. Zeros keep the recording small. */
export const paddingBytes = 70_000_000;

/** Has the release in `root` restore a backup under writes. The command dies before it can join the parts of the backup for --undo. */
export async function recordParts(root: string, release: string): Promise<void> {
  await using group = await Deployment.start(root, { unit: false });
  await group.editSpec(/$/, `  backup: { to: { directory: ${group.path('backups')} } }\n`);
  const { a } = group.servers;
  assert.equal((await group.run('backup')).code, 0);
  await writeSampleData(await a.admin());
  await a.call('SETRANGE', 'padding', paddingBytes - 1, 'x');
  group.startController();
  await group.untilPrimary('a');
  const command = group.launch('restore', 'latest', '--yes');
  await group.until('the restore to begin', ({ restores }) => restores?.open !== undefined);
  await command.kill();
  const writer = await a.admin();
  let counter = 0;
  // Until the restore refuses writes, or closes the connection.
  for (let reply: number | undefined = 0; reply !== undefined; await delay(5)) {
    counter = reply;
    reply = await Promise.race([writer.incr('counter'), delay(2_000, undefined)]).catch(() => undefined);
  }
  writer.disconnect();
  const { restores } = await group.until('the restore', (status) => status.restores?.last !== undefined);
  const id = restores?.undo?.backup ?? assert.fail(JSON.stringify(restores));
  const names = (await readdir(group.path('backups/stage'))).filter((name) => name.startsWith(id));
  assert.deepEqual(
    names.sort(),
    ['aof.gz', 'base.gz', 'parts', 'undo'].map((end) => `${id}.${end}`),
  );
  await mkdir(releaseFile(release, 'parts', 'stage'), { recursive: true });
  for (const name of names)
    await cp(group.path(`backups/stage/${name}`), releaseFile(release, 'parts', 'stage', name));
  await writeFile(
    releaseFile(release, 'parts', 'written.json'),
    `${JSON.stringify({ id, counter }, undefined, 2)}\n`,
  );
}
