import { once } from 'node:events';
import { connect } from 'node:net';
import type { Endpoint } from '../ports/redis-node.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import type { FeedOptions } from './rdb-feed.ts';

const connectMs = 10_000;

interface FeedAddress {
  readonly listen: FeedOptions['listen'];
  /** The host that the node connects to. */
  readonly host: string;
}

/** UNDERSTUDY_RESTORE_ADDRESS, for a controller behind NAT or a firewall. Otherwise any port of the address that faces the node. */
export async function feedAddress(node: Endpoint): Promise<FeedAddress> {
  const fixed = process.env.UNDERSTUDY_RESTORE_ADDRESS;
  if (fixed) {
    const [, host, digits] = /^\[?([\w.:-]+?)\]?:(\d+)$/.exec(fixed) ?? [];
    const port = Number(digits);
    if (host !== undefined && port > 0 && port < 65_536) return { host, listen: { port } };
    throw new UnderstudyError(
      'BadUsage',
      `The controller's UNDERSTUDY_RESTORE_ADDRESS must be HOST:PORT, but is "${fixed}".`,
    );
  }
  const socket = connect(node);
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(connectMs) });
    const host = socket.localAddress ?? '127.0.0.1';
    return { host, listen: { host, port: 0 } };
  } finally {
    socket.destroy();
  }
}
