import type { Answers, Command } from './answers.ts';
import type { Wire } from './transport/connection.ts';
import type { HeldConnection } from './transport/held-connection.ts';

/**
 * These go before a command that a server must not run once its sender has given up or died. Examples: Redis hangs for a
 * minute with the command in its socket, and Linux lets it read that even after a reset. Or the controller dies during a
 * partition, and its kernel sends the command again when the network is back.
 *
 * Redis reads a chunk, answers the complete commands in it, and only then reads on. The second command is so long that what
 * follows is never in the same chunk. The first answer meets a closed socket, the second one fails at the latest, and Redis
 * closes the connection with the rest unread. Measured with Redis 7.0.15 and 8.0.2 and Valkey 8.1.1, with and without TLS;
 * 16 kB were too few, 33 kB were enough. No server knows a section of that name, so both answers are short.
 */
const padding: readonly Command[] = [
  ['info', '-'],
  ['info', '-'.repeat(40_000)],
];

/** Below this round trip (ms), one more costs too little to matter. */
const distantMs = 10;

/** After a quiet time TCP sends only 14 kB in the first round trip. The same bytes, sent in advance, open its window. */
export function widenTcpWindow(held: HeldConnection): void {
  if (held.roundTrip.allowanceMs(1) >= distantMs) held.sendBehindNext(padding);
}

/** Commands that decide who accepts writes, or who may resync. */
export const isHarmfulIfLate = ([name, verb, setting]: Command): boolean =>
  name === 'replicaof' ||
  (name === 'client' && verb === 'PAUSE') ||
  (name === 'acl' && verb === 'SETUSER') ||
  (name === 'config' && verb === 'SET' && String(setting).startsWith('min-replicas-'));

/** Runs the commands so that the server cannot execute a harmful one after we have closed the connection. */
export async function runWhileOpen(
  connection: Wire,
  commands: readonly Command[],
  timeoutMs: number,
): Promise<Answers> {
  if (!commands.some(isHarmfulIfLate)) return connection.run(commands, timeoutMs);
  // An UNPAUSE goes before them, so that a replica applies the writes that it has held back before its role changes.
  const at = commands[0]?.[1] === 'UNPAUSE' ? 1 : 0;
  const reply = await connection.run(commands.toSpliced(at, 0, ...padding), timeoutMs);
  return reply.kind === 'answered'
    ? { ...reply, answers: reply.answers.toSpliced(at, padding.length) }
    : reply;
}
