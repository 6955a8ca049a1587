import { type Answer, type Command, textOf } from './answers.ts';

/** Its reply has about 330 bytes for each client of the server. */
export const listClients: Command = ['client', 'LIST', 'TYPE', 'normal'];
/** Up to this many clients, that reply fits into TCP's first window. */
export const fewClients = 32 /* safeguard: few-clients */;
/** Time limit (ms) for a longer one. */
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

/**
 * The connections with a name that begins like a controller's. A CLIENT LIST has a line for each connection,
 * `id=3 addr=… name=… …` (https://redis.io/docs/latest/commands/client-list/). A name holds no spaces.
 */
export function controllersIn(answer: Answer | undefined): ListedClient[] {
  const lines = textOf(answer).split('\n');
  return lines
    .filter((line) => line.includes(' name=understudy:'))
    .map((line) => {
      const fields = line.split(' ');
      const field = (name: string): string =>
        fields.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
      return {
        id: Number(field('id')),
        name: field('name'),
        address: field('addr'),
        idleSeconds: Number(field('idle')),
      };
    });
}
