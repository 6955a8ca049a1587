import type { TaskContext } from '../ports/task.ts';
import { inStore } from './in-store.ts';
import type { Backup } from './manifest.ts';
import { takeBackup } from './take-backup.ts';

export interface BackupChoice {
  /** A local directory; absent: spec.backup.to. */
  readonly to?: string | undefined;
  /** The node to take it from; absent: a standby. */
  readonly from?: string | undefined;
}

export interface BackupResult {
  readonly place: string;
  readonly backup: Backup;
  readonly warnings: readonly string[];
}

/** The work of `understudy backup`. Throws UnderstudyError. */
export async function manualBackup(
  context: Pick<TaskContext, 'group' | 'secrets' | 'connect' | 'say' | 'signal'>,
  { from, to }: BackupChoice,
): Promise<BackupResult> {
  const { group, secrets, signal } = context;
  const warnings: string[] = [];
  return inStore({ group, secrets, to }, async (store) => {
    const backup = await takeBackup({
      group: group.metadata.name,
      nodes: await context.connect(),
      keep: to === undefined ? group.spec.backup?.keep : undefined,
      say: (step) => context.say(step),
      warn: (warning) => warnings.push(warning),
      store,
      from,
      signal,
    });
    return { place: store.place, backup, warnings };
  });
}
