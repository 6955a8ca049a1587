import { readFile, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { parseFailoverGroup } from '../../../../crd/parse.ts';
import { writeDurably } from '../../../adapters/files/durable-write.ts';
import { findStateDir } from '../../../adapters/stores/file/find-state.ts';
import { createDefaultStateDir, knownStateDirs } from '../../../adapters/stores/file/state-dir.ts';
import { attempt, succeeds } from '../../../ports/error-code.ts';
import type { SpecEdit } from '../../../ports/group-access.ts';
import { editedSpec, editGroupFile } from './edit-group-file.ts';

/**
 * Sets spec.primary or spec.paused so that the opposite edit restores the file's bytes: a leftover would
 * abort `git pull`. The edited text cannot show how a field was spelled, or that it was absent, so the
 * original is saved in the state directory. Resolves with whether the file changed. Throws UnderstudyError.
 */
export async function editReversibly(file: string, edit: SpecEdit, stateDir?: string): Promise<boolean> {
  const folder = dirname(file);
  const copyIn = (dir: string): string => join(dir, `.${basename(file)}.original`);
  const foundDir = await findStateDir(file, stateDir);
  const copies = [foundDir, ...(await knownStateDirs(folder))].filter((dir) => dir !== undefined).map(copyIn);
  const saved = await Promise.any(copies.map((copy) => readFile(copy, 'utf8'))).catch(() => undefined);
  let result = { original: '', edited: '' };
  const isChanged = await editGroupFile(file, (text) => {
    result = editFromOriginal(text, saved, edit);
    return result.edited;
  });
  if (!isChanged) return false;
  // The edit has succeeded, and a full disk must not turn it into a failure.
  await Promise.allSettled(copies.map((copy) => rm(copy, { force: true })));
  const saveIn = async (dir: string | undefined): Promise<boolean> =>
    dir !== undefined &&
    succeeds(
      stat(file).then(({ mode }) =>
        writeDurably(copyIn(dir), result.original, mode & 0o644, { ignoreUmask: true }),
      ),
    );
  if (result.edited !== result.original && !(await saveIn(foundDir)))
    await saveIn(await createDefaultStateDir(folder));
  return true;
}

/** Applies this edit and the earlier ones to the original. `saved` is used only if those edits turn it into `text`. */
export function editFromOriginal(
  text: string,
  saved: string | undefined,
  edit: SpecEdit,
): { original: string; edited: string } {
  const current = valuesIn(text);
  const recovered = attempt(() => {
    if (saved === undefined) return undefined;
    const candidate = reverted(text, saved, withValues(saved, current));
    return withValues(candidate, current) === text ? candidate : undefined;
  });
  const original = recovered ?? text;
  return { original, edited: withValues(original, { ...current, ...edit }) };
}

const withValues = (text: string, values: SpecEdit): string => editedSpec(text, valuesIn(text), values);

function valuesIn(text: string): SpecEdit {
  const parsed = parseFailoverGroup(text, '');
  return parsed.ok ? { primary: parsed.group.spec.primary, paused: parsed.group.spec.paused } : {};
}

/**
 * Undoes the change from `before` to `after` in a text whose other lines may have changed, as by
 * `git pull --autostash`.
 */
function reverted(text: string, before: string, after: string): string {
  if (text === after) return before;
  const [removed, added] = [before.split(/^/m), after.split(/^/m)];
  for (const end of [0, -1])
    while (added.length > 0 && removed.at(end) === added.at(end))
      for (const lines of [removed, added]) lines.splice(end, 1);
  return text.replace(added.join(''), () => removed.join(''));
}
