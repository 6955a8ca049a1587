/** Recognizes ioredis while it looks for the primary. It opens a connection for that, and closes it once it knows. */

import type { Connection } from './connection.ts';

/** How long (ms) a slow client may take for its next step. */
export const discoveryPauseMs = 3_000;

/** All that it sends meanwhile, in its own spelling. */
const steps = /^(hello|auth|client SETINFO|sentinel (get-master-addr-by-name|sentinels|slaves)) /;

/** False for good once the connection has sent anything else, or has paused for longer. */
export const mayBeDiscovering = ({ discoversUntil }: Connection): boolean =>
  performance.now() < discoversUntil;

export const continuesDiscovery = (client: Connection, args: readonly string[]): boolean =>
  mayBeDiscovering(client) && steps.test(args.join(' '));
