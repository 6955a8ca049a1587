import { totalmem } from 'node:os';
import { forCount, plural } from '../../../../crd/plural.ts';
import { formatBytes } from '../../../../reconcilers/report/quantities.ts';
import type { BulkCommand, BulkReply } from '../../../ports/direct-client.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { backupFailure } from '../failures.ts';
import { bodyBytesOf, type Entry, hasExpired } from '../rdb/read-rdb.ts';
import { Payload } from '../rdb/stored-value.ts';
import { type KeySelection, type KeySource, readingAhead, usingKeySource } from './key-source.ts';
import type { LivePrimary } from './live-primary.ts';
import { replaceKey, slowToFree } from './replace-key.ts';
import { restoreInParts } from './restore-in-parts.ts';
import type { ValueReader } from './value-reader.ts';
import { isRestoredInParts, type Limits, whyTooLarge } from './value-sizes.ts';

export interface RestoredKeys {
  restored: number;
  /** The number of keys that were skipped because the primary already has them. */
  kept: number;
  expired: number;
}

interface Restore {
  readonly primary: LivePrimary;
  readonly replace: boolean;
  readonly limits: Limits;
  /** Absent: the primary has no memory limit. */
  readonly guard: MemoryGuard | undefined;
  readonly counts: RestoredKeys;
  /** The number of RESTORE commands that await their reply. */
  inFlight: number;
  /** False if the primary had no key of the previous batch. */
  expectsLiveKeys: boolean;
}

/** A batch of up to this size may be sent without knowing that the primary lacks its keys. */
const maxUnaskedBytes = 1_048_576;

/** Copies a backup's keys into the running primary with RESTORE. Throws UnderstudyError, with the counts so far. */
export async function restoreKeys(
  selection: KeySelection,
  primary: LivePrimary,
  replace: boolean,
): Promise<RestoredKeys> {
  const guard = (await primary.info())('maxmemory') > 0 ? new MemoryGuard(primary) : undefined;
  const counts: RestoredKeys = { restored: 0, kept: 0, expired: 0 };
  const limits: Limits = {
    hasTransactions: await primary.canRunTransactions(),
    argumentBytes: await primary.argumentLimit(),
    ownMemoryBytes: Math.min(process.constrainedMemory() || totalmem(), totalmem()),
  };
  const restore: Restore = { primary, replace, limits, guard, counts, inFlight: 0, expectsLiveKeys: true };
  let total = 0;
  try {
    await usingKeySource(selection, async (source) => {
      selection.progress.step(`checking ${selection.copy.id}`);
      total = await precheck(restore, source);
      if (total === 0) return;
      selection.progress.step(`copying its keys to ${primary.name}`);
      for await (const batch of readingAhead(source.batches()))
        await restoreBatch(restore, batch, source.values);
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
  const { primary, replace, limits, guard } = restore;
  let [total, growth, margin, database] = [0, 0, 0, -1];
  for await (const batch of source.batches()) {
    total += batch.length;
    // One key shows whether the database exists and the user has access.
    if (batch[0]?.database !== database) await primary.read('EXISTS', batch.slice(0, 1));
    database = batch[0]?.database ?? 0;
    const oversized = primary.unexpired(
      batch.filter((entry) => whyTooLarge(entry, limits, primary.name) !== undefined),
    );
    const [tooLarge] = replace ? oversized : await missingOn(primary, oversized);
    if (tooLarge !== undefined)
      throw backupFailure(`${terminalText(tooLarge.key)} ${whyTooLarge(tooLarge, limits, primary.name)}`);
    if (guard === undefined) continue;
    const unexpired = primary.unexpired(batch);
    const newEntries = await missingOn(primary, unexpired);
    growth += memoryOf(newEntries);
    margin = Math.max(margin, marginOf(replace ? unexpired : newEntries));
  }
  await guard?.requireRoom(growth + margin);
  return total;
}

/** Asks for each key only if the primary has some of them, but not all. */
async function missingOn(primary: LivePrimary, entries: readonly Entry[]): Promise<readonly Entry[]> {
  const existing = await primary.countExisting(entries);
  if (existing === entries.length) return [];
  if (existing === 0) return entries;
  const replies = await primary.read('EXISTS', entries);
  return entries.filter((_, index) => replies[index] === ':0');
}

async function restoreBatch(restore: Restore, batch: readonly Entry[], values: ValueReader): Promise<void> {
  const { primary, replace, limits, guard, counts } = restore;
  // With REPLACE, restoring an expired key would delete the live one.
  const unexpired = primary.unexpired(batch);
  // RESTORE itself refuses a key that exists. Asking first only saves sending the value, and reserving room for it.
  const asksFirst = restore.expectsLiveKeys || guard !== undefined || memoryOf(unexpired) > maxUnaskedBytes;
  const entries = !replace && asksFirst ? await missingOn(primary, unexpired) : unexpired;
  const keptBefore = counts.kept;
  counts.expired += batch.length - unexpired.length;
  counts.kept += unexpired.length - entries.length;
  await guard?.requireRoom(memoryOf(entries) + marginOf(entries));
  const slow = replace && limits.hasTransactions ? await slowToFree(primary, entries) : new Set<Entry>();
  const isSingle = (entry: Entry): boolean =>
    entry.span !== undefined || slow.has(entry) || isRestoredInParts(entry, limits);
  const pipelined = entries.filter((entry) => !isSingle(entry));
  await write(restore, pipelined, () =>
    primary.sendEach(pipelined, (entry) => restoreCommand(entry, replace)),
  );
  for (const entry of entries.filter(isSingle))
    if (isRestoredInParts(entry, limits))
      await write(restore, [entry], async () => [await restoreInParts(primary, entry, values, replace)]);
    else await restoreWhole(restore, await values.whole(entry), slow.has(entry));
  restore.expectsLiveKeys = counts.kept > keptBefore;
}

async function restoreWhole(restore: Restore, entry: Entry, isSlowToFree: boolean): Promise<void> {
  const { primary, replace, counts } = restore;
  // Only the body of a value shows whether all its fields have expired.
  if (hasExpired(entry, primary.now())) counts.expired += 1;
  else
    await write(restore, [entry], () =>
      isSlowToFree
        ? replaceKey(primary, entry, [restoreCommand(entry, false)])
        : primary.sendEach([entry], () => restoreCommand(entry, replace)),
    );
}

/** Redis spends time on each argument, so a key without a TTL gets no ABSTTL. */
function restoreCommand(entry: Entry, replace: boolean): BulkCommand {
  const command = ['RESTORE', entry.key, String(entry.expiresAt ?? 0), new Payload(entry)];
  if (entry.expiresAt !== undefined) command.push('ABSTTL');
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
  entries.reduce((sum, entry) => sum + entry.memoryBytes / 2 + 2 * bodyBytesOf(entry), 0);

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
