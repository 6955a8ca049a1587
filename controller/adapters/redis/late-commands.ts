/**
 * Keeps Redis from running a stale command, such as REPLICAOF, after the controller has timed out or died. A
 * hung Redis can still read it from its socket, even after a reset. Or a dead controller's kernel resends it
 * when a partition heals.
 */
import type { Answers, Command } from './answers.ts';
import type { Wire } from './transport/connection.ts';
import type { PersistentConnection } from './transport/persistent-connection.ts';

/**
 * Two harmless commands to send first, which make Redis notice a closed connection before it reads the real command.
 * Redis reads a chunk, replies to the complete commands in it, and only then reads on. The long argument pushes the
 * real command into a later chunk. If we have closed the socket, writing the second reply fails at the latest, and
 * Redis drops the connection with the rest unread. INFO has no such sections, so both replies are short.
 * Measured with Redis 7.0.15 and 8.0.2 and Valkey 8.1.1, with and without TLS: 16 kB were too few, 33 kB were enough.
 */
const padding: readonly Command[] = [
  ['info', '-'],
  ['info', '-'.repeat(40_000)],
];

/** On a link faster than this, the extra round trip that the padding may need does not matter. */
const slowLinkMs = 10;

/**
 * Sends the padding once in advance, to grow TCP's congestion window. After idling, only 14 kB fit in one round trip.
 */
export function widenTcpWindow(connection: PersistentConnection): void {
  if (connection.roundTrip.allowanceMs(1) >= slowLinkMs) connection.sendBehindNext(padding);
}

/** True for commands that decide which node accepts writes, or which replica may resync. */
export const isHarmfulIfLate = ([name, verb, setting]: Command): boolean =>
  name === 'replicaof' ||
  (name === 'client' && verb === 'PAUSE') ||
  (name === 'acl' && verb === 'SETUSER') ||
  (name === 'config' && verb === 'SET' && String(setting).startsWith('min-replicas-'));

/** Runs the commands, with `padding` in front if any is harmful when late. The padding's replies are removed. */
export async function runWithPadding(
  connection: Wire,
  commands: readonly Command[],
  timeoutMs: number,
): Promise<Answers> {
  if (!commands.some(isHarmfulIfLate)) return connection.run(commands, timeoutMs);
  // Keep CLIENT UNPAUSE ahead of the padding, so that a paused replica applies its pending writes before its
  // role changes.
  const paddingAt = commands[0]?.[1] === 'UNPAUSE' ? 1 : 0;
  const reply = await connection.run(commands.toSpliced(paddingAt, 0, ...padding), timeoutMs);
  return reply.kind === 'answered'
    ? { ...reply, answers: reply.answers.toSpliced(paddingAt, padding.length) }
    : reply;
}
