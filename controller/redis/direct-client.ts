import { Redis } from 'ioredis';
import type { DirectClient, OtherLogin } from '../ports/direct-client.ts';
import type { RedisNodeOptions } from './options.ts';
import { tlsTerms } from './transport/tls-terms.ts';

/** What a person asks for may take a while (ms). */
const commandMs = 60_000;

export function directClient(options: RedisNodeOptions, other?: OtherLogin): DirectClient {
  const { host, port, username, password } = options;
  const tls = tlsTerms(options);
  const own = {
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password: password.reveal() }),
  };
  const client = new Redis({
    host,
    port,
    ...(other ?? own),
    ...(tls === undefined ? {} : { tls }),
    commandTimeout: commandMs,
    maxRetriesPerRequest: 1,
  });
  client.on('error', () => undefined);
  return client;
}
