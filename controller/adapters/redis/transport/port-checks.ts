import { connect } from 'node:net';
import type { Endpoint } from '../../../ports/redis-node.ts';
import { Deadline } from '../../time/deadline.ts';

const timeoutMs = 1_000;

export function acceptsConnection({ host, port }: Endpoint): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect({ host, port }, () => resolve(true)).on('error', () => resolve(false));
  const isAccepted = new Deadline(timeoutMs).ignoreStalls().race(promise, false);
  return isAccepted.finally(() => socket.destroy());
}

const pingCount = 5;

/**
 * Returns the time (ms) of the fastest of a few PINGs, or undefined if none is answered. An error reply
 * counts, and so does the end of the connection after the first, with which a TLS port answers.
 */
export function fastestPingMs({ host, port }: Endpoint): Promise<number | undefined> {
  const { promise, resolve } = Promise.withResolvers<number | undefined>();
  const times: number[] = [];
  let sentAt = 0;
  const ping = (): void => {
    sentAt = performance.now();
    socket.write('PING\r\n');
  };
  const socket = connect({ host, port, noDelay: true, timeout: timeoutMs }, ping);
  socket.on('data', () => (times.push(performance.now() - sentAt) < pingCount ? ping() : socket.destroy()));
  const noteEnd = () => sentAt > 0 && times.length === 0 && times.push(performance.now() - sentAt);
  socket
    .on('end', noteEnd)
    .on('error', noteEnd)
    .on('timeout', () => socket.destroy());
  socket.on('close', () => resolve(times.length === 0 ? undefined : Math.min(...times)));
  return promise;
}

/**
 * Whether a server speaks Redis's protocol without TLS. Such a server does not respond when a client starts TLS, just
 * like a server that hangs. Only this check tells the two apart. It ends with the signal at the latest.
 */
export function answersWithoutTls({ host, port }: Endpoint, signal: AbortSignal): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect({ host, port, signal }, () => socket.write('PING\r\n'));
  // +PONG, or -NOAUTH and the like; TLS begins its alerts with 0x15.
  socket.once('data', (data) => resolve(data[0] === 0x2b || data[0] === 0x2d));
  socket.on('error', () => resolve(false));
  socket.on('close', () => resolve(false));
  return promise.finally(() => socket.destroy());
}
