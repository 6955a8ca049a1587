import type { ElectionEvent } from '../../../adapters/leadership/election.ts';
import type { Log } from '../../../adapters/log/log.ts';
import type { Database, DatabaseFault } from '../../../adapters/stores/postgres/database.ts';
import { isOwnMachine } from '../../../loop/pass/own-machine.ts';

/** A lasting outage is logged again after this long (ms), since its cause may have changed. */
const repeatMs = 60_000;

const isLocal = (host: string): boolean => /^(\/|localhost$|127\.|::1$)/.test(host);

/** True if PostgreSQL runs on this machine. A local PgBouncer in front of a remote server does not count. */
export async function isDatabaseHere(database: Database): Promise<boolean> {
  const [row] = await database.run<{ address: string | null }>(
    () => 'SELECT host(inet_server_addr()) AS address',
  );
  const address = row?.address ?? '/';
  // A server that sees a local connection is on the machine that we connect to.
  const host = isLocal(address) ? (database.host ?? '') : address;
  return isLocal(host) || isOwnMachine(host);
}

/** Logs database outages. After each, rechecks if PostgreSQL runs here (`isHere`), for the DatabaseOnNode finding. */
export class DatabaseMonitor {
  isHere = false;
  readonly #database: Database;
  readonly #log: Log;
  #isLocated = false;
  #isUp = false;
  #warnedAt = Number.NEGATIVE_INFINITY;
  #leaseWarnedAt = Number.NEGATIVE_INFINITY;

  constructor(database: Database, log: Log) {
    this.#database = database;
    this.#log = log;
  }

  notePoll(fault: DatabaseFault | undefined): void {
    const wasUp = this.#isUp;
    this.#isUp = fault === undefined;
    if (fault !== undefined) {
      this.#isLocated = false;
      if (!wasUp && performance.now() - this.#warnedAt < repeatMs) return;
      this.#warnedAt = performance.now();
      this.#log.write('warn', 'database unavailable', { detail: fault.message });
      return;
    }
    if (!wasUp) this.#log.write('info', 'database available');
    if (!this.#isLocated) void this.#locate();
  }

  /** Logs why a lease cannot be written, unless the polls have already reported an outage. */
  noteElection(event: ElectionEvent<DatabaseFault>): void {
    if (event.kind === 'leading') this.#leaseWarnedAt = Number.NEGATIVE_INFINITY;
    if (event.kind !== 'fault' || !this.#isUp || performance.now() - this.#leaseWarnedAt < repeatMs) return;
    this.#leaseWarnedAt = performance.now();
    this.#log.write('warn', 'leader lease not written', { detail: event.fault.message });
  }

  async #locate(): Promise<void> {
    this.#isLocated = true;
    try {
      this.isHere = await isDatabaseHere(this.#database);
    } catch {
      this.#isLocated = false;
    }
  }
}
