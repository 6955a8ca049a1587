import { resolve } from 'node:path';
import { didYouMean } from '../../../crd/nearest-name.ts';
import { plural } from '../../../crd/plural.ts';
import type { PreservedSnapshot, Status } from '../../../crd/status.ts';
import { storeCommand } from '../../../reconcilers/facts/operator-command.ts';
import { isDamagedFiles, keptId, placeOf } from '../../../reconcilers/facts/replication/kept-copies.ts';
import { formatAge, formatBytes } from '../../../reconcilers/report/quantities.ts';
import { type GroupNode, holderOf } from '../../ports/group-nodes.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { backupsIn, readBackup, readLaterWrites } from './backups.ts';
import { failureAt } from './failures.ts';
import { inStore, type StoreOptions, storeOf } from './in-store.ts';
import { type Backup, hasTwoParts, isGood, isRestorable } from './manifest.ts';
import { areOneImport, isOwn } from './ownership.ts';
import { plainRdb } from './rdb/vcs.ts';
import type { Dataset } from './temporary-server.ts';
import { undoBackupOf } from './undo.ts';

/** The data that `diff` or `restore` reads: a backup, or a preserved snapshot (an RDB saved before a full resync). */
export interface Copy extends Dataset {
  readonly id: string;
  /** Its age and size, for messages. */
  readonly about: string;
  readonly rdbBytes: number;
  /** Its replication offset, if a manifest has it. */
  readonly offset?: number;
}

interface Sources extends StoreOptions {
  readonly nodes: readonly GroupNode[];
  readonly commandOptions?: readonly string[] | undefined;
}

export class NoOwnBackup extends UnderstudyError {
  constructor(message: string) {
    super('BadUsage', message);
  }
}

/** Assumed ratio of memory to file size, where no manifest has the figure. */
const memoryPerFileByte = 5;

/** Lists the group's backups. The list is empty if no store is configured. */
export async function knownBackups(
  options: StoreOptions,
): Promise<{ readonly place?: string; readonly backups: readonly Backup[] }> {
  if (options.to === undefined && options.group.spec.backup === undefined) return { backups: [] };
  return inStore(options, async (store) => ({ place: store.place, backups: await backupsIn(store) }));
}

/**
 * Resolves an ID, `latest` (backup), `kept` (newest preserved snapshot) or undefined (`--undo`). Throws
 * UnderstudyError.
 */
export async function findCopy(sources: Sources, status: Status, wanted: string | undefined): Promise<Copy> {
  if (wanted === undefined) return backupAsCopy(sources, status, await findUndoBackup(sources, status));
  const { preserved = [] } = status;
  const snapshot = preserved.find((copy) =>
    wanted === 'kept' ? !isDamagedFiles(copy) : keptId(copy) === wanted,
  );
  if (snapshot !== undefined) return preservedCopy(sources, snapshot);
  const { backups } = await knownBackups(sources);
  const backup =
    wanted === 'latest' ? latestOf(sources, status, backups) : backups.find(({ id }) => id === wanted);
  if (backup !== undefined) return backupAsCopy(sources, status, backup);
  const ids = [...backups.map(({ id }) => id), ...preserved.map(keptId)];
  const missing =
    wanted === 'kept'
      ? 'There is no preserved snapshot. To list the backups'
      : wanted === 'latest'
        ? 'There is no backup that "latest" could mean. To list all'
        : `There is no backup ${wanted}.${didYouMean(wanted, ids)} To list them`;
  throw new UnderstudyError('BadUsage', `${missing}, run: ${storeCommand(sources, sources.to, 'backups')}`);
}

/** A backup made before a restore holds the data that the operator wanted to replace. */
export const mayBeLatest = (backup: Backup): boolean => isRestorable(backup) && backup.before === undefined;

/** Returns the group's newest backup. Throws NoOwnBackup if the store has only ones that may be another group's. */
function latestOf(sources: Sources, status: Status, backups: readonly Backup[]): Backup | undefined {
  const { group, to } = sources;
  const candidates = backups.filter(mayBeLatest);
  const own = candidates.find((one) => isOwn({ group, status }, one));
  const [newest] = candidates;
  if (own !== undefined || newest === undefined) return own;
  const usual = group.spec.backup?.to.directory;
  const isOtherFolder = to !== undefined && (usual === undefined || resolve(usual) !== resolve(to));
  if (isOtherFolder && areOneImport(candidates)) return newest;
  throw new NoOwnBackup(
    `No backup in this store is known to be this group's, so "latest" means none. They may be from before a rebuild, or from another installation named ${group.metadata.name}. The newest is ${newest.id}, ${originOf(newest)}. To restore all its data, run: ${storeCommand(sources, to, 'restore', newest.id)}`,
  );
}

/** Names the servers that a backup was taken from, as far as its manifest has them. */
export const originOf = ({ addresses, node }: Backup): string =>
  terminalText(`taken from ${addresses?.join(', ') ?? `a node named ${node}`}`);

async function findUndoBackup(sources: Sources, status: Status): Promise<Backup> {
  const undo = undoBackupOf(sources, status);
  const { backups } = await knownBackups(sources);
  // Prefer the backup that status names. Otherwise take the group's newest pre-restore backup, but only
  // if it is marked `canUndo`.
  const backup = backups.find((one) =>
    undo === undefined
      ? one.before !== undefined && isOwn({ ...sources, status }, one)
      : one.id === undo.backup,
  );
  if (backup !== undefined && isRestorable(backup) && (undo !== undefined || backup.canUndo === true))
    return backup;
  throw new UnderstudyError(
    'BadUsage',
    undo === undefined
      ? 'Nothing was restored lately that could be undone.'
      : `${undo.backup} undoes the last restore, but is not in this store. Unless it was moved or deleted, run: ${storeCommand(sources, undo.directory, 'restore', '--undo')}`,
  );
}

function backupAsCopy(options: StoreOptions, status: Status, backup: Backup): Copy {
  const { id, time, keys = 'unknown', memoryBytes, rdbBytes } = backup;
  const doubt = isOwn({ ...options, status }, backup)
    ? ''
    : `, not known to be this group's: ${originOf(backup)}`;
  async function* streamFromStore(read: typeof readLaterWrites): AsyncGenerator<Buffer> {
    const store = await storeOf(options);
    try {
      yield* read(store, backup);
    } finally {
      store.close();
    }
  }
  return {
    id,
    about: `${formatAge(time, Date.now(), 'dated in the future', ' old')}, ${plural(keys, 'key')}${isGood(backup) ? '' : ', not verified'}${doubt}`,
    memoryBytes,
    rdbBytes,
    offset: backup.offset,
    open: () => streamFromStore(readBackup),
    ...(hasTwoParts(backup) &&
      backup.isFirstPart !== true && { laterWrites: () => streamFromStore(readLaterWrites) }),
  };
}

export function preservedCopy({ nodes }: Pick<Sources, 'nodes'>, snapshot: PreservedSnapshot): Copy {
  if (isDamagedFiles(snapshot))
    throw new UnderstudyError(
      'NotSupported',
      `${keptId(snapshot)} holds damaged files, which Redis cannot load. They are in ${snapshot.path} on ${snapshot.node}.`,
    );
  const holder = holderOf(nodes, snapshot);
  const read = holder?.readCopy?.bind(holder);
  const place = placeOf(snapshot);
  if (read === undefined)
    throw new UnderstudyError(
      'NotSupported',
      `${snapshot.path} is on ${place}, which this command cannot reach.`,
    );
  return {
    id: keptId(snapshot),
    about: `${formatBytes(snapshot.bytes)}, set aside on ${place}`,
    memoryBytes: snapshot.bytes * memoryPerFileByte,
    rdbBytes: snapshot.bytes,
    async *open() {
      try {
        yield* plainRdb(read(snapshot.path));
      } catch (cause) {
        throw failureAt(`${snapshot.path} on ${place} cannot be read`, cause);
      }
    },
  };
}
