import { connect } from 'node:net';
import type { Endpoint } from '../../ports/redis-node.ts';

const limitMs = 1_000;

/** Whether a TCP connection from this machine to the address opens within a second. */
export function acceptsConnection({ host, port }: Endpoint): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect({ host, port, timeout: limitMs }, () => resolve(true));
  socket.on('error', () => resolve(false)).on('timeout', () => resolve(false));
  return promise.finally(() => socket.destroy());
}
