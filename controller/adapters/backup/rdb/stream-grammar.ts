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
  for (let left = yield Token.length; left > 0; left -= 1) {
    yield Token.string;
    const firstId = input.bytes;
    yield visit === undefined ? Token.skippedString : Token.string;
    if (visit !== undefined) visitEntries(firstId, listpack(input.bytes), visit);
  }
  yield Token.length; // entries
  const lastId = yield* readId(input);
  visit?.(['last', lastId]);
  if (revision >= 2) yield* skipLengths(5); // first ID, highest deleted ID, entries added
  for (let left = yield Token.length; left > 0; left -= 1) yield* readGroup(input, revision, visit);
  if (revision >= 4) yield* skipProducers();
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
  for (at += 1; at < elements.length; at += 1) {
    const flags = Number(next());
    const entryId = [0, 8].map((half) => BigInt.asUintN(64, firstId.readBigUInt64BE(half) + BigInt(next())));
    const pairs =
      flags & EntryFlag.sameFields ? fields.flatMap((field) => [field, next()]) : take(2 * Number(next()));
    if (!(flags & EntryFlag.deleted)) visit([entryId.join('-'), ...pairs]);
  }
}
