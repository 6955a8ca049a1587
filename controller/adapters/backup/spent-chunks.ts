import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { watched } from './chunks.ts';

const collectedBytes = 4_194_304;

/**
 * The same stream, with a minor garbage collection now and then to free its spent chunks. They take next to no room on V8's heap,
 * so V8 would free them by full collections instead, which cost the controller as much CPU time as the rest of a backup.
 */
export function collecting(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  setFlagsFromString('--expose-gc');
  const collect: (options: { type: 'minor' }) => void = runInNewContext('gc');
  // Other flags would invalidate the cache of compiled code.
  setFlagsFromString('--no-expose-gc');
  let bytes = 0;
  return watched(content, (chunk) => {
    bytes += chunk.length;
    if (bytes < collectedBytes) return;
    bytes = 0;
    collect({ type: 'minor' });
  });
}
