import type { StartRecord } from '../../ports/host.ts';
import type { Endpoint, Reply } from '../../ports/redis-node.ts';
import { loginInput, type RedisAccess } from './lease-order.ts';

/** How long (ms) to wait after a host has failed to store its record. */
const retryMs = 10_000;
const none = 'none';

type Send = (words: readonly string[], input: string) => Promise<Reply<unknown>>;

const address = ({ host, port }: Endpoint): string => `${host}:${port}`;

/** The line of deploy/node/start/record.sh. */
function lineOf({ user, replicaOf, isWriteFenced, peers }: StartRecord, port: number): string {
  const named = peers.map((peer) => `${peer.name}=${address(peer)}`).join(',');
  return [user, replicaOf ? address(replicaOf) : '-', Number(isWriteFenced), port, named || '-'].join(' ');
}

/** Sends a host its start record when the one that it reports differs. */
export class StartRecorder {
  /** From the last probe. undefined: the host has no start hook, or did not answer. */
  #reported: string | undefined;
  readonly #access: RedisAccess;
  readonly #send: Send;
  /** A probe does not show the password, and an earlier controller may have stored another. */
  #hasSentLogin = false;
  #failedAt = Number.NEGATIVE_INFINITY;
  #sending: Promise<void> | undefined;

  constructor(access: RedisAccess, send: Send) {
    this.#access = access;
    this.#send = send;
  }

  noteReported(line: string | undefined): void {
    this.#reported = line;
  }

  async record(record: StartRecord | undefined, epoch: number): Promise<void> {
    // A later pass repeats a record, but the deletion may be the last act of a controller.
    if (record === undefined) while (this.#sending !== undefined) await this.#sending;
    else if (this.#sending !== undefined) return;
    if (this.#reported === undefined || performance.now() - this.#failedAt < retryMs) return;
    const line = record === undefined ? none : lineOf(record, this.#access.redisPort);
    if (line === this.#reported && (line === none || this.#hasSentLogin)) return;
    this.#sending = this.#store(line, epoch);
    await this.#sending;
  }

  async #store(line: string, epoch: number): Promise<void> {
    const reply = await (line === none
      ? this.#send([String(epoch)], '')
      : this.#send([String(epoch), ...line.split(' ')], loginInput(this.#access)));
    this.#sending = undefined;
    if (reply.kind !== 'done') this.#failedAt = performance.now();
    else [this.#reported, this.#hasSentLogin] = [line, true];
  }
}
