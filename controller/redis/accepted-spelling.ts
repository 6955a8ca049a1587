import type { Endpoint } from '../ports/redis-node.ts';
import type { Secret } from '../ports/secret.ts';
import { directClient } from './direct-client.ts';
import { defaultTimeoutMs, type RedisNodeOptions } from './options.ts';

/**
 * The first of these spellings of one password that a server accepts. A new process cannot tell from the file whether
 * white space or a byte order mark belongs to the password, or was added by an editor.
 */
export async function acceptedSpelling(
  spellings: readonly Secret[],
  servers: readonly Endpoint[],
  options: Omit<RedisNodeOptions, 'host' | 'port'>,
): Promise<Secret | undefined> {
  for (const password of spellings) {
    const clients = servers.map((server) => directClient({ ...options, ...server, password }));
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const timer = setTimeout(resolve, 2 * (options.commandTimeoutMs ?? defaultTimeoutMs), false);
    Promise.any(clients.map((client) => client.callBuffer('PING'))).then(
      () => resolve(true),
      () => resolve(false),
    );
    const isAccepted = await promise;
    clearTimeout(timer);
    for (const client of clients) client.disconnect();
    if (isAccepted) return password;
  }
  return undefined;
}
