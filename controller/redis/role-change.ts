import { type Failure, refused } from '../../reconcilers/action.ts';
import type { RedisView } from '../../reconcilers/facts/observation.ts';
import { type Answer, type Command, textOf } from './answers.ts';
import { childHoldsSockets, childSecondsIn, parseInfo } from './probe/info.ts';
import { RedisReason } from './refusals.ts';
import type { Wire } from './transport/connection.ts';

export const killClients: Command = ['client', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes'];

/** Pauses writes for this long. 0 resumes them, and undefined leaves them as they are. */
export function pauseCommands(milliseconds: number | undefined): Command[] {
  if (milliseconds === undefined) return [];
  return [milliseconds === 0 ? ['client', 'UNPAUSE'] : ['client', 'PAUSE', Math.ceil(milliseconds), 'WRITE']];
}

/**
 * Decides when a demoted primary's clients are disconnected.
 *
 * REPLICAOF answers every blocked client with UNBLOCKED, on which a Celery worker exits for good. So a primary's clients
 * are disconnected first, in the same write. Selecting only the blocked ones would miss those that block in between.
 *
 * While a child process holds their sockets, killed clients would wait in silence until it exits. So they stay connected,
 * get UNBLOCKED or READONLY at once, and are disconnected afterwards.
 */
export class Demotion {
  #closesClients = false;
  #version: string | undefined;
  #runId: string | undefined;
  #areSocketsHeld = false;
  #isReplica = false;
  #owesKill = false;

  note(view: Extract<RedisView, { state: 'answers' }>): void {
    const { role, deniedCommands = [], renamedCommands = [] } = view;
    const missing = [...deniedCommands, ...renamedCommands];
    // A demotion that Redis will refuse must not disturb the clients.
    this.#closesClients =
      role === 'primary' && !missing.includes('replicaof') && !missing.includes('client|kill');
    this.#version = view.version;
    this.#areSocketsHeld = view.socketsHeldSeconds !== undefined;
    this.#isReplica = role === 'replica';
    this.#owesKill &&= this.#isReplica && view.runId === this.#runId;
    this.#runId = view.runId;
  }

  /** A child may have started since the last probe, for example while the programs stopped. */
  notePosition(answers: readonly Answer[]): void {
    this.#areSocketsHeld =
      childHoldsSockets(this.#version) &&
      childSecondsIn(parseInfo(answers.map(textOf).join(''))) !== undefined;
  }

  /** The commands that precede REPLICAOF. */
  begin(): readonly Command[] {
    this.#isReplica = true;
    return this.#closesClients && !this.#areSocketsHeld ? [killClients] : [];
  }

  /** Whether disconnecting the clients has to wait until `isKillDue`. */
  defersKill(): boolean {
    this.#owesKill = this.#isReplica && this.#areSocketsHeld;
    return this.#owesKill;
  }

  get isKillDue(): boolean {
    return this.#owesKill && !this.#areSocketsHeld;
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
