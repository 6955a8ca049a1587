import { copyFile, mkdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { closeAdmin, connectAdmin } from '../../../controller/commands/demo/admin-connection.ts';
import { monotonicMs } from '../../../controller/commands/demo/traffic/monotonic.ts';
import type { Status, TransitionRecord } from '../../../crd/status.ts';
import { info } from '../../support/redis/info.ts';
import type { ChaosStage } from './chaos-stage.ts';
import { keyOf, readWriteLogEnd, sampleOf, type WriteRecord } from './write-log.ts';

/** What a new primary was found to lack soon after a change: which acknowledged writes of the last while. */
export interface Probe {
  readonly epoch: number;
  /** Writes that were answered between these (monotonic ms) were asked for. */
  readonly from: number;
  readonly to: number;
  /** Of older writes, those that were asked for to stand for the rest. */
  readonly samples: ReadonlySet<string>;
  readonly missing: ReadonlySet<string>;
}

/** A copy of diverged data, kept from the controller's own tidying. */
export interface KeptCopy {
  readonly node: string;
  readonly epoch: number;
  /** As the status names it. */
  readonly path: string;
  /** Where it can be read. */
  readonly file: string;
}

/** How far back (ms) a probe looks. */
const probedMs = 60_000;
/** More than the log grows in that time. */
const probedBytes = 2_000_000;
const batchSize = 1_000;

/** Two hosts may have a snapshot at the same path. */
const idOf = ({ node, path }: Pick<KeptCopy, 'node' | 'path'>): string => `${node} ${path}`;

/** Follows what the controller says that it did, before it is forgotten. */
export class RecordKeeper {
  /** By epoch and start: a new primary that restarts with less leaves a second record under its epoch. */
  readonly transitions = new Map<string, TransitionRecord>();
  readonly copies = new Map<string, KeptCopy>();
  readonly probes: Probe[] = [];
  /** When each node was seen in sync again (monotonic ms), in order. */
  readonly rejoined: { readonly node: string; readonly at: number }[] = [];
  #inSync = new Set<string>();
  readonly #stage: ChaosStage;
  #work: Promise<void> = Promise.resolve();
  #probedEpoch = 0;
  readonly #samples = new Set<string>();

  constructor(stage: ChaosStage) {
    this.#stage = stage;
  }

  note(status: Status): void {
    const inSync = new Set(
      (status.nodes ?? []).flatMap(({ name, inSync }) => (inSync === true ? [name] : [])),
    );
    for (const node of inSync) if (!this.#inSync.has(node)) this.rejoined.push({ node, at: monotonicMs() });
    this.#inSync = inSync;
    // The history also lists a watchdog's stop of the programs, as an Adoption that changes no primary.
    for (const record of (status.history ?? []).filter(({ cause }) => cause !== 'StoppedByWatch').reverse())
      this.transitions.set(`${record.epoch} ${record.startTime}`, record);
    const copies = (status.preserved ?? []).filter((copy) => !this.copies.has(idOf(copy)));
    const last = status.lastTransition;
    if (copies.length === 0 && (last === undefined || last.epoch <= this.#probedEpoch)) return;
    if (last !== undefined) this.#probedEpoch = Math.max(this.#probedEpoch, last.epoch);
    this.#work = this.#work.then(async () => {
      for (const copy of copies) await this.#keep(copy);
      if (last !== undefined && !this.probes.some(({ epoch }) => epoch === last.epoch))
        await this.#probe(last).catch(() => undefined);
    });
  }

  /** Resolves when all that was noted has been followed up. */
  async settled(): Promise<void> {
    await this.#work;
  }

  async #keep(copy: { node: string; path: string; epoch: number }): Promise<void> {
    if (this.copies.has(idOf(copy))) return;
    const folder = join(this.#stage.folder, 'copies');
    await mkdir(folder, { recursive: true });
    const file = join(folder, `${copy.node}-${basename(copy.path)}`);
    const { node, path, epoch } = copy;
    await copyFile(this.#stage.fileOf(node, path), file).then(
      () => this.copies.set(idOf(copy), { node, path, epoch, file }),
      () => undefined,
    );
  }

  async #probe({ to, epoch }: TransitionRecord): Promise<void> {
    const now = monotonicMs();
    const recent = readWriteLogEnd(this.#stage.ackFile, probedBytes).filter(
      ({ answered }) => answered > now - probedMs,
    );
    const samples = new Set(this.#samples);
    for (const write of recent) if (sampleOf(write) === keyOf(write)) this.#samples.add(keyOf(write));
    const admin = await connectAdmin(this.#stage.address(to), { timeoutMs: 500 });
    try {
      const before = await info(admin, 'replication');
      if (before.role !== 'master') return;
      const missing = new Set<string>();
      const keys = [...new Set([...samples, ...recent.map(keyOf), ...unanswered(recent)])];
      for (let at = 0; at < keys.length; at += batchSize) {
        const batch = keys.slice(at, at + batchSize);
        const values = await admin.mget(batch);
        for (const [index, key] of batch.entries()) if ((values[index] ?? null) === null) missing.add(key);
      }
      const after = await info(admin, 'replication');
      if (after.role !== 'master' || after.master_replid !== before.master_replid) return;
      this.probes.push({ epoch, from: now - probedMs, to: now, samples, missing });
    } finally {
      closeAdmin(admin);
    }
  }
}

/** Writes that a writer may wait for now: it goes on to the next one only when it has given one up. */
function unanswered(recent: readonly WriteRecord[]): string[] {
  const latest = new Map(recent.map(({ writer, seq }) => [writer, seq]));
  return [...latest].flatMap(([writer, seq]) => [1, 2, 3].map((more) => keyOf({ writer, seq: seq + more })));
}
