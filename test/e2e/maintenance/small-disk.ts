import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../lab/command.ts';

/** A disk of 4 MB, as long as `work` needs it. Only root can mount one. */
export async function onSmallDisk<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-small-disk-'));
  await run(['mount', '-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', folder]);
  try {
    return await work(folder);
  } finally {
    await run(['umount', folder]);
    await rm(folder, { recursive: true });
  }
}
