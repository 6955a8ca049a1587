import { once } from 'node:events';
import type { Server, Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

/** An address to listen on. Without `host`: all addresses of the machine. */
export interface ListenAddress {
  readonly host?: string;
  readonly port: number;
}

/** Makes a server accept the connections to an address. Rejects with the system's error. */
export type Listen = (server: Server, address: ListenAddress) => Promise<void>;

/** Room for every client that connects during a restart. */
const backlog = 4_096;

export async function listenOn(server: Server, where: ListenAddress | Socket): Promise<void> {
  await once(server.listen(where, backlog), 'listening');
  // A connection that cannot be accepted must not crash the controller.
  server.on('error', () => undefined);
}

/** Time (ms) for a client that has just connected to send its request and get the reply. */
export const graceMs = 250;

/** Stops accepting, and calls `disconnect` for the connections that outlast the grace period. */
export async function closeGracefully(server: Server, disconnect: () => void): Promise<void> {
  const closed = new Promise((resolve) => server.close(resolve));
  await Promise.race([closed, delay(graceMs, undefined, { ref: false })]);
  disconnect();
  await closed;
}

export function splitAddress(text: string): Required<ListenAddress> {
  const at = text.lastIndexOf(':');
  return { host: text.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(text.slice(at + 1)) };
}
