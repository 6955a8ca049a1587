/** Decides by its size whether a value is restored by one RESTORE, in parts, or not at all. */
import { formatBytes } from '../../../../reconcilers/report/quantities.ts';
import { bodyBytesOf, type Entry } from '../rdb/read-rdb.ts';
import { ValueType } from '../rdb/value-grammar.ts';
import { maxKeyBytes } from './bounded-dump.ts';
import { hasParts, isStream } from './value-parts.ts';

export interface Limits {
  /** Without transactions, each value is written and freed by one RESTORE. */
  readonly hasTransactions: boolean;
  /** The largest argument that the primary reads. */
  readonly argumentBytes: number;
  /** The memory limit of this process's container, or else the memory of its machine. */
  readonly ownMemoryBytes: number;
}

/** An allowance for the bytes of a command other than its key and value. */
const commandBytes = 128;
/** The limit for one RESTORE. It stalls the primary for about 0.5 s. */
const maxWholeBytes = 4 * maxKeyBytes;
/** Writing an element takes up to six times its size. Half of the memory is left to a controller in the same pod. */
const memoryPerElementByte = 12;

/** A stream is split only if it must be, since it takes a command for each entry. */
const isWorthSplitting = (entry: Entry): boolean =>
  entry.memoryBytes > (isStream(entry) ? maxWholeBytes : maxKeyBytes);

export const isRestoredInParts = (entry: Entry, limits: Limits): boolean =>
  isWorthSplitting(entry) && whyNotSplit(entry, limits) === undefined;

function whyNotSplit(entry: Entry, { hasTransactions, ownMemoryBytes }: Limits): string | undefined {
  const { type, largestPartBytes } = entry;
  const size = formatBytes(largestPartBytes);
  const otherwise = 'Select other keys, or restore all data.';
  if (!hasParts(entry)) return `its type cannot be written in parts. ${otherwise}`;
  if (isStream(entry) && largestPartBytes > maxWholeBytes)
    return `one entry, or its consumer groups, have about ${size}, which cannot be split. ${otherwise}`;
  const neededBytes = type === ValueType.string ? 0 : memoryPerElementByte * largestPartBytes;
  if (neededBytes > ownMemoryBytes)
    return `its largest part of ${size} needs a memory limit of ${formatBytes(neededBytes)}, while this command has ${formatBytes(ownMemoryBytes)}. Run it with more memory, or restore all data.`;
  return hasTransactions
    ? undefined
    : 'this user may not write it in parts. Grant the user +multi and +exec for that.';
}

/** Returns why the value cannot be restored, as the words that follow its key's name. */
export function whyTooLarge(entry: Entry, limits: Limits, primary: string): string | undefined {
  const { key, memoryBytes, largestPartBytes } = entry;
  const isSplit = isRestoredInParts(entry, limits);
  if (!isSplit && memoryBytes > maxWholeBytes)
    return `has about ${formatBytes(memoryBytes)}, so one RESTORE would stall ${primary}, and ${whyNotSplit(entry, limits)}`;
  const bytes = isSplit ? largestPartBytes : bodyBytesOf(entry);
  return key.length + bytes + commandBytes > limits.argumentBytes
    ? `has ${isSplit ? 'a part of ' : ''}${formatBytes(bytes)}, and ${primary} accepts at most ${formatBytes(limits.argumentBytes)} in one command. Raise proto-max-bulk-len and client-query-buffer-limit on every node.`
    : undefined;
}
