import { createHash } from 'node:crypto';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Deadline } from '../../redis/transport/deadline.ts';
import { HostFault } from './host-fault.ts';

/** How long to wait for the lock (ms). Stopping a unit, the longest work under it, never takes longer. */
const patienceMs = 60_000;

/**
 * Runs the work under the folder's lock: no other process, and no other caller in this one, works on the folder
 * meanwhile. The lock is an abstract Unix socket (unix(7)). Only one process at a time can listen on it, and the kernel
 * releases it when that process ends, also after a crash. Throws HostBusy.
 */
export async function holdingFolder<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const address = `\0understudy-host:${createHash('sha256').update(directory).digest('hex').slice(0, 32)}`;
  const deadline = performance.now() + patienceMs;
  for (;;) {
    const lock = await claim(address);
    if (lock !== undefined) {
      try {
        return await work();
      } finally {
        lock.release();
      }
    }
    if (performance.now() > deadline)
      throw new HostFault('HostBusy', `${directory}: another process works on it and does not end.`);
    await untilReleased(address, deadline);
  }
}

async function claim(address: string): Promise<{ release(): void } | undefined> {
  const waiting = new Set<Socket>();
  const server: Server = createServer((socket) => {
    waiting.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => waiting.delete(socket));
  });
  const release = () => {
    server.close();
    // Waiting processes notice the release when their connection ends.
    for (const socket of waiting) socket.destroy();
  };
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined);
      else reject(new HostFault('HostUnusable', error.message, { cause: error }));
    });
    server.listen(address, () => resolve({ release }));
  });
}

async function untilReleased(address: string, deadline: number): Promise<void> {
  const socket = connect(address);
  const closed = new Promise<void>((resolve) => {
    socket.on('error', () => undefined);
    socket.once('close', () => resolve());
    socket.resume();
  });
  await new Deadline(deadline - performance.now()).race(closed, undefined);
  socket.destroy();
}
