import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import PQueue from 'p-queue';
import { Announcement } from '../../controller/adapters/stores/file/announcement.ts';
import { until } from '../support/redis/until.ts';
import { defaultLocations } from './default-locations.ts';
import { Deployment } from './deployment.ts';
import { filesIn, originOf, saveFiles } from './recording.ts';
import { releaseFile } from './releases.ts';
import { type RequestCase, requestCases, requestFile } from './request-cases.ts';

/** The spec, the state directory and the backups. The spare file holds only random bytes. */
async function storedFiles(group: Deployment): Promise<string[]> {
  const names = await filesIn(group.stage.folder);
  return names.filter((name) => /^(group\.yaml$|state\/|backups\/)/.test(name) && !name.endsWith('.spare'));
}

/** Has the release in `root` fill a state directory and leave its copies and lock beside the spec. */
export async function recordStateDirectory(root: string, release: string): Promise<void> {
  await using group = await Deployment.start(root, { unit: false });
  // The status holds a hash of the spec, so the spec must have no path that a recording replaces.
  await group.editSpec(`file: ${group.path('password')}`, 'env: REDIS_PASSWORD');
  group.startController('--state-dir', group.path('state'));
  await group.untilPrimary('a');
  await group.run('drain', 'b', '--for', '2h', '--wait');
  await group.killController();
  const names = [...(await storedFiles(group)), '.group.yaml.lock', '.stage.requests.json'];
  await saveFiles(group, releaseFile(release, 'state-directory'), names, await originOf(group));
  const locations = JSON.stringify(await defaultLocations(root), undefined, 2);
  await writeFile(releaseFile(release, 'default-locations.json'), `${locations}\n`);
}

async function pendingRequests(group: Deployment): Promise<number> {
  const file = group.path(requestFile);
  if (!existsSync(file)) return 0;
  const requests: Record<string, { added: string[] }> = JSON.parse(await readFile(file, 'utf8')).requests;
  return Object.values(requests).flatMap(({ added }) => added).length;
}

/** Kills the command once its request is stored: one that gives up would withdraw it. */
async function submit(group: Deployment, line: string): Promise<void> {
  const pending = await pendingRequests(group);
  const command = group.launch(...line.split(' '));
  await until(
    `the request of ${line}`,
    async () => {
      const { isRunning } = command;
      if ((await pendingRequests(group)) > pending) return !existsSync(group.path(`${requestFile}.lock.tmp`));
      if (!isRunning) throw new Error(`${line} submitted nothing: ${JSON.stringify(await command.ended)}`);
      return false;
    },
    { everyMs: 50 },
  );
  await command.kill();
}

/** Has the commands of the release in `root` submit each kind of request, which no controller sees. */
export async function recordRequests(root: string, release: string): Promise<void> {
  const record = async (name: string, { stage, arrange, reach, commands }: RequestCase): Promise<void> => {
    await using group = await Deployment.start(root, stage);
    await arrange?.(group);
    group.startController('--state-dir', group.path('state'));
    await (reach?.(group) ?? group.untilPrimary('a', 'FailoverReady').then(() => group.untilPrimary('a')));
    await group.killController();
    // Commands submit nothing to a controller that is absent or frozen, so its announcement stays up.
    const announcement = new Announcement();
    try {
      await announcement.refresh(group.stage.file, group.path('state'));
      for (const line of commands) await submit(group, line);
    } finally {
      announcement.close();
    }
    await group.servers.a.kill('SIGCONT');
    await saveFiles(
      group,
      releaseFile(release, 'requests', name),
      await storedFiles(group),
      await originOf(group),
    );
  };
  await new PQueue({ concurrency: 4 }).addAll(
    Object.entries(requestCases).map(
      ([name, requestCase]) =>
        () =>
          record(name, requestCase),
    ),
  );
}
