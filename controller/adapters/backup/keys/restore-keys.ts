import { forCount, plural } from '../../../../crd/plural.ts';
import { formatBytes } from '../../../../reconcilers/report/quantities.ts';
import type { BulkCommand, BulkReply } from '../../../ports/direct-client.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { backupFailure } from '../failures.ts';
import type { Entry } from '../rdb/read-rdb.ts';
import { toPayload } from '../rdb/stored-value.ts';
import { maxKeyBytes } from './bounded-dump.ts';
import { type KeySelection, type KeySource, readingAhead, usingKeySource } from './key-source.ts';
import type { LivePrimary } from './live-primary.ts';
import { replaceKey, slowToFree } from './replace-key.ts';
import { isRestoredInParts, restoreInParts } from './restore-in-parts.ts';

export interface RestoredKeys {
  restored: number;
  /** The number of keys that were skipped because the primary already has them. */
  kept: number;
  expired: number;
}

interface Restore {
  readonly primary: LivePrimary;
  readonly replace: boolean;
  /** Without transactions, each value is written and freed by one RESTORE. */
  readonly hasTransactions: boolean;
  /** Absent: the primary has no memory limit. */
  readonly guard: MemoryGuard | undefined;
  readonly counts: RestoredKeys;
  /** The number of RESTORE commands that await their reply. */
  inFlight: number;
}

/** An allowance for the bytes of a RESTORE command other than its key and value. */
const commandBytes = 128;
/** The limit for a value that cannot be written in parts, such as a stream. It stalls the primary for about 0.5 s. */
const maxWholeBytes = 4 * maxKeyBytes;

/** Copies a backup's keys into the running primary with RESTORE. Throws UnderstudyError, with the counts so far. */
export async function restoreKeys(
  selection: KeySelection,
  primary: LivePrimary,
  replace: boolean,
): Promise<RestoredKeys> {
  const guard = (await primary.info())('maxmemory') > 0 ? new MemoryGuard(primary) : undefined;
  const counts: RestoredKeys = { restored: 0, kept: 0, expired: 0 };
  const hasTransactions = await primary.canRunTransactions();
  const restore: Restore = { primary, replace, hasTransactions, guard, counts, inFlight: 0 };
  let total = 0;
  try {
    await usingKeySource(selection, async (source) => {
      selection.progress.step(`checking ${selection.copy.id}`);
      total = await precheck(restore, source);
      if (total === 0) return;
      selection.progress.step(`copying its keys to ${primary.name}`);
      for await (const batch of readingAhead(source())) await restoreBatch(restore, batch);
      await guard?.requireRoom(0);
    });
    return counts;
  } catch (cause) {
    if (!(cause instanceof UnderstudyError)) throw cause;
    const { inFlight } = restore;
    const unknown = inFlight === 0 ? '' : `, and the outcome of ${inFlight} more is unknown`;
    const state =
      counts.restored + inFlight === 0
        ? 'Nothing was changed.'
        : `${counts.restored} of ${plural(total, 'key')} ${forCount(counts.restored, 'was', 'were')} copied to ${primary.name}${unknown}. The command can be repeated.`;
    throw new UnderstudyError(cause.code, `${cause.message}\n${state}`, { cause });
  }
}

/**
 * Reads the whole backup, which verifies its checksums, and checks that the primary has room. Returns the key count.
 */
async function precheck(restore: Restore, source: KeySource): Promise<number> {
  const { primary, replace, guard } = restore;
  const limit = await primary.argumentLimit();
  let [total, growth, margin, database] = [0, 0, 0, -1];
  for await (const batch of source()) {
    total += batch.length;
    // One key shows whether the database exists and the user has access.
    if (batch[0]?.database !== database) await primary.read('EXISTS', batch.slice(0, 1));
    database = batch[0]?.database ?? 0;
    const unexpired = primary.unexpired(batch);
    const oversized = unexpired.filter((entry) => whyTooLarge(restore, entry, limit) !== undefined);
    const [tooLarge] = replace ? oversized : await missingOn(primary, oversized);
    if (tooLarge !== undefined)
      throw backupFailure(`${terminalText(tooLarge.key)} ${whyTooLarge(restore, tooLarge, limit)}`);
    if (guard === undefined) continue;
    const newEntries = await missingOn(primary, unexpired);
    growth += memoryOf(newEntries);
    margin = Math.max(margin, marginOf(replace ? unexpired : newEntries));
  }
  await guard?.requireRoom(growth + margin);
  return total;
}

function whyTooLarge(restore: Restore, entry: Entry, argumentLimit: number): string | undefined {
  const { key, body, memoryBytes } = entry;
  const primary = restore.primary.name;
  if (isRestoredInParts(entry) && restore.hasTransactions) return undefined;
  if (memoryBytes > maxWholeBytes && isRestoredInParts(entry))
    return `has about ${formatBytes(memoryBytes)}, so it must be written in parts. Grant the user +multi and +exec for that.`;
  if (memoryBytes > maxWholeBytes)
    return `has about ${formatBytes(memoryBytes)}, and its type cannot be written in parts, so ${primary} would stall while it loads it. Select other keys, or restore all data.`;
  return key.length + body.length + commandBytes > argumentLimit
    ? `has ${formatBytes(body.length)}, and ${primary} accepts at most ${formatBytes(argumentLimit)} in one command. Raise proto-max-bulk-len and client-query-buffer-limit on every node.`
    : undefined;
}

async function missingOn(primary: LivePrimary, entries: readonly Entry[]): Promise<Entry[]> {
  const replies = await primary.read('EXISTS', entries);
  return entries.filter((_, index) => replies[index] === ':0');
}

async function restoreBatch(restore: Restore, batch: readonly Entry[]): Promise<void> {
  const { primary, replace, hasTransactions, guard, counts } = restore;
  // With REPLACE, restoring an expired key would delete the live one.
  const unexpired = primary.unexpired(batch);
  const entries = replace ? unexpired : await missingOn(primary, unexpired);
  counts.expired += batch.length - unexpired.length;
  counts.kept += unexpired.length - entries.length;
  await guard?.requireRoom(memoryOf(entries) + marginOf(entries));
  const slow = replace && hasTransactions ? await slowToFree(primary, entries) : new Set<Entry>();
  const { single = [], pipelined = [] } = Object.groupBy(entries, (entry) =>
    slow.has(entry) || (hasTransactions && isRestoredInParts(entry)) ? 'single' : 'pipelined',
  );
  await write(restore, pipelined, () =>
    primary.sendEach(pipelined, (entry) => restoreCommand(entry, replace)),
  );
  for (const entry of single)
    await write(restore, [entry], async () =>
      isRestoredInParts(entry)
        ? [await restoreInParts(primary, entry, replace)]
        : replaceKey(primary, entry, [restoreCommand(entry, false)]),
    );
}

function restoreCommand(entry: Entry, replace: boolean): BulkCommand {
  const command = ['RESTORE', entry.key, String(entry.expiresAt ?? 0), toPayload(entry), 'ABSTTL'];
  if (replace) command.push('REPLACE');
  return command;
}

/** Counts the outcomes of `send`, which returns one reply for each entry. Throws the first refusal. */
async function write(
  restore: Restore,
  entries: readonly Entry[],
  send: () => Promise<BulkReply[]>,
): Promise<void> {
  const { primary, counts } = restore;
  restore.inFlight = entries.length;
  const replies = await send();
  restore.inFlight = 0;
  let failure: UnderstudyError | undefined;
  entries.forEach(({ key }, index) => {
    const reply = replies[index];
    if (reply === '+OK') counts.restored += 1;
    else if (String(reply).startsWith('-BUSYKEY')) counts.kept += 1;
    else failure ??= primary.refusalError(`the key ${terminalText(key)}`, reply);
  });
  if (failure !== undefined) throw failure;
}

const memoryOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);

/** Estimates the extra memory that a batch needs while it is written: allocator rounding, query buffer and backlog. */
const marginOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { memoryBytes, body }) => sum + memoryBytes / 2 + 2 * body.length, 0);

/** Keeps a restore below `maxmemory`, where the primary would evict live keys or refuse the programs' writes. */
class MemoryGuard {
  readonly #primary: LivePrimary;
  #evictedBefore: number | undefined;

  constructor(primary: LivePrimary) {
    this.#primary = primary;
  }

  /** Throws UnderstudyError if `bytes` more do not fit, or if keys were evicted since the first call. */
  async requireRoom(bytes: number): Promise<void> {
    const { name } = this.#primary;
    const info = await this.#primary.info();
    this.#evictedBefore ??= info('evicted_keys');
    const evicted = info('evicted_keys') - this.#evictedBefore;
    const free = Math.max(0, info('maxmemory') - info('used_memory') + info('mem_not_counted_for_evict'));
    const advice = 'Raise maxmemory, or select fewer keys.';
    if (evicted > 0)
      throw backupFailure(`${name} evicted ${plural(evicted, 'key')} during the restore. ${advice}`);
    if (info('maxmemory') > 0 && bytes > free)
      throw backupFailure(
        `The keys need about ${formatBytes(Math.ceil(bytes))}, and ${name} has ${formatBytes(free)} left before it evicts keys or refuses writes. ${advice}`,
      );
  }
}
