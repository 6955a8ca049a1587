import { constants, existsSync, realpathSync } from 'node:fs';
import { access, lstat, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { formatProblem } from '../../../../crd/parse.ts';
import { writeRemedy } from '../../../../reconcilers/facts/causes/file-errors.ts';
import { codeOf, succeeds } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { writeDurably } from '../../files/durable-write.ts';
import { findStateDir } from './find-state.ts';
import { readGroupFile } from './group-text.ts';
import { folderLockName, lockNameOf, openExclusively } from './lock-file.ts';
import { applyOverlay, mergeOverlays, type Overlay, overlaySchema, withValue } from './request-overlay.ts';
import { createDefaultStateDir, serversOf, sharesServer } from './state-dir.ts';

const fileSchema = z.object({ servers: z.array(z.string()), requests: overlaySchema });

/**
 * Says where a group's requests (holds, drains and the like) are stored: in the state directory, which survives Git,
 * and beside its file, where a user without access to that directory can submit them. Readers merge the copies.
 */
export interface RequestPlace {
  readonly file: string;
  readonly group: FailoverGroup;
  readonly stateDirs: readonly string[];
}

/** Returns the paths of all copies of the requests. The one beside the group's file comes first. */
export function requestFilesOf({ file, group, stateDirs }: RequestPlace): string[] {
  const name = `.${group.metadata.name.slice(0, 200)}.requests.json`;
  return [...new Set([dirname(file), ...stateDirs])].map((dir) => join(dir, name));
}

/**
 * Reads and merges all copies. `damaged` names an unreadable copy, but only if no copy could be used. Never rejects.
 */
export async function readRequests(
  place: RequestPlace,
): Promise<{ overlay: Overlay; damaged: string | undefined }> {
  const overlays: Overlay[] = [];
  let damaged: string | undefined;
  for (const [index, path] of requestFilesOf(place).entries()) {
    try {
      const { servers, requests } = fileSchema.parse(JSON.parse(await readFile(path, 'utf8')));
      // A copy in a state directory may belong to an earlier group of this name, so it must share a Redis server.
      if (index === 0 || sharesServer(place.group, servers)) overlays.push(requests);
    } catch (error) {
      if (codeOf(error) !== 'ENOENT' && (await succeeds(lstat(path)))) damaged = path;
    }
  }
  return { overlay: mergeOverlays(overlays), damaged: overlays.length === 0 ? damaged : undefined };
}

/**
 * Changes the requests under a lock; `change` gives undefined to leave them. Returns the error of each copy
 * not written.
 */
export async function updateRequests(
  place: RequestPlace,
  change: (overlay: Overlay) => Overlay | undefined,
): Promise<ReadonlyMap<string, unknown>> {
  const files = requestFilesOf(place);
  const locks = new Set<string>();
  const errors = new Map<string, unknown>();
  try {
    for (const file of files) {
      try {
        // Resolved, so that the lock is removed from the same folder after a link swap.
        const path = `${realpathSync(dirname(file))}${file.slice(dirname(file).length)}.lock.tmp`;
        if (!locks.has(path)) await (await openExclusively(path)).close();
        locks.add(path);
      } catch (error) {
        errors.set(file, error);
      }
    }
    const requests = change((await readRequests(place)).overlay);
    if (requests === undefined) return new Map();
    const text = `${JSON.stringify({ servers: serversOf(place.group), requests }, undefined, 2)}\n`;
    for (const file of files.filter((one) => !errors.has(one)).reverse())
      if ((await readFile(file, 'utf8').catch(() => '')) !== text)
        // The service must be able to read what root wrote, whatever root's umask is.
        await writeDurably(file, text, 0o644, { ignoreUmask: true }).catch((error: unknown) =>
          errors.set(file, error),
        );
    return errors;
  } finally {
    for (const path of locks) await rm(path, { force: true }).catch(() => undefined);
  }
}

/** The group of this file, with the stored requests merged over its annotations. */
export async function mergeStoredRequests(
  file: string,
  group: FailoverGroup,
  stateDir: string,
): Promise<FailoverGroup> {
  return applyOverlay((await readRequests({ file, group, stateDirs: [stateDir] })).overlay, group);
}

/**
 * Submits, changes or withdraws a request without touching the group's file. `edit` gets the annotation's
 * merged value; an empty one means no request. Returns whether it changed. Throws UnderstudyError.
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
  const isWritable = await succeeds(access(folder, constants.W_OK));
  // Never store a request only in a state directory that no controller is known to read, since it could be lost.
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
