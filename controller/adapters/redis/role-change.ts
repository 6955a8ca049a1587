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
 * Refuses a role change if the server may have restarted, perhaps without its data, since the probe that the decision
 * rests on. A connection ends with its process, so it is enough to remember the connection of the last probe.
 */
export class LastProbe {
  #connection: Wire | undefined;

  noteConnection(connection: Wire): void {
    this.#connection = connection;
  }

  refusal(connection: Wire): Failure | undefined {
    if (this.#connection === undefined || this.#connection === connection) return undefined;
    const message =
      'Nothing was sent: the connection is not that of the last probe; the server may have restarted.';
    return refused(RedisReason.NotConnected, message);
  }
}
