// Moves files between a running group and a recording. Only what identifies the servers and the moment is replaced.
import { hash } from 'node:crypto';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { connectAdmin } from '../../controller/commands/demo/admin-connection.ts';
import { info } from '../support/redis/info.ts';
import type { Deployment } from './deployment.ts';

const originFile = 'origin.json';

interface Origin {
  readonly time: number;
  /** Ports, run IDs and the replication ID, by role. */
  readonly identifiers: Readonly<Record<string, string>>;
  /** Of the mark in `masterauth`. */
  readonly groupId?: string | undefined;
}

const passwordOf = async (group: Deployment): Promise<string> =>
  (await readFile(group.path('password'), 'utf8')).trim();

const sha256 = (text: string): string => hash('sha256', text);

/** Each path and secret of a group, with the text that stands for it in a recording. */
async function standIns(group: Deployment, groupId?: string): Promise<(readonly [string, string])[]> {
  const password = await passwordOf(group);
  // The mark is spelled out here, so that a change of its form in the product fails the tests.
  const marks = Object.entries(groupId === undefined ? {} : group.servers).flatMap(
    ([node, { host, port }]) => {
      const mark = `understudy-group-${groupId}-${sha256(`${host}:${port}`).slice(0, 8)}:`;
      return [
        [mark, `understudy-group-${groupId}-TAG-OF-${node}:`],
        [sha256(mark + password), `SHA256-OF-THE-MASTERAUTH-OF-${node}`],
      ] as const;
    },
  );
  return [
    ...marks,
    [group.servers.a.directory, '/var/lib/redis-a'],
    [group.servers.b.directory, '/var/lib/redis-b'],
    [group.stage.folder, '/etc/understudy'],
    [password, 'REDIS-PASSWORD'],
    [sha256(password), 'SHA256-OF-THE-PASSWORD'],
  ];
}

/** Call it while both servers respond. */
export async function originOf(group: Deployment): Promise<Origin> {
  const identifiers: Record<string, string> = {};
  const password = await passwordOf(group);
  let groupId: string | undefined;
  for (const [node, server] of Object.entries(group.servers)) {
    const admin = await connectAdmin({ ...server.address, password });
    identifiers[`${node}.port`] = String(server.port);
    identifiers[`${node}.runId`] = (await info(admin, 'server')).run_id ?? '';
    identifiers[`${node}.replicationId`] = (await info(admin, 'replication')).master_replid ?? '';
    groupId ??= /understudy-group-(\w+)-/.exec(String(await admin.config('GET', 'masterauth')))?.[1];
    admin.disconnect();
  }
  return { time: Date.now(), identifiers, groupId };
}

/** The files below a folder, as relative paths. */
export async function filesIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries.flatMap((entry) =>
    entry.isFile() ? relative(folder, join(entry.parentPath, entry.name)) : [],
  );
}

async function copy(from: string, to: string, edit: (text: string) => string): Promise<void> {
  const content = await readFile(from);
  await mkdir(dirname(to), { recursive: true });
  await writeFile(to, from.endsWith('.gz') ? content : edit(content.toString()));
}

/** Copies files from the group's folder. `installFiles` needs the `origin`. */
export async function saveFiles(
  group: Deployment,
  recording: string,
  names: readonly string[],
  origin?: Origin,
): Promise<void> {
  const pairs = await standIns(group, origin?.groupId);
  const anonymize = (text: string): string =>
    pairs.reduce((result, [real, standIn]) => result.replaceAll(real, standIn), text);
  for (const name of names) await copy(group.path(name), join(recording, name), anonymize);
  if (origin !== undefined)
    await writeFile(join(recording, originFile), `${JSON.stringify(origin, undefined, 2)}\n`);
}

/** Requests expire within a minute, so times move by the age of the recording. A revision is a time too. */
function withTimesMoved(text: string, seconds: number): string {
  return text
    .replaceAll(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/g, (time) =>
      new Date(Date.parse(`${time}Z`) + seconds * 1000).toISOString().slice(0, time.length),
    )
    .replaceAll(/(?<="revision": ?)\d{13}/g, (revision) => String(Number(revision) + seconds * 1000));
}

/** Copies a recording into the group's folder, as if the release had just written it for these servers. */
export async function installFiles(
  group: Deployment,
  recording: string,
  names?: readonly string[],
): Promise<void> {
  const then: Origin = JSON.parse(await readFile(join(recording, originFile), 'utf8'));
  const now = await originOf(group);
  const identifiers = new Map(
    Object.entries(then.identifiers).map(([role, id]) => [id, now.identifiers[role]]),
  );
  const pairs = await standIns(group, then.groupId);
  const relocate = (text: string): string =>
    pairs.reduce(
      (result, [real, standIn]) => result.replaceAll(standIn, real),
      text.replaceAll(
        /(?<=port:? |"port":|127\.0\.0\.1[: ])\d+|(?<![0-9a-f])[0-9a-f]{40}/g,
        (id) => identifiers.get(id) ?? id,
      ),
    );
  const age = Math.floor((now.time - then.time) / 1000);
  // A manifest's time is part of its backup's name, so it stays.
  for (const name of names ?? (await filesIn(recording)))
    if (name !== originFile)
      await copy(join(recording, name), group.path(name), (text) =>
        name.startsWith('backups/') ? relocate(text) : withTimesMoved(relocate(text), age),
      );
}
