import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { createServer as createTlsServer, type SecureContextOptions } from 'node:tls';
import type { Endpoint } from '../../ports/redis-node.ts';
import type { Secret } from '../../ports/secret.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { withoutMark } from '../redis/membership/group-mark.ts';
import { requests } from '../redis/transport/resp-request.ts';

/** Time limit for a replica to request the data, in ms. */
const connectMs = 15_000;
const maxConnections = 16;

export interface FeedOptions {
  readonly listen: { readonly host?: string; readonly port: number };
  readonly tls?: SecureContextOptions | undefined;
  /** Any of these is accepted. Empty: the group has no password. */
  readonly passwords: readonly Secret[];
  readonly replicationId: string;
  readonly offset: number;
  /** Throws at its end if the data is damaged. */
  readonly rdb: () => AsyncIterable<Buffer>;
  /** The commands that the replica gets once it has loaded the RDB. */
  readonly laterWrites?: (() => AsyncIterable<Buffer>) | undefined;
  readonly signal: AbortSignal;
  readonly onFailure: (cause: 'notConnected' | 'notTrusted' | 'notLoaded' | Error) => void;
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/**
 * Serves a backup to a replica by acting as its primary for one full resync. Resolves to the listening port.
 * A second PSYNC is refused, because a replica flushes its data before it parses an RDB, and would retry for ever.
 */
export async function serveRdb(options: FeedOptions): Promise<number> {
  const { listen, tls, passwords, replicationId, signal, onFailure } = options;
  let isSent = false;
  const answerReplica = async (socket: Socket): Promise<void> => {
    let isAuthenticated = passwords.length === 0;
    let unsentWrites: FeedOptions['laterWrites'];
    for await (const [name = '', ...args] of requests(socket)) {
      const command = name.toUpperCase();
      if (command === 'AUTH') {
        const givenDigest = digest(withoutMark(args.at(-1) ?? ''));
        isAuthenticated ||= passwords.some((one) => timingSafeEqual(digest(one.reveal()), givenDigest));
      }
      if (socket.writableNeedDrain) return;
      if (command === 'PING') socket.write('+PONG\r\n');
      else if (!isAuthenticated) return;
      else if (command === 'PSYNC') {
        // A replica that asks with our replication ID has already loaded the backup, so hang up and report no failure.
        if (args[0] === replicationId && options.laterWrites === undefined) return;
        if (isSent) return onFailure('notLoaded');
        isSent = true;
        socket.setTimeout(0);
        await pipeline(fullResync(options), socket, { end: false });
        unsentWrites = options.laterWrites;
      } else if (args[0]?.toUpperCase() !== 'ACK') socket.write('+OK\r\n');
      else if (unsentWrites !== undefined) {
        // Before its first ACK, a replica would take these for a part of the RDB.
        await pipeline(unsentWrites(), socket, { end: false });
        unsentWrites = undefined;
      }
    }
  };
  const sockets = new Set<Socket>();
  let timeoutCause: 'notConnected' | 'notTrusted' = 'notConnected';
  const serve = (socket: Socket): void => {
    socket.on('error', () => undefined).setTimeout(connectMs, () => socket.destroy());
    // A replica whose connection breaks connects again, which reports the failure.
    void answerReplica(socket)
      .catch(() => undefined)
      .finally(() => socket.destroy());
  };
  const server =
    tls === undefined
      ? createServer(serve)
      : createTlsServer({ ...tls, handshakeTimeout: connectMs }, serve).on('tlsClientError', (_, socket) => {
          timeoutCause = 'notTrusted';
          socket.destroy();
        });
  server.on('connection', (socket: Socket) => {
    sockets.add(socket.on('close', () => sockets.delete(socket)));
  });
  server.maxConnections = maxConnections;
  await once(server.listen({ ...listen, signal }), 'listening', { signal });
  server.on('error', onFailure);
  const timer = setTimeout(() => isSent || onFailure(timeoutCause), connectMs);
  signal.addEventListener('abort', () => {
    clearTimeout(timer);
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

/** Yields the reply to PSYNC and the RDB. Damaged data never gets the EOF marker, so the replica rejects it. */
async function* fullResync(options: FeedOptions): AsyncGenerator<Buffer | string> {
  const { replicationId, offset, rdb, onFailure } = options;
  const eofMarker = randomBytes(20).toString('hex');
  yield `+FULLRESYNC ${replicationId} ${offset}\r\n$EOF:${eofMarker}\r\n`;
  try {
    yield* rdb();
  } catch (cause) {
    onFailure(cause instanceof Error ? cause : new Error(String(cause)));
    throw cause;
  }
  yield eofMarker;
}

const routeTimeoutMs = 10_000;

interface FeedAddress {
  readonly listen: FeedOptions['listen'];
  /** The host that the node connects to. */
  readonly host: string;
}

/**
 * Chooses where to listen: UNDERSTUDY_RESTORE_ADDRESS (for NAT or a firewall), or else the address that faces the node.
 */
export async function feedAddress(node: Endpoint): Promise<FeedAddress> {
  const configured = process.env.UNDERSTUDY_RESTORE_ADDRESS;
  if (configured) {
    const [, host, digits] = /^\[?([\w.:-]+?)\]?:(\d+)$/.exec(configured) ?? [];
    const port = Number(digits);
    if (host !== undefined && port > 0 && port < 65_536) return { host, listen: { port } };
    throw new UnderstudyError(
      'BadUsage',
      `The controller's UNDERSTUDY_RESTORE_ADDRESS must be HOST:PORT, but is "${configured}".`,
    );
  }
  const { local: host } = await routeTo(node);
  return { host, listen: { host, port: 0 } };
}

/** The IP addresses at both ends of a connection to the node. */
export async function routeTo(node: Endpoint): Promise<Readonly<Record<'local' | 'remote', string>>> {
  const socket = connect(node);
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(routeTimeoutMs) });
    return { local: socket.localAddress ?? '127.0.0.1', remote: socket.remoteAddress ?? '' };
  } finally {
    socket.destroy();
  }
}
