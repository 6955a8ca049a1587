import type { Outcome } from '../../../reconcilers/action.ts';
import type { Endpoint } from '../../ports/redis-node.ts';
import { type Answer, type Command, list, type Send, textOf } from './answers.ts';

/** ROLE shows how far a replica is in connecting to its primary. The reply: slave, host, port, state, offset. */
export const linkQuestion: Command = ['role'];

export const isInHandshake = (answer: Answer | undefined): boolean => list(answer)[3] === 'handshake';

/**
 * Returns the commands that make a connecting replica start over with its current credentials. It keeps its data and
 * offset. The handshake includes the wait for a full resync, and only REPLICAOF to another address aborts it.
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

/** The length (ms) of the CLIENT PAUSE in `resyncCommands`. It must outlast the rest of that pipeline. */
const resyncPauseMs = 5_000;

/**
 * Forces a full resync by a brief promotion, which changes the replication ID. CLIENT PAUSE keeps clients
 * from writing in between. MULTI would do too, but the controller's ACL user may not run it.
 */
export const resyncCommands = ({ host, port }: Endpoint): Command[] => [
  ['client', 'PAUSE', resyncPauseMs, 'WRITE'],
  ['replicaof', 'NO', 'ONE'],
  ['replicaof', host, port],
  ['client', 'UNPAUSE'],
];
