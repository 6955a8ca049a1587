import { readFileSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { attempt } from '../../ports/error-code.ts';

/** A port may use this share of the process's file descriptors. The rest is for Redis, SSH and status. */
const descriptorShare = 0.25;

function descriptorLimit(): number {
  const limits = attempt(() => readFileSync('/proc/self/limits', 'utf8'));
  return limits === undefined ? 1_024 : Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? Infinity);
}

/**
 * Caps a server at `maxOpen` connections. At the limit it closes old connections instead of refusing new
 * ones: a program that leaks them must not keep others from finding the primary, or fail the liveness probe.
 */
export function limitConnections(server: Server, maxOpen: number): void {
  const limit = Math.min(maxOpen, Math.floor(descriptorLimit() * descriptorShare));
  /** Maps each socket to its peer's address, oldest first. */
  const open = new Map<Socket, string>();
  server.on('connection', (socket: Socket) => {
    // Evict in batches, so that a flood does not cost a scan for each connection.
    if (open.size >= limit)
      for (const victim of socketsToEvict(open, Math.ceil(limit / 16))) {
        open.delete(victim);
        victim.destroy();
      }
    open.set(socket, socket.remoteAddress ?? '');
    keepAlive(socket);
    socket.once('close', () => open.delete(socket));
  });
}

/**
 * Makes TCP keepalive give up after 15 minutes. A reset is lost in a network gap, and a subscriber that never sends
 * would not learn of it. Node before 26.4 gives up after 10 s, so there the limit alone removes dead connections.
 */
function keepAlive(socket: { setKeepAlive(isOn: boolean, ...delayIntervalCount: number[]): unknown }): void {
  if (socket.setKeepAlive.length > 2) socket.setKeepAlive(true, 60_000, 30_000, 30);
}

/** Picks the oldest sockets that never sent anything, or else the oldest of the peer with the most connections. */
function socketsToEvict(open: ReadonlyMap<Socket, string>, count: number): readonly Socket[] {
  const sockets = [...open.keys()];
  const unused = sockets.filter(({ bytesRead }) => bytesRead === 0);
  // Spare the newest unused sockets: they are probably about to send their first request.
  if (unused.length >= 2 * count) return unused.slice(0, count);
  const byPeer = [...Map.groupBy(sockets, (socket) => open.get(socket)).values()];
  return byPeer.reduce((largest, one) => (one.length > largest.length ? one : largest)).slice(0, count);
}
