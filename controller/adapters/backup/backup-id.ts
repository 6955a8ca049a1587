import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { BackupStore } from './backup-store.ts';
import { oneChunk } from './chunks.ts';
import { stampOf } from './manifest.ts';

interface Reservation {
  readonly id: string;
  /** The time in the ID, in Unix ms. */
  readonly at: number;
}

/** After a collision, each writer waits a random time up to this (ms), so that one of them goes first. */
const maxBackoffMs = 2_000;

/**
 * Runs `work`, which stores a file under a new backup ID. Two installations with one schedule begin in the same second,
 * and S3 overwrites silently. So each writes a marker first and lists afterwards: at least one sees the other's.
 */
export async function withNewId<T>(
  store: BackupStore,
  node: string,
  work: (reservation: Reservation) => Promise<T>,
): Promise<T> {
  for (;;) {
    const at = await awaitUnusedSecond(store);
    const id = `${stampOf(at)}-${node}`;
    const marker = `${id}.${randomUUID().slice(0, 8)}.part`;
    await store.write(marker, oneChunk('\n'));
    try {
      const isTaken = (await store.names()).some((name) => name !== marker && name.startsWith(`${id}.`));
      if (!isTaken) return await work({ id, at });
    } finally {
      // A failure is ignored: a backup must work with credentials that cannot delete.
      await store.remove(marker).catch(() => undefined);
    }
    await delay(Math.random() * maxBackoffMs);
  }
}

/** Waits for a second that no stored name has, and returns the time. */
async function awaitUnusedSecond(store: BackupStore): Promise<number> {
  const names = await store.names();
  for (;;) {
    const now = Date.now();
    if (!names.some((name) => name.startsWith(stampOf(now)))) return now;
    await delay(1_000 - (now % 1_000));
  }
}
