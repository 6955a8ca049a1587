import { neededBackups } from '../../../reconcilers/findings/backed-up-writes.ts';
import { errorText } from '../../ports/error-code.ts';
import type { TaskContext } from '../../ports/task.ts';
import type { BackupStore } from './backup-store.ts';
import { backupsIn } from './backups.ts';
import { inStore } from './in-store.ts';
import { joinParts } from './join-parts.ts';
import { type Backup, hasTwoParts } from './manifest.ts';
import { isOwn } from './ownership.ts';
import { takeBackup } from './take-backup.ts';

export interface BackupChoice {
  /** A local directory; absent: spec.backup.to. */
  readonly to?: string | undefined;
  /** The node to back up; absent: a standby. */
  readonly from?: string | undefined;
}

export interface BackupResult {
  readonly place: string;
  readonly backup: Backup;
  readonly warnings: readonly string[];
}

/**
 * Runs `understudy backup`: takes a backup, and then merges any two-part backups in the store. Throws UnderstudyError.
 */
export async function manualBackup(
  context: Pick<TaskContext, 'group' | 'status' | 'secrets' | 'connect' | 'say' | 'signal' | 'loads'>,
  { from, to }: BackupChoice,
): Promise<BackupResult> {
  const { group, status, secrets, signal } = context;
  const warnings: string[] = [];
  return inStore({ group, secrets, to, signal }, async (store) => {
    const backup = await takeBackup({
      group,
      status,
      nodes: await context.connect(),
      keep: to === undefined ? group.spec.backup?.keep : undefined,
      spared: neededBackups(status),
      say: (step) => context.say(step),
      warn: (warning) => warnings.push(warning),
      loads: context.loads,
      store,
      from,
      signal,
    });
    warnings.push(...(await joinAll(context, store)));
    return { place: store.place, backup, warnings };
  });
}

type JoinContext = Pick<TaskContext, 'group' | 'status' | 'secrets' | 'say'> & {
  readonly signal?: AbortSignal;
};

export async function joinBackups(
  context: JoinContext,
  to: string | undefined,
): Promise<Pick<BackupResult, 'warnings'>> {
  const { group, secrets, signal } = context;
  return { warnings: await inStore({ group, secrets, to, signal }, (store) => joinAll(context, store)) };
}

/**
 * Merges each two-part backup (RDB plus later writes) into one file, unless it names another group. Failures are
 * warnings: the parts stay restorable.
 */
async function joinAll(context: JoinContext, store: BackupStore): Promise<string[]> {
  const warnings: string[] = [];
  const backups = (await backupsIn(store).catch(() => [])).filter(
    (one) => one.groupId === undefined || isOwn(context, one),
  );
  // Skip a backup that has only its first part: the second may still be written.
  for (const parts of backups.filter((one) => hasTwoParts(one) && one.isFirstPart !== true)) {
    context.say(`joining the two parts of ${parts.id}`);
    await joinParts({ store, signal: context.signal }, parts).catch((cause: unknown) =>
      warnings.push(`${parts.id} can be restored, but stays in two parts. ${errorText(cause)}`),
    );
  }
  return warnings;
}
