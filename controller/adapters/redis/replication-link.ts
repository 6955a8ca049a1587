import type { Outcome } from '../../../reconcilers/action.ts';
import type { Endpoint } from '../../ports/redis-node.ts';
import { type Answer, type Command, list, type Send, textOf } from './answers.ts';

/** Which step of connecting to its primary a replica is at. The answer: slave, host, port, state, offset. */
export const linkQuestion: Command = ['role'];

export const isInHandshake = (answer: Answer | undefined): boolean => list(answer)[3] === 'handshake';

/**
 * Makes a replica that is connecting begin again, with its present login. It keeps its data and its position. The handshake
 * includes the wait for a full resync, and only REPLICAOF to another address ends it.
 */
export function restartHandshake(answer: Answer | undefined): Command[] {
  const [, host = '', port = '', step] = list(answer);
  if (step !== 'connecting' && !isInHandshake(answer)) return [];
  return [
    ['replicaof', host, 0],
    ['replicaof', host, port],
  ];
}

/** Closes a replica's connection to its primary. Redis keeps the replication ID and offset, and reconnects. */
export async function dropLink(send: Send): Promise<Outcome> {
  const reply = await send([
    ['client', 'LIST', 'TYPE', 'master'],
    ['client', 'KILL', 'TYPE', 'master'],
  ]);
  if (reply.kind !== 'done') return reply;
  const address = /\bladdr=(\S+)/.exec(textOf(reply.value[0]))?.[1];
  return address === undefined ? { kind: 'done' } : { kind: 'done', detail: { address } };
}

/** Outlasts the commands that follow it in the same write (ms). */
const resyncPauseMs = 5_000;

/**
 * Forces a full resync by a brief promotion, which changes the replication ID. The pause keeps clients from writing in
 * between, as MULTI would, which the controller's user may not run.
 */
export async function forceResync(send: Send, { host, port }: Endpoint): Promise<Outcome> {
  const reply = await send([
    ['client', 'PAUSE', resyncPauseMs, 'WRITE'],
    ['replicaof', 'NO', 'ONE'],
    ['replicaof', host, port],
    ['client', 'UNPAUSE'],
  ]);
  return reply.kind === 'done' ? { kind: 'done' } : reply;
}

/** Closes a replica's link on the primary. Behind NAT the primary knows another address, and this closes nothing. */
export const killReplica = (address: string): Command => [
  'client',
  'KILL',
  'TYPE',
  'replica',
  'ADDR',
  address,
];
