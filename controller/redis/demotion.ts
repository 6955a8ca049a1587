import type { RedisView } from '../../reconcilers/facts/observation.ts';
import type { Command } from './transport/connection.ts';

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
