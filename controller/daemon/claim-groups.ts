import { formatProblem } from '../../crd/parse.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { type ClaimedPath, claimPath } from '../stores/file/exclusive.ts';
import { readGroupFile, unreadablePath } from '../stores/file/group-text.ts';
import { KeptText } from '../stores/file/kept-text.ts';
import { pruneTemporaryState } from '../stores/file/state-dir.ts';

/** Locks a file or folder for this controller. Throws UnderstudyError, also for a single file that was never valid. */
export async function claimGroups(path: string, stateDir: string | undefined): Promise<ClaimedPath> {
  const claimed = await claimPath(path, stateDir).catch((cause: unknown) => {
    throw cause instanceof UnderstudyError ? cause : unreadablePath(path, cause);
  });
  const parsed = claimed.folder === path ? undefined : await readGroupFile(path);
  if (parsed?.ok === false && (await new KeptText(path, claimed.dirs).lastValid()) === undefined) {
    await claimed.release();
    throw new UnderstudyError('GroupInvalid', parsed.problems.map(formatProblem).join('\n'));
  }
  void pruneTemporaryState();
  return claimed;
}
