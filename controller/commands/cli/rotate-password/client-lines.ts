import type { RedisClient } from '../../operations/redis-clients.ts';

const nameOf = ({ program, address, node }: RedisClient): string =>
  `${program === undefined ? address : `${program} on ${address}`}, connected to ${node}`;

/** One indented line for each program and node, however many connections it has. */
export const clientLines = (clients: readonly RedisClient[]): readonly string[] =>
  [...new Set(clients.map(nameOf))].sort().map((line) => `  ${line}`);
