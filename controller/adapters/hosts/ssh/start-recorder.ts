import { type Outcome, unknown } from '../../../../reconcilers/action.ts';
import { fenceNamed } from '../../../../reconcilers/facts/closed-to-writes.ts';
import type { StartHook, StartRecord } from '../../../ports/host.ts';
import type { Endpoint, Reply } from '../../../ports/redis-node.ts';
import { loginInput, type RedisAccess } from './lease-command.ts';
import type { NodeProbe } from './node-probe.ts';

/** How long (ms) to wait after a host has failed to store its record. */
const retryMs = 10_000;
const none = 'none';

interface RecordingHost {
  send(args: readonly string[], input: string): Promise<Reply<unknown>>;
  probe(): Promise<unknown>;
}

const address = ({ host, port }: Endpoint): string => `${host}:${port}`;

/** Formats the record as the line that deploy/node/start/record.sh stores. */
function lineOf({ user = '-', replicaOf, minReplicas, peers }: StartRecord, port: number): string {
  const peerList = peers.map((peer) => `${peer.name}=${address(peer)}`).join(',');
  return [user, replicaOf ? address(replicaOf) : '-', minReplicas, port, peerList || '-'].join(' ');
}

/** Memory use changes with every probe, so only a growth by 5 % and a megabyte is worth a new record. */
function hasOutgrown(memory: StartRecord['memory'], stored: StartRecord['memory']): boolean {
  if (memory === undefined || stored === undefined) return memory !== stored;
  const growth = memory.usedBytes - stored.usedBytes;
  return memory.limitBytes !== stored.limitBytes || growth > Math.max(stored.usedBytes / 20, 1e6);
}

/** Sends a host its start record: the role and settings that its start hook applies whenever Redis starts. */
export class StartRecorder implements StartHook {
  readonly #access: RedisAccess;
  readonly #host: RecordingHost;
  /** Whether the host answered the last probe; undefined before the first. */
  #isAnswering: boolean | undefined;
  /** Whether the host has a start hook, so that redis.conf needs no rewrite. Assumed until a probe is answered. */
  #mayHaveHook = true;
  #lineOnHost: string | undefined;
  /** Whether this controller has stored a record. It must do so once: probes omit the settings and passwords. */
  #isStoredByUs = false;
  #storedMemory: StartRecord['memory'];
  #failedAt = Number.NEGATIVE_INFINITY;
  #sending: Promise<Outcome> | undefined;

  constructor(access: RedisAccess, host: RecordingHost) {
    this.#access = access;
    this.#host = host;
  }

  get mayHaveHook(): boolean {
    return this.#mayHaveHook;
  }

  /** Takes in a probe's result; undefined means that the host did not answer. */
  noteProbe(probe: Pick<NodeProbe, 'startRecord'> | undefined): void {
    this.#isAnswering = probe !== undefined;
    this.#lineOnHost = probe?.startRecord;
    if (probe !== undefined) this.#mayHaveHook = probe.startRecord !== undefined;
  }

  async save(record: StartRecord, epoch: number): Promise<Outcome | 'no hook'> {
    if (this.#isAnswering === undefined) await this.#host.probe();
    if (!this.#mayHaveHook) return 'no hook';
    // A change of primary does not wait for a host that is known to be unreachable.
    if (!this.#isAnswering) return unknown('its host does not answer over SSH.');
    while (this.#sending !== undefined) await this.#sending;
    this.#sending = this.#store(record, epoch).finally(() => {
      this.#sending = undefined;
    });
    return this.#sending;
  }

  /** Saves the record if the host's copy is outdated. A host that has none gets none while the resync guard is off. */
  async keepCurrent(record: StartRecord, epoch: number): Promise<void> {
    if (this.#lineOnHost === undefined || (this.#lineOnHost === none && record.user === undefined)) return;
    if (this.#sending !== undefined || performance.now() - this.#failedAt < retryMs) return;
    // `closedAtStart` is a temporary `min-replicas-to-write` that the host does not store, so the lines would
    // never match.
    if (this.#isStoredByUs && fenceNamed(record.minReplicas) === 'closedAtStart') return;
    const isLineCurrent = lineOf(record, this.#access.redisPort) === this.#lineOnHost;
    if (!this.#isStoredByUs || !isLineCurrent || hasOutgrown(record.memory, this.#storedMemory))
      await this.save(record, epoch);
  }

  async #store(record: StartRecord, epoch: number): Promise<Outcome> {
    const directives = await record.directives();
    if (directives.kind !== 'done') return directives;
    const line = lineOf(record, this.#access.redisPort);
    const input = [...directives.value, '', loginInput(this.#access)].join('\n');
    const reply = await this.#host.send([String(epoch), ...line.split(' ')], input);
    if (reply.kind !== 'done') {
      this.#failedAt = performance.now();
      return reply;
    }
    [this.#lineOnHost, this.#isStoredByUs, this.#storedMemory] = [line, true, record.memory];
    return { kind: 'done' };
  }
}
