import { type Failure, refused } from '../../reconcilers/action.ts';
import type { RedisView } from '../../reconcilers/facts/observation.ts';
import type { Command } from './answers.ts';
import { RedisReason } from './refusals.ts';
import type { Wire } from './transport/connection.ts';

export const killClients: Command = ['client', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes'];

/**
 * REPLICAOF answers every blocked client with UNBLOCKED, on which a Celery worker exits for good. So a primary's clients
 * are disconnected first, in the same write. Selecting only the blocked ones would miss those that block in between.
 */
export class Demotion {
  #closesClients = false;

  note({ role, deniedCommands = [], renamedCommands = [] }: Extract<RedisView, { state: 'answers' }>): void {
    const missing = [...deniedCommands, ...renamedCommands];
    // A demotion that Redis will refuse must not disturb the clients.
    this.#closesClients =
      role === 'primary' && !missing.includes('replicaof') && !missing.includes('client|kill');
  }

  /** The commands that precede REPLICAOF. */
  get prelude(): readonly Command[] {
    return this.#closesClients ? [killClients] : [];
  }
}

/**
 * Remembers the connection of the last look at a server. A decision holds only for the server process that answered that
 * look, and a connection ends with its process. Behind a new connection there may be a server that restarted without its
 * data.
 */
export class LastLook {
  #connection: Wire | undefined;

  over(connection: Wire): void {
    this.#connection = connection;
  }

  /** The refusal of an order that is based on the last look, if this is another connection. */
  refusal(connection: Wire): Failure | undefined {
    if (this.#connection === undefined || this.#connection === connection) return undefined;
    const message =
      'Nothing was sent: the connection is not that of the last look; the server may have restarted.';
    return refused(RedisReason.NotConnected, message);
  }
}
