import type { Socket } from 'node:net';

/** Ends a connection with a TCP reset. A reset of a socket that is already closing leaks it, and Node never exits. */
export function reset(socket: Socket): void {
  if (socket.writable) socket.resetAndDestroy();
  else socket.destroy();
}
