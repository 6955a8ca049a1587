import { type Failure, refused } from '../../../reconcilers/action.ts';
import type { Command } from './answers.ts';
import { RedisReason } from './refusals.ts';
import type { Wire } from './transport/connection.ts';

/** Pauses writes for this long. 0 resumes them, and undefined leaves them as they are. */
export function pauseCommands(milliseconds: number | undefined): Command[] {
  if (milliseconds === undefined) return [];
  return [milliseconds === 0 ? ['client', 'UNPAUSE'] : ['client', 'PAUSE', Math.ceil(milliseconds), 'WRITE']];
}

/**
 * Remembers the connection of a server's last probe. A decision holds only for the server process that answered that
 * probe, and a connection ends with its process. Behind a new connection there may be a server that restarted without its
 * data.
 */
export class LastProbe {
  #connection: Wire | undefined;

  over(connection: Wire): void {
    this.#connection = connection;
  }

  /** Refuses a command that is based on the last probe, if the connection has changed since. */
  refusal(connection: Wire): Failure | undefined {
    if (this.#connection === undefined || this.#connection === connection) return undefined;
    const message =
      'Nothing was sent: the connection is not that of the last probe; the server may have restarted.';
    return refused(RedisReason.NotConnected, message);
  }
}
