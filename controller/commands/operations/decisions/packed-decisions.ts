/** Carries the controller's kept decisions to a command. They travel in status, which has little room. */
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompressSync, constants } from 'node:zlib';
import { maxResultLength } from '../../../loop/tasks/task-runner.ts';
import type { KeptDecision } from '../../../ports/kept-decisions.ts';
import type { Masker } from '../../../ports/secret.ts';

/** Base64 adds a third, and the rest is for the envelope. */
const maxBytes = maxResultLength * 0.7;

/** Masks and compresses the newest decisions that fit. Brotli's window spans several, and they differ little. */
export async function packDecisions(kept: readonly KeptDecision[], masker: Masker): Promise<string> {
  const texts: string[] = [];
  for (const { situation, decided } of kept) {
    // The results of tasks are encrypted, so they would fill the room and tell nothing.
    const tasks = situation.status.tasks?.map(({ result: _, ...task }) => task);
    const status = { ...situation.status, tasks };
    texts.push(masker.mask(JSON.stringify({ situation: { ...situation, status }, decided })));
    // Let passes run in between: a report must not delay a failover.
    await setImmediate();
  }
  const params = { [constants.BROTLI_PARAM_QUALITY]: 6 };
  for (; ; texts.splice(0, Math.ceil(texts.length / 4))) {
    const packed = await promisify(brotliCompress)(`[${texts.join()}]`, { params });
    if (packed.length <= maxBytes) return packed.toString('base64');
  }
}

export const unpackDecisions = (packed: string): KeptDecision[] =>
  JSON.parse(brotliDecompressSync(Buffer.from(packed, 'base64')).toString());
