import { Redis } from 'ioredis';
import type { DirectClient, OtherLogin } from '../../ports/direct-client.ts';
import type { Endpoint } from '../../ports/redis-node.ts';
import type { Secret } from '../../ports/secret.ts';
import { Deadline } from '../time/deadline.ts';
import { defaultTimeoutMs, type RedisNodeOptions } from './options.ts';
import { supportedRoundTripMs } from './transport/round-trip.ts';
import { tlsOptions } from './transport/tls-options.ts';

/** The command timeout. It is long, since an operator's commands may be slow. */
const commandMs = 60_000;
/**
 * Round trips until ioredis has its first reply: TCP, up to two for TLS, its login, its ready check and the command.
 */
const firstReplyTrips = 6;

/** Opens a plain ioredis client to a node, with the group's credentials or `otherLogin`. It claims no epoch. */
export function directClient(options: RedisNodeOptions, otherLogin?: OtherLogin): DirectClient {
  const { host, port, username, password } = options;
  const client = new Redis({
    host: options.membership?.reachedAt(options) ?? host,
    port,
    ...(otherLogin ?? { username, password: password?.reveal() }),
    // Without a name, it would count as one of the user's programs.
    connectionName: 'understudy-direct',
    tls: tlsOptions(options),
    commandTimeout: commandMs,
    maxRetriesPerRequest: 1,
    // Only Redis Enterprise has these. Any other server would count an error for each connection.
    maintNotifications: 'disabled',
  });
  client.on('error', () => undefined);
  return client;
}

/** Returns the first spelling that any server accepts. An editor may add white space or a BOM to a password file. */
export async function acceptedSpelling(
  spellings: readonly Secret[],
  servers: readonly Endpoint[],
  options: Omit<RedisNodeOptions, 'host' | 'port'>,
): Promise<Secret | undefined> {
  for (const password of spellings) {
    const clients = servers.map((server) => directClient({ ...options, ...server, password }));
    const deadline = new Deadline(
      2 * (options.commandTimeoutMs ?? defaultTimeoutMs) + firstReplyTrips * supportedRoundTripMs,
    ).ignoreStalls();
    const answered = Promise.any(clients.map((client) => client.callBuffer('PING')));
    const isAccepted = await deadline.race(answered, false).then(Boolean, () => false);
    for (const client of clients) client.disconnect();
    if (isAccepted) return password;
  }
  return undefined;
}
