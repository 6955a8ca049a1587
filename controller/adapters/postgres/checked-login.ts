import type { Client, ClientConfig, Connection } from 'pg';
import { Deadline } from '../time/deadline.ts';
import { invalidString } from './connection-string.ts';
import type { ConnectionParameters } from './protection.ts';

/**
 * Returns a subclass of node-postgres's client that enforces require_auth and channel_binding=require, as libpq does.
 */
export async function clientClassFor(
  parameters: ConnectionParameters,
  timeoutMs: number,
  inCluster: boolean,
): Promise<typeof Client> {
  const { default: pg } = await import('pg');
  return class extends pg.Client {
    constructor(config?: string | ClientConfig) {
      super(config);
      checkLogin(this.connection, parameters);
      // Use our own timeouts: after a stall of this process, the library's would discard a reply that has arrived.
      const failLater = (why: string) =>
        new Deadline(timeoutMs).ignoreStalls().onExpiry(() => this.connection.stream.destroy(new Error(why)));
      const cancel = failLater('timeout expired');
      this.connection.once('readyForQuery', cancel).once('end', cancel);
      this.query = new Proxy(this.query, {
        apply: (...call) => Reflect.apply(...call).finally(failLater('Query read timeout')),
      });
      if (!inCluster) return;
      // A Kubernetes group must not inherit these. The library would fill empty ones from our environment and .pgpass.
      const { options, password = () => Promise.reject(invalidString('has no password.')) } = parameters;
      Object.assign(this, { password });
      Object.assign(Reflect.get(this, 'connectionParameters') as object, { options });
    }
  };
}

/**
 * Disconnects if the server's login method is not allowed. It listens before the library does, so no password is sent.
 */
function checkLogin(
  connection: Connection,
  { require_auth: methods, channel_binding: binding }: ConnectionParameters,
): void {
  const refuse = (why: string): void => {
    // The rest of the server's greeting may have arrived already.
    connection.removeAllListeners('readyForQuery');
    connection.stream.destroy(invalidString(why));
  };
  const check = (method: string, canBind = false): void => {
    if (binding === 'require' && !canBind)
      refuse('has channel_binding=require, but the server does not offer SCRAM with channel binding.');
    else if (methods !== undefined && methods.split(/[,!]/).includes(method) === methods.startsWith('!'))
      refuse(`has a require_auth that excludes the server's method of authentication (${method}).`);
  };
  let isAuthenticated = false;
  for (const last of ['CleartextPassword', 'MD5Password', 'SASLFinal'])
    connection.on(`authentication${last}`, () => {
      isAuthenticated = true;
    });
  connection
    .on('authenticationCleartextPassword', () => check('password'))
    .on('authenticationMD5Password', () => check('md5'))
    .on('authenticationSASL', ({ mechanisms }: { mechanisms: string[] }) =>
      check('scram-sha-256', 'encrypted' in connection.stream && mechanisms.includes('SCRAM-SHA-256-PLUS')),
    )
    .once('readyForQuery', () => isAuthenticated || check('none'))
    .on('authenticationOk', () => isAuthenticated || check('none'));
}
