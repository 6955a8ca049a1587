import { constants, existsSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { formatProblem } from '../../../crd/parse.ts';
import { writeRemedy } from '../../../reconcilers/facts/causes/file-errors.ts';
import { codeOf } from '../../ports/error-code.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { findStateDir } from './find-state.ts';
import { readGroupFile } from './group-text.ts';
import { folderLockName, lockNameOf } from './lock-file.ts';
import { readRequests, requestFilesOf, updateRequests } from './request-files.ts';
import { applyOverlay, withValue } from './request-overlay.ts';
import { createDefaultStateDir } from './state-dir.ts';

/** The group of this file, with the stored requests merged over its annotations. */
export async function withRequests(
  file: string,
  group: FailoverGroup,
  stateDir?: string,
): Promise<FailoverGroup> {
  const dir = (await findStateDir(file, stateDir)) ?? dirname(file);
  return applyOverlay((await readRequests({ file, group, stateDirs: [dir] })).overlay, group);
}

/**
 * Submits, changes or withdraws a request without touching the group's file. `edit` gets the annotation's merged value;
 * an empty one means no request. Returns whether it changed. Throws UnderstudyError.
 */
export async function changeRequest(
  file: string,
  annotation: string,
  edit: (value: string) => string,
  stateDir?: string,
): Promise<boolean> {
  const parsed = await readGroupFile(file);
  if (!parsed.ok) throw new UnderstudyError('GroupInvalid', parsed.problems.map(formatProblem).join('\n'));
  const { group } = parsed;
  const folder = dirname(file);
  const dir = (await findStateDir(file, stateDir)) ?? (await createDefaultStateDir(folder)) ?? folder;
  const isInUse =
    stateDir !== undefined || [lockNameOf(file), folderLockName].some((name) => existsSync(join(dir, name)));
  const isWritable = await access(folder, constants.W_OK).then(
    () => true,
    () => false,
  );
  // A request that is only in a directory which no controller is known to read could be lost.
  const place = { file, group, stateDirs: isInUse || isWritable ? [dir] : [] };
  let isChanged = false;
  const errors = await updateRequests(place, (overlay) => {
    const before = applyOverlay(overlay, group).metadata.annotations?.[annotation] ?? '';
    const after = edit(before);
    isChanged = after !== before;
    return isChanged ? withValue(overlay, group, [annotation, after]) : undefined;
  });
  if (errors.size < requestFilesOf(place).length) return isChanged;
  const reasons = [...errors].map(([path, error]) => `${dirname(path)} (${codeOf(error)})`).join(' or ');
  const ifDenied = "Run this as root or as the controller's user, with its --state-dir if it has one.";
  const remedies = new Set([...errors.values()].map((error) => writeRemedy(codeOf(error), ifDenied)));
  throw new UnderstudyError(
    'EditFailed',
    `The request cannot be stored in ${reasons}. ${[...remedies].join(' ')}`,
  );
}
