import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { FileStore, OpenFolder } from '../../../ports/files/file-store.ts';
import { directClient } from '../../redis/direct-client.ts';
import type { RedisNodeOptions } from '../../redis/options.ts';
import { type StoreOptions, storeOf } from '../in-store.ts';
import { withKnownFiles } from './known-files.ts';
import { SidecarStore } from './sidecar-store.ts';
import type { SnapshotPlace } from './stored-snapshots.ts';

export interface PlaceOptions extends Pick<StoreOptions, 'group' | 'secrets'> {
  readonly node: string;
  /** Connection options that reach the node's own pod, even if DNS changes meanwhile. */
  readonly checkedOptions: () => Promise<RedisNodeOptions>;
  /** The paths of the node's snapshots in status. */
  readonly recorded?: readonly string[];
  readonly databaseFolder?: OpenFolder | undefined;
}

/** A pod's sidecar starts a moment after its Redis. */
const sidecarAttempts = 10;
const sidecarPauseMs = 500;

/**
 * Lists where to preserve snapshots of a node without host access, best first. Any controller can reach these stores.
 */
export function snapshotPlaces(options: PlaceOptions): SnapshotPlace[] {
  const { group, secrets, node, checkedOptions, databaseFolder, recorded = [] } = options;
  const { divergedData, backup } = group.spec;
  const port = divergedData?.sidecarPort;
  const places: SnapshotPlace[] = [];
  if (port !== undefined)
    places.push({
      folder: 'volume:/data/preserved',
      getsDamagedFiles: true,
      open: async () => openSidecar({ ...(await checkedOptions()), port }),
    });
  // Skip a backup directory if controllers share a database: they run on different machines, each with its
  // own directory.
  if (backup !== undefined && (databaseFolder === undefined || backup.to.directory === undefined)) {
    const subfolder = `preserved/${node}`;
    const known = new Set(recorded.map((path) => basename(path)));
    places.push({
      folder: `backups:${subfolder}`,
      open: async () => withKnownFiles(await storeOf({ group, secrets, subfolder }), known),
    });
  }
  const folder = `${group.metadata.name}/${node}`;
  if (databaseFolder !== undefined)
    places.push({ folder: `database:${folder}`, open: async () => databaseFolder(folder) });
  return places;
}

/**
 * Logs in to the sidecar as its only user, `default`. Also tries old passwords: it gets a new one seconds after Redis.
 */
async function openSidecar({ username: _, ...options }: RedisNodeOptions): Promise<FileStore> {
  const passwords = [options.password, ...(options.formerPasswords ?? [])];
  for (let attempt = 0; attempt < sidecarAttempts; attempt += 1) {
    const password = passwords[attempt % passwords.length];
    const client = directClient({ ...options, ...(password && { password }) });
    if (await client.callBuffer('PING').then(Boolean, () => false)) return new SidecarStore(client);
    client.disconnect();
    await delay(sidecarPauseMs);
  }
  throw new Error(
    `no sidecar accepts the group's password on port ${options.port}. Check the pod's container snapshots, and the network policy`,
  );
}
