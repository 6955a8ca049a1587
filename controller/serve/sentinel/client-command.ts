import type { SentinelClient } from './connection.ts';
import type { Reply } from './resp-reply.ts';

type Handler = (client: SentinelClient, argument: string | undefined) => Reply;

const ok: Reply = { plain: 'OK' };

/** A subcommand whose first argument is a keyword that selects a change to the client's state. */
const setting =
  (changes: Readonly<Record<string, Partial<SentinelClient>>>): Handler =>
  (client, word = '') => {
    const change = changes[word.toUpperCase()];
    Object.assign(client, change);
    return change === undefined ? { error: 'ERR syntax error' } : ok;
  };

/** Fields of CLIENT INFO that are always 0 here. Libraries such as redis-py expect every one of them. */
const zeros = 'fd age idle db ssub qbuf qbuf-free argv-mem multi-mem rbs rbp obl oll omem tot-mem'.replace(
  /\S+/g,
  '$&=0',
);

const info: Handler = ({ id, address, name = '', channels, patterns, protocol }) =>
  `id=${id} addr=${address} name=${name} flags=N sub=${channels.size} psub=${patterns.size} multi=-1 ${zeros} events=r cmd=client user=default redir=-1 resp=${protocol}\n`;

const subcommands: Readonly<Record<string, Handler>> = {
  ID: ({ id }) => id,
  GETNAME: ({ name }) => ({ optional: name }),
  SETNAME: (client, name) => {
    client.name = name || undefined;
    return ok;
  },
  SETINFO: () => ok,
  CAPA: () => ok,
  INFO: info,
  LIST: info,
  'NO-EVICT': setting({ ON: {}, OFF: {} }),
  'NO-TOUCH': setting({ ON: {}, OFF: {} }),
  CACHING: setting({ YES: {}, NO: {} }),
  TRACKING: setting({ ON: { isTracking: true }, OFF: { isTracking: false } }),
  GETREDIR: ({ isTracking }) => (isTracking ? 0 : -1),
  TRACKINGINFO: ({ isTracking }) => ({
    fields: { flags: [isTracking ? 'on' : 'off'], redirect: isTracking ? 0 : -1, prefixes: [] },
  }),
  REPLY: setting({ ON: { muted: 0 }, SKIP: { muted: 2 }, OFF: { muted: Number.POSITIVE_INFINITY } }),
};

/** Answers the CLIENT subcommands that concern the caller's own connection. */
export const answerClient = (client: SentinelClient, [word = '', argument]: readonly string[]): Reply =>
  subcommands[word.toUpperCase()]?.(client, argument) ?? {
    error: `ERR unknown subcommand '${word.slice(0, 32)}'`,
  };
