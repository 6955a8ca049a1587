import type { ClientPort } from '../../ports/client.ts';
import type { Answer, Command } from './answers.ts';
import { commandTrips, defaultTimeoutMs, type RedisNodeOptions } from './options.ts';
import { Connection, type DialOptions } from './transport/connection.ts';
import { RoundTrip } from './transport/round-trip.ts';
import { tlsOptions } from './transport/tls-options.ts';

const keyTtlSeconds = 600;

/** Writes and counts keys as an application would. It connects on the first command, and again after a disconnect. */
export class OrdinaryClient implements ClientPort {
  readonly #options: DialOptions;
  #connection: Connection | undefined;

  constructor(options: RedisNodeOptions) {
    this.#options = { ...options, roundTrip: new RoundTrip(), secure: tlsOptions(options) };
  }

  async write(key: string): Promise<'done' | 'lost' | { readonly refusal: string }> {
    const answer = await this.#run(['set', key, '1', 'EX', keyTtlSeconds]);
    if (answer === undefined) return 'lost';
    return 'error' in answer ? { refusal: answer.error } : 'done';
  }

  async count(keys: readonly string[]): Promise<number | undefined> {
    const answer = await this.#run(['exists', ...keys]);
    return answer !== undefined && 'value' in answer ? Number(answer.value) : undefined;
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }

  async #run(command: Command): Promise<Answer | undefined> {
    if (this.#connection?.isOpen !== true) {
      const opened = await Connection.open(this.#options);
      if (opened.kind !== 'open') return undefined;
      this.#connection = opened.connection;
    }
    const { roundTrip, commandTimeoutMs = defaultTimeoutMs } = this.#options;
    const reply = await this.#connection.run(
      [command],
      commandTimeoutMs + roundTrip.allowanceMs(commandTrips),
    );
    return reply.kind === 'answered' ? reply.answers[0] : undefined;
  }
}
