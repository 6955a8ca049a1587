import { statSync } from 'node:fs';
import type { Liveness } from '../../../ports/liveness.ts';
import type { Reply } from '../../../ports/redis-node.ts';

/** How long ago a file was last written. */
export function fileLiveness(path: string): Reply<Liveness> {
  const stat = statSync(path, { throwIfNoEntry: false });
  return {
    kind: 'done',
    value: stat === undefined ? {} : { ageSeconds: (Date.now() - stat.mtimeMs) / 1000, stamp: stat.mtimeMs },
  };
}

/** HTTP timeout (ms). A program that takes longer counts as hung. */
const timeoutMs = 3_000;

/** Whether the URL answers with status 200 now. */
export async function httpLiveness(url: string): Promise<Reply<Liveness>> {
  const signal = AbortSignal.timeout(timeoutMs);
  const status = await fetch(url, { redirect: 'manual', signal }).then(
    (response) => response.status,
    () => undefined,
  );
  return { kind: 'done', value: status === 200 ? { ageSeconds: 0 } : {} };
}
