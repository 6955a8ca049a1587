import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { whileOpen } from '../../../ports/while-open.ts';
import { Deadline } from '../../time/deadline.ts';
import { HostFault } from './host-fault.ts';

/** How long to wait for the lock (ms). Stopping a unit, the longest work under it, never takes longer. */
const lockTimeoutMs = 60_000;

/** Redis has a lock of its own, so that a failover does not wait for a program that is slow to stop. */
export type FolderLock = 'programs' | 'redis' | 'epoch';

/**
 * Runs `work` under an exclusive lock on the folder, across and within processes. Throws HostBusy. The lock
 * is an abstract Unix socket (unix(7)): it can have only one listener, and the kernel releases it when that
 * process exits or crashes.
 */
export async function underFolderLock<T>(
  directory: string,
  work: () => Promise<T>,
  kind: FolderLock = 'programs',
): Promise<T> {
  const name = createHash('sha256').update(directory).digest('hex').slice(0, 32);
  // The `programs` lock has no suffix. Its name must not change, or two controllers could each hold one.
  const address = `\0understudy-host:${name}${kind === 'programs' ? '' : `:${kind}`}`;
  const deadline = new Deadline(lockTimeoutMs);
  for (;;) {
    const lock = await tryLock(address);
    if (lock !== undefined) return whileOpen(lock, work);
    if (deadline.left === 0)
      throw new HostFault('HostBusy', `${directory}: another process works on it and does not end.`);
    await untilReleased(address, deadline);
  }
}

async function tryLock(address: string): Promise<{ close(): void } | undefined> {
  const waiting = new Set<Socket>();
  const server: Server = createServer((socket) => {
    waiting.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => waiting.delete(socket));
  });
  const close = () => {
    server.close();
    // Waiting processes notice the release when their connection ends.
    for (const socket of waiting) socket.destroy();
  };
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined);
      else reject(new HostFault('HostUnusable', error.message, { cause: error }));
    });
    server.listen(address, () => resolve({ close }));
  });
}

async function untilReleased(address: string, deadline: Deadline): Promise<void> {
  const socket = connect(address);
  const closed = once(socket.resume(), 'close').catch(() => undefined);
  await deadline.race(closed, undefined);
  socket.destroy();
}
