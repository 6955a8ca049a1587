import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { guardUserPrefix } from '../../../../reconcilers/facts/replication/resync-guard.ts';
import type { StartRecord } from '../../../ports/host.ts';
import { placeholderPassword } from '../../../redis/guard/guard-users.ts';
import { type Directive, type RedisUnit, readRedisConfig } from './redis-config.ts';

/** Stores the start record of a local Redis unit, one write at a time and only when it changes. */
export class LocalStartRecord {
  #stored: string | undefined;
  #writing: Promise<void> = Promise.resolve();

  /** Never rejects: the next call retries. `file` is asked only if there is something to write. */
  store(record: StartRecord, file: () => string | undefined): Promise<void> {
    const text = record.user === undefined ? '' : JSON.stringify(record);
    if (text === this.#stored) return this.#writing;
    this.#stored = text;
    this.#writing = this.#writing
      .then(() => write(file(), text))
      .catch(() => {
        this.#stored = undefined;
      });
    return this.#writing;
  }
}

async function write(file: string | undefined, text: string): Promise<void> {
  if (file === undefined) return;
  if (text === '') return rm(file, { force: true });
  await mkdir(dirname(file), { recursive: true });
  await writeFile(`${file}.new`, text, { flush: true });
  await rename(`${file}.new`, file);
}

/**
 * Applies the start record, and returns what it adds to the unit's command line: nothing if it is missing or damaged.
 * Redis may also be started without it here, so its config file is rewritten too, and wins if that was later.
 */
export async function applyStartRecord(recordFile: string, unit: RedisUnit): Promise<string[]> {
  const [program = '', configFile = ''] = unit.command;
  if (!/(redis|valkey)-server$/.test(program) || !configFile.startsWith('/')) return [];
  try {
    const record: StartRecord = JSON.parse(readFileSync(recordFile, 'utf8'));
    const { user, replicaOf, minReplicas, hasPassword } = record;
    const config = (await readRedisConfig(configFile, unit)) ?? [];
    const isNewer = statSync(configFile).mtimeMs > statSync(recordFile).mtimeMs;
    if (!user?.startsWith(guardUserPrefix) || (isNewer && isSavedWithGuard(config))) return [];
    if (replicaOf === undefined) disableReplicaOf(configFile, config);
    const mayHavePassword =
      hasPassword && config.some(({ name }) => /^(masterauth|primaryauth|#unread)$/.test(name));
    return [
      ...['--masteruser', user],
      ...(mayHavePassword ? [] : ['--masterauth', placeholderPassword]),
      ...(replicaOf === undefined ? [] : ['--replicaof', replicaOf.host, String(replicaOf.port)]),
      ...(minReplicas > 0 ? ['--min-replicas-to-write', '1'] : []),
    ];
  } catch {
    return [];
  }
}

/** No option undoes a replicaof. CONFIG REWRITE would delete the same lines. */
function disableReplicaOf(file: string, config: readonly Directive[]): void {
  const roles = config.filter((one) => one.file === file && ['replicaof', 'slaveof'].includes(one.name));
  if (roles.length === 0) return;
  const lines = readFileSync(file, 'latin1').split('\n');
  for (const { line } of roles)
    lines[line - 1] = `# Understudy: this node is the primary. ${lines[line - 1]}`;
  try {
    writeFileSync(`${file}.new`, lines.join('\n'), {
      encoding: 'latin1',
      mode: statSync(file).mode,
      flush: true,
    });
    renameSync(`${file}.new`, file);
  } catch {
    // Redis then starts as a guarded replica.
  }
}

const isSavedWithGuard = (config: readonly Directive[]): boolean =>
  config.some(({ isGenerated }) => isGenerated) &&
  config.some(
    ({ name, values }) =>
      name === 'aclfile' || (name.endsWith('user') && values[0]?.startsWith(guardUserPrefix)),
  );
