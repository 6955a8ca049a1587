import { readFileSync } from 'node:fs';
import { writeDurably } from '../../stores/file/durable-write.ts';
import { HostFault, wordsOf } from './host-fault.ts';

/** The highest epoch that the folder has accepted; 0 when none. Throws HostUnusable when the file cannot be read. */
export function readEpoch(file: string): number {
  let text: string;
  try {
    text = readFileSync(file, 'utf8').trim();
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw new HostFault('HostUnusable', wordsOf(cause), { cause });
  }
  const epoch = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(epoch)) return epoch;
  // A damaged epoch must not count as 0: the host would obey a deposed controller again.
  throw new HostFault('HostUnusable', `${file} holds no epoch: write the group's epoch into it.`);
}

/**
 * Writes the epoch to the disk, before anything is done under it. Call it only under the folder's lock. Throws
 * EpochTooOld or HostUnusable.
 */
export async function acceptEpoch(file: string, epoch: number): Promise<void> {
  const highest = readEpoch(file);
  // Written as a negation so that NaN is refused too.
  if (!(epoch >= highest))
    throw new HostFault(
      'EpochTooOld',
      `Epoch ${epoch} is too old: this node has already accepted epoch ${highest}.`,
    );
  if (epoch === highest) return;
  try {
    await writeDurably(file, `${epoch}\n`);
  } catch (cause) {
    throw new HostFault('HostUnusable', `${file}: ${wordsOf(cause)}`, { cause });
  }
}
