import { requiredReplicas } from '../../../../reconcilers/facts/closed-to-writes.ts';
import type { RedisView, WriteBlock } from '../../../../reconcilers/facts/observation.ts';
import { Deadline } from '../../time/deadline.ts';
import { errorOf, isDenial } from '../answers.ts';
import { connectTrips, type RedisNodeOptions } from '../options.ts';
import type { Wire } from '../transport/connection.ts';
import { PersistentConnection } from '../transport/persistent-connection.ts';
import { PausedWriters } from './paused-writers.ts';

/** Redis checks this like any write. It changes and replicates nothing, whatever the key holds. */
export const emptyWrite = ['setrange', 'understudy:trial', 0, ''] as const;

/** The time (ms) between two trial writes: normally, and while the primary seems to block writes. */
const intervalMs = 5_000;
const suspectIntervalMs = 500;
const answerMs = 800;
/** Each denied write adds to the server's ACL LOG, so the next one is sent only after this long (ms). */
const deniedBackoffMs = 600_000;

const blockByErrorCode: Readonly<Record<string, WriteBlock>> = {
  MISCONF: 'disk',
  OOM: 'memory',
  NOREPLICAS: 'replicas',
};

/**
 * Finds out whether a primary accepts writes, by sending a harmless one (a trial), since INFO rarely shows
 * CLIENT PAUSE. A paused write blocks its connection, so trials run in the background over a second one.
 * Probes report the last result.
 */
export class WriteTrial {
  readonly #lasting: PersistentConnection;
  readonly #writers = new PausedWriters();
  #block: WriteBlock | undefined;
  /**
   * The min-replicas-to-write at the last trial. Its NOREPLICAS is no longer reported once that setting has changed.
   */
  #fence: number | undefined;
  #timeoutsInRow = 0;
  #nextTrial: Deadline | undefined;
  #deniedBackoff: Deadline | undefined;
  #isRunning = false;
  /** A result from before the last `forget` is dropped. */
  #generation = 0;

  constructor(options: RedisNodeOptions) {
    // Use another client name, or this connection would be counted as a controller.
    const connectionName = options.connectionName.replace(':', '-trial:');
    this.#lasting = new PersistentConnection({ ...options, connectionName });
  }

  /** Adds the last result to the view, and starts the next trial if it is due. */
  notedIn(view: RedisView): RedisView {
    if (view.state !== 'answers' || view.role !== 'primary') {
      this.forget();
      return view;
    }
    const isSuspect = this.#block !== undefined || this.#timeoutsInRow > 0 || view.diskFailing;
    // `#nextTrial` counts down from `intervalMs`. A suspect primary is due once `suspectIntervalMs` of that has passed.
    const isDue = (this.#nextTrial?.left ?? 0) <= (isSuspect ? intervalMs - suspectIntervalMs : 0);
    const fence = requiredReplicas(view);
    if (isDue && !this.#isRunning) void this.#run(fence);
    const isOutdated = this.#block === 'replicas' && this.#fence !== fence;
    return this.#block === undefined || isOutdated || view.writeBlock !== undefined
      ? view
      : { ...view, writeBlock: this.#block };
  }

  forget(): void {
    this.#generation += 1;
    this.#block = undefined;
    this.#timeoutsInRow = 0;
    this.#nextTrial = undefined;
  }

  close(): void {
    this.#lasting.close();
  }

  async #run(fence: number): Promise<void> {
    const generation = this.#generation;
    this.#isRunning = true;
    this.#nextTrial = new Deadline(intervalMs);
    const opened = await this.#lasting.get(this.#lasting.roundTrip.deadline(answerMs, connectTrips));
    const result = opened.kind === 'open' ? await this.#tryWrite(opened.connection) : undefined;
    this.#isRunning = false;
    if (generation !== this.#generation) return;
    this.#fence = fence;
    this.#timeoutsInRow = result === 'late' ? this.#timeoutsInRow + 1 : 0;
    // Two timeouts in a row mean CLIENT PAUSE, not a network fault: the first one disconnected, and a new login worked.
    if (result === 'late') this.#block = this.#timeoutsInRow > 1 ? 'pause' : undefined;
    else this.#block = result;
  }

  async #tryWrite(connection: Wire): Promise<WriteBlock | 'late' | undefined> {
    if ((this.#deniedBackoff?.left ?? 0) <= 0) {
      const reply = await connection.run([emptyWrite], answerMs + this.#lasting.roundTrip.allowanceMs(1));
      if (reply.kind !== 'answered') return reply.kind === 'late' ? 'late' : undefined;
      if (!isDenial(reply.answers[0])) return refusalIn(errorOf(reply.answers[0]));
      this.#deniedBackoff = new Deadline(deniedBackoffMs);
    }
    return this.#withoutWriting(connection);
  }

  /**
   * The fallback if our ACL user may not write. PING gets MISCONF too, and a pause shows as clients waiting to write.
   */
  async #withoutWriting(connection: Wire): Promise<WriteBlock | undefined> {
    const timeoutMs = answerMs + this.#lasting.roundTrip.allowanceMs(1);
    const reply = await connection.run([['ping'], ...PausedWriters.questions], timeoutMs);
    if (reply.kind !== 'answered') return undefined;
    const [pong, ...answers] = reply.answers;
    const refusal = refusalIn(errorOf(pong));
    return refusal ?? ((await this.#writers.areThere(connection, answers, timeoutMs)) ? 'pause' : undefined);
  }
}

const refusalIn = (error: string): WriteBlock | undefined => blockByErrorCode[error.split(' ', 1)[0] ?? ''];
