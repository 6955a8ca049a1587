import type { Outcome } from '../../../reconcilers/action.ts';
import { type Answer, type Command, type Send, textOf } from './answers.ts';

/** Lists the normal clients. The reply has about 330 bytes for each. */
export const listClients: Command = ['client', 'LIST', 'TYPE', 'normal'];
/** Up to this many clients, a full CLIENT LIST is cheap: its reply fits into TCP's initial window. */
export const fewClients = 32 /* safeguard: few-clients */;
/** Timeout for listing more than `fewClients` clients. */
export const longListMs = 60_000;

export const listById = (ids: readonly (string | number)[]): Command => ['client', 'LIST', 'ID', ...ids];

export const countClients: Command = ['info', 'clients'];

export const clientCountIn = (answer: Answer | undefined): number =>
  Number(/\nconnected_clients:(\d+)/.exec(textOf(answer))?.[1] ?? 0);

export interface ListedClient {
  readonly id: number;
  readonly name: string;
  /** host:port, as the server sees it. */
  readonly address: string;
  readonly idleSeconds: number;
}

/** A line of CLIENT LIST, `id=3 addr=… name=… …` (https://redis.io/docs/latest/commands/client-list/). */
export type ClientLine = string;

export const linesOf = (answer: Answer | undefined): ClientLine[] =>
  textOf(answer)
    .split('\n')
    .filter((line) => line.startsWith('id='));

/** Returns a field of a CLIENT LIST line, or '' if the server does not report it. No value contains a space. */
export function fieldOf(line: ClientLine, name: string): string {
  const at = line.indexOf(` ${name}=`);
  if (at < 0) return '';
  const end = line.indexOf(' ', at + 1);
  return line.slice(at + name.length + 2, end < 0 ? undefined : end);
}

export const idOf = (line: ClientLine): number => Number(line.slice('id='.length, line.indexOf(' ')));

/** Tests a client's flags. b: blocked, also by CLIENT PAUSE. P: subscribed. t: tracks keys. M, S: replication link. */
export const hasFlag = (line: ClientLine, flags: RegExp): boolean => flags.test(fieldOf(line, 'flags'));

export const killById = (id: number): Command => ['client', 'KILL', 'ID', id];

/** Each CLIENT KILL ID walks through all clients, so only this many fit into one command timeout. */
const maxKillsPerBatch = 500;

export async function killInBatches(send: Send, ids: readonly number[]): Promise<Outcome> {
  for (let at = 0; at < ids.length; at += maxKillsPerBatch) {
    const reply = await send(ids.slice(at, at + maxKillsPerBatch).map(killById));
    if (reply.kind !== 'done') return reply;
  }
  return { kind: 'done' };
}

/** The ways to reach a server, for code that inspects or disconnects its clients. */
export interface ClientAccess {
  readonly send: Send;
  /** Like `send`, but without claiming an epoch at the server first. */
  readonly query: Send;
  /** Uses another connection, for commands that CLIENT PAUSE blocks. */
  sendAside(commands: readonly Command[]): Promise<unknown>;
  /**
   * Returns the clients that each command lists, or no list on a timeout (default: `longListMs`). A long
   * reply does not block the main connection.
   */
  list(commands: readonly Command[], timeoutMs?: number): Promise<ClientLine[][]>;
}

/** Picks the controllers' connections, named `understudy:…`, out of a CLIENT LIST reply. */
export function controllersIn(answer: Answer | undefined): ListedClient[] {
  return linesOf(answer)
    .filter((line) => line.includes(' name=understudy:'))
    .map((line) => ({
      id: idOf(line),
      name: fieldOf(line, 'name'),
      address: fieldOf(line, 'addr'),
      // `idle` is negative if the server's clock was set back since the last command.
      idleSeconds: Math.abs(Number(fieldOf(line, 'idle'))),
    }));
}
