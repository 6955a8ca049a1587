import { statSync } from 'node:fs';
import type { Liveness } from '../../../ports/liveness.ts';
import type { Reply } from '../../../ports/redis-node.ts';

/** Reads a file heartbeat: the time since the file was last written. A missing file gives no age. */
export function fileLiveness(path: string): Reply<Liveness> {
  const stat = statSync(path, { throwIfNoEntry: false });
  return {
    kind: 'done',
    value: stat === undefined ? {} : { ageSeconds: (Date.now() - stat.mtimeMs) / 1000, stamp: stat.mtimeMs },
  };
}

/** HTTP timeout (ms). A program that takes longer counts as hung. */
const timeoutMs = 3_000;

/** Reads an HTTP heartbeat: age 0 if the URL returns status 200, and no age otherwise. */
export async function httpLiveness(url: string): Promise<Reply<Liveness>> {
  const signal = AbortSignal.timeout(timeoutMs);
  const status = await fetch(url, { redirect: 'manual', signal }).then(
    (response) => response.status,
    () => undefined,
  );
  return { kind: 'done', value: status === 200 ? { ageSeconds: 0 } : {} };
}
