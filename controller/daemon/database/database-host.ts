import { isOwnMachine } from '../../loop/own-machine.ts';
import type { Database } from '../../stores/postgres/database.ts';

const isLocal = (host: string): boolean => /^(\/|localhost$|127\.|::1$)/.test(host);

/** Whether the server runs on this machine. A local PgBouncer in front of a remote one does not count. */
export async function isDatabaseHere(database: Database): Promise<boolean> {
  const [row] = await database.run<{ address: string | null }>(
    () => 'SELECT host(inet_server_addr()) AS address',
  );
  const address = row?.address ?? '/';
  // A server that sees a local connection is on the machine that we connect to.
  const host = isLocal(address) ? (database.host ?? '') : address;
  return isLocal(host) || isOwnMachine(host);
}
