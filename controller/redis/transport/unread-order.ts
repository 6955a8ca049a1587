import type { Command } from './connection.ts';

/**
 * These go before an order that a server must not carry out once its connection has been closed, such as
 * REPLICAOF NO ONE. Example: ct101's Redis hangs for a minute with the order in its socket, and the controller has
 * given up and closed the connection. Linux lets Redis read the order all the same, even after a reset.
 *
 * Redis reads a piece, answers what was whole in it, and only then reads on. The second command is so long that the
 * order is never in the first piece: the answer to the first command fails, and Redis closes the connection with the
 * order unread. Measured with Redis 7.0.15 and 8.0.2 and Valkey 8.1.1, with and without TLS; 16 kB were too few, 33 kB
 * were enough. No server knows a section of that name, so both answers are short.
 */
export const readFirst: readonly Command[] = [
  ['info', '-'],
  ['info', '-'.repeat(40_000)],
];
