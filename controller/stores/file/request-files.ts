import { realpathSync } from 'node:fs';
import { lstat, open, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { codeOf } from '../../ports/error-code.ts';
import { writeDurably } from './durable-write.ts';
import { mergeOverlays, type Overlay, overlaySchema } from './request-overlay.ts';
import { serversOf, sharesServer } from './state-dir.ts';

const fileSchema = z.object({ servers: z.array(z.string()), requests: overlaySchema });

/** A change takes milliseconds, so a lock that is older than this was left by a killed process. */
const staleLockMs = 5_000;

/**
 * A group's requests are stored in the state directory, which survives Git, and beside its file, where a user without
 * access to that directory can submit them. Readers merge the copies.
 */
export interface RequestPlace {
  readonly file: string;
  readonly group: FailoverGroup;
  readonly stateDirs: readonly string[];
}

/** The copy beside the file comes first. */
export function requestFilesOf({ file, group, stateDirs }: RequestPlace): string[] {
  const name = `.${group.metadata.name.slice(0, 200)}.requests.json`;
  return [...new Set([dirname(file), ...stateDirs])].map((dir) => join(dir, name));
}

/** `damaged`: a copy that cannot be used, if no other can. Never rejects. */
export async function readRequests(
  place: RequestPlace,
): Promise<{ overlay: Overlay; damaged: string | undefined }> {
  const overlays: Overlay[] = [];
  let damaged: string | undefined;
  for (const [index, path] of requestFilesOf(place).entries()) {
    try {
      const { servers, requests } = fileSchema.parse(JSON.parse(await readFile(path, 'utf8')));
      if (index === 0 || sharesServer(place.group, servers)) overlays.push(requests);
    } catch (error) {
      if (codeOf(error) !== 'ENOENT' && (await lstat(path).then(Boolean, () => false))) damaged = path;
    }
  }
  return { overlay: mergeOverlays(overlays), damaged: overlays.length === 0 ? damaged : undefined };
}

async function lock(path: string): Promise<void> {
  for (;;) {
    try {
      return await (await open(path, 'wx', 0o600)).close();
    } catch (error) {
      if (codeOf(error) !== 'EEXIST') throw error;
      const held = await lstat(path).catch(() => undefined);
      if (held !== undefined && Math.abs(Date.now() - held.mtimeMs) > staleLockMs)
        await rm(path, { force: true });
      await delay(10);
    }
  }
}

/** Changes the requests under a lock; `change` gives undefined to leave them. Returns the error of each copy not written. */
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
        if (!locks.has(path)) await lock(path);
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
