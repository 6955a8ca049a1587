import { listpack } from './encodings.ts';
import { type Grammar, type Scanner, Token } from './scanner.ts';

type Visit = (parts: readonly string[]) => void;

const idBytes = 16;
const timeBytes = 8;
/** Approximate memory of a pending entry in a server. */
const pendingEntryBytes = 128;
const EntryFlag = { deleted: 1, sameFields: 2 } as const;

/**
 * Parses a Redis stream in an RDB (format revisions 1 to 5); each `yield` reads a token. Visits entries, groups and
 * pending entries. Delivery times and counters are left out, because they differ between a primary and its replicas.
 */
export function* stream(input: Scanner, revision: number, visit?: Visit): Grammar {
  yield* streamEntries(input, visit);
  const { lastId } = yield* streamCounters(input, revision);
  visit?.(['last', lastId]);
  yield* streamGroups(input, revision, visit);
}

/** The first of a stream's three sections. Visits the ID of each entry, followed by its fields and values. */
export function* streamEntries(input: Scanner, visit?: Visit): Grammar {
  for (let left = yield Token.length; left > 0; left -= 1) {
    yield Token.string;
    const firstId = input.bytes;
    yield visit === undefined ? Token.skippedString : Token.string;
    if (visit !== undefined) visitEntries(firstId, listpack(input.bytes), visit);
  }
}

export interface StreamCounters {
  readonly lastId: string;
  /** Absent in revision 1. */
  readonly history?: { readonly maxDeletedId: string; readonly entriesAdded: bigint };
}

export function* streamCounters(input: Scanner, revision: number): Grammar<StreamCounters> {
  yield Token.length; // entries
  const lastId = yield* readId(input);
  if (revision < 2) return { lastId };
  yield* readId(input); // first entry
  const maxDeletedId = yield* readId(input);
  return { lastId, history: { maxDeletedId, entriesAdded: input.exact(yield Token.length) } };
}

/** The last section: consumer groups and producers. No command writes them exactly, so they count as one part. */
export function* streamGroups(input: Scanner, revision: number, visit?: Visit): Grammar {
  const { memoryBytes } = input;
  for (let left = yield Token.length; left > 0; left -= 1) yield* readGroup(input, revision, visit);
  if (revision >= 4) yield* skipProducers();
  input.largestPartBytes = Math.max(input.largestPartBytes, input.memoryBytes - memoryBytes);
}

function* readId(input: Scanner): Grammar<string> {
  return `${input.exact(yield Token.length)}-${input.exact(yield Token.length)}`;
}

function* skipLengths(count: number): Grammar {
  for (let left = count; left > 0; left -= 1) yield Token.length;
}

function* readGroup(input: Scanner, revision: number, visit?: Visit): Grammar {
  yield Token.string;
  const parts = ['group', input.bytes.toString('latin1'), yield* readId(input)];
  visit?.(parts);
  if (revision >= 2) yield Token.length; // entries read
  for (let left = yield Token.length; left > 0; left -= 1) {
    yield idBytes + timeBytes;
    yield Token.length; // deliveries
    input.memoryBytes += pendingEntryBytes;
  }
  for (let left = yield Token.length; left > 0; left -= 1) {
    yield Token.string;
    const consumer = input.bytes.toString('latin1');
    yield revision >= 3 ? 2 * timeBytes : timeBytes;
    yield* readPending(input, ['pending', consumer], visit);
  }
  if (revision >= 5) yield* readPending(input, ['released'], visit);
}

function* readPending(input: Scanner, owner: readonly string[], visit?: Visit): Grammar {
  for (let left = yield Token.length; left > 0; left -= 1) {
    yield idBytes;
    visit?.([...owner, input.bytes.toString('hex')]);
  }
}

/** Skips the producer state of XADD IDMP. */
function* skipProducers(): Grammar {
  yield* skipLengths(2); // limits
  for (let left = yield Token.length; left > 0; left -= 1) {
    yield Token.skippedString;
    for (let ids = yield Token.length; ids > 0; ids -= 1) {
      yield Token.skippedString;
      yield* skipLengths(2);
    }
  }
  yield* skipLengths(2); // counters
}

/**
 * Visits one listpack's entries. It begins with two counts, shared field names and a 0. Entries end with their size.
 */
function visitEntries(firstId: Buffer, elements: readonly string[], visit: Visit): void {
  let at = 2;
  const take = (count: number): string[] => {
    at += count;
    return elements.slice(at - count, at);
  };
  const next = (): string => elements[at++] ?? '0';
  const fields = take(Number(next()));
  const [firstTime, firstSequence] = [firstId.readBigUInt64BE(0), firstId.readBigUInt64BE(8)];
  const nextHalf = (first: bigint): bigint => BigInt.asUintN(64, first + BigInt(next()));
  for (at += 1; at < elements.length; at += 1) {
    const flags = Number(next());
    const parts = [`${nextHalf(firstTime)}-${nextHalf(firstSequence)}`];
    if (flags & EntryFlag.sameFields) for (const field of fields) parts.push(field, next());
    else for (const text of take(2 * Number(next()))) parts.push(text);
    if (!(flags & EntryFlag.deleted)) visit(parts);
  }
}
