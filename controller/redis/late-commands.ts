import type { Answers, Command } from './answers.ts';
import type { Wire } from './transport/connection.ts';

/**
 * These go before a command that a server must not run once its sender has given up or died. Examples: Redis hangs for a
 * minute with the command in its socket, and Linux lets it read that even after a reset. Or the controller dies during a
 * partition, and its kernel sends the command again when the network is back.
 *
 * Redis reads a piece, answers what was whole in it, and only then reads on. The second command is so long that what
 * follows is never in the same piece. The first answer meets a closed socket, the second one fails at the latest, and Redis
 * closes the connection with the rest unread. Measured with Redis 7.0.15 and 8.0.2 and Valkey 8.1.1, with and without TLS;
 * 16 kB were too few, 33 kB were enough. No server knows a section of that name, so both answers are short.
 */
const readFirst: readonly Command[] = [
  ['info', '-'],
  ['info', '-'.repeat(40_000)],
];

/** Commands that decide who accepts writes, or who may resync. */
export const isHarmfulLate = ([name, verb, setting]: Command): boolean =>
  name === 'replicaof' ||
  (name === 'client' && verb === 'PAUSE') ||
  (name === 'acl' && verb === 'SETUSER') ||
  (name === 'config' && verb === 'SET' && setting === 'min-replicas-to-write');

/** Runs the commands so that none that is harmful outlives our end of the connection. */
export async function runWhileOpen(
  connection: Wire,
  commands: readonly Command[],
  timeoutMs: number,
): Promise<Answers> {
  if (!commands.some(isHarmfulLate)) return connection.run(commands, timeoutMs);
  const reply = await connection.run([...readFirst, ...commands], timeoutMs);
  return reply.kind === 'answered' ? { ...reply, answers: reply.answers.slice(readFirst.length) } : reply;
}
