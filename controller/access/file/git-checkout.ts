import { execFile } from 'node:child_process';
import { realpath } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { promisify } from 'node:util';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import type { SpecEdit } from '../../ports/group-access.ts';

/** Whether Git tracks the file, and its committed version contradicts the edit. */
export async function isRevertedByGit(file: string, edit: SpecEdit): Promise<boolean> {
  try {
    const target = await realpath(file);
    const { stdout } = await promisify(execFile)('git', ['cat-file', 'blob', `HEAD:./${basename(target)}`], {
      cwd: dirname(target),
      env: { ...process.env, LC_ALL: 'C' },
      timeout: 5_000,
    });
    const committed = parseFailoverGroup(stdout, file);
    if (!committed.ok) return true;
    const { primary, paused } = committed.group.spec;
    return (edit.primary ?? primary) !== primary || (edit.paused ?? paused) !== paused;
  } catch (cause) {
    // Git refuses to read another user's checkout, but the refusal shows that there is one.
    return String((cause as { stderr?: unknown }).stderr).includes('safe.directory');
  }
}
