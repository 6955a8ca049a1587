import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fenceNamed } from '../../../../../reconcilers/facts/closed-to-writes.ts';
import type { HostView } from '../../../../../reconcilers/facts/observation.ts';
import { attempt } from '../../../../ports/error-code.ts';
import type { StartRecord } from '../../../../ports/host.ts';
import { shippedFile } from '../../../../ports/shipped-files.ts';
import { writeDurably } from '../../../files/durable-write.ts';
import { readOrAbsent } from '../../../files/stamp.ts';
import type { RedisNodeOptions } from '../../../redis/options.ts';
import { processStat } from '../process-stat.ts';
import type { RedisUnit } from './redis-config.ts';

/** How the start hook reaches Redis. It takes the password from the config file. */
export type RedisAddress = Pick<RedisNodeOptions, 'host' | 'port' | 'username' | 'tls'>;
type Assignment = NonNullable<Extract<HostView, { state: 'answers' }>['assignment']>;

export interface HookedUnit extends RedisUnit {
  readonly recordFile: string;
}

/** Whether the command runs Redis directly. A wrapper might not pass options on. */
export const takesRedisOptions = ([program = '']: readonly string[]): boolean =>
  /(redis|valkey)-server$/.test(program);

const hookPath = ({ recordFile }: HookedUnit, name = ''): string => join(`${recordFile}.d`, name);

/** Reads the record file; empty if it is unreadable. Earlier releases stored no epoch. */
const storedRecord = ({ recordFile }: HookedUnit): Partial<StartRecord & { epoch: number }> =>
  attempt(() => JSON.parse(readFileSync(recordFile, 'utf8'))) ?? {};

export function assignmentOf(unit: HookedUnit): Assignment {
  const assigned = readOrAbsent(hookPath(unit, 'standby'));
  if (assigned !== undefined) return { role: 'standby', epoch: Number(assigned) || 0 };
  const { replicaOf, epoch = 0 } = storedRecord(unit);
  return { role: replicaOf === undefined ? 'primary' : 'standby', epoch };
}

/**
 * Writes a local Redis's start record: the role and `min-replicas-to-write` that the start hook
 * (deploy/local-redis.sh) applies whenever Redis starts. Writes run one at a time.
 */
export class LocalStartRecord {
  readonly #address: RedisAddress | undefined;
  #storedJson: string | undefined;
  #writing: Promise<void> = Promise.resolve();
  #pidFile: string | undefined;
  #isClosed = false;

  constructor(address: RedisAddress | undefined) {
    this.#address = address;
  }

  get hasAnnounced(): boolean {
    return this.#pidFile !== undefined;
  }

  /** Writes the record if it has changed; `unit` is not called otherwise. Never rejects: the next call retries. */
  store(
    // Memory use changes with every probe, and the hook reads it from the directives.
    { memory: _inDirectives, ...record }: StartRecord,
    epoch: number,
    unit: () => HookedUnit | undefined,
  ): Promise<void> {
    const text = JSON.stringify([record, epoch]);
    if (text === this.#storedJson) return this.#writing;
    this.#storedJson = text;
    this.#writing = this.#writing
      .then(() => this.#write(unit(), record, epoch))
      .catch(() => {
        this.#storedJson = undefined;
      });
    return this.#writing;
  }

  /** Until the next record is stored, makes a Redis that starts as a primary refuse writes: it has been replaced. */
  async assignStandby(unit: HookedUnit, epoch: number): Promise<void> {
    await this.#writing;
    this.#storedJson = undefined;
    this.announceController(unit);
    await writeDurably(hookPath(unit, 'standby'), String(epoch));
  }

  /** Tells the start hook our PID and how to reach Redis. While we run, a primary starts with writes refused. */
  announceController(unit: HookedUnit): void {
    mkdirSync(hookPath(unit), { recursive: true });
    if (this.#address === undefined || this.#isClosed) return;
    const { host, port, username, tls } = this.#address;
    const user = username === undefined ? '' : `--user ${username}\n`;
    const pem = hookPath(unit, 'client.pem');
    if (tls?.client === undefined) rmSync(pem, { force: true });
    else writeFileSync(pem, tls.client.reveal(), { mode: 0o600 });
    const identity = tls?.client === undefined ? '' : `--cert ${pem}\n--key ${pem}\n`;
    writeFileSync(hookPath(unit, 'client-options'), `-h ${host}\n-p ${port}\n${user}${identity}`);
    if (tls === undefined) rmSync(hookPath(unit, 'ca'), { force: true });
    else writeFileSync(hookPath(unit, 'ca'), tls.ca ?? '');
    this.#pidFile = hookPath(unit, 'controller');
    writeFileSync(this.#pidFile, `${process.pid} ${processStat(process.pid)?.startTicks}\n`);
  }

  close(): void {
    this.#isClosed = true;
    attempt(() => this.#pidFile && rmSync(this.#pidFile));
  }

  async #write(unit: HookedUnit | undefined, record: StartRecord, epoch: number): Promise<void> {
    if (unit === undefined) return;
    const { recordFile, command, workingDirectory: cwd } = unit;
    // `closedAtStart` is the hook's own temporary `min-replicas-to-write`. Keep the stored value instead.
    const isStartFence = fenceNamed(record.minReplicas) === 'closedAtStart';
    const { minReplicas = 0 } = isStartFence ? storedRecord(unit) : record;
    this.announceController(unit);
    rmSync(hookPath(unit, 'standby'), { force: true });
    await writeDurably(recordFile, JSON.stringify({ ...record, minReplicas, epoch }));
    // The hook notes what the config file says now, so that it can tell if a CONFIG REWRITE is newer than the record.
    const args = [shippedFile('deploy/local-redis.sh'), 'note_file_state', recordFile, ...command];
    await promisify(execFile)('/bin/sh', args, { cwd, env: { PATH: '/usr/local/bin:/usr/bin:/bin' } });
  }
}
