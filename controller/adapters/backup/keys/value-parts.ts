/** Turns a large value into small writes, while it is read piece by piece. */
import type { BulkCommand } from '../../../ports/direct-client.ts';
import { inBlocks } from '../chunks.ts';
import { lzfSlices } from '../rdb/encodings.ts';
import type { Entry } from '../rdb/read-rdb.ts';
import { type Grammar, lzfTag, Scanner, Token } from '../rdb/scanner.ts';
import { Payload, sliceBytes } from '../rdb/stored-value.ts';
import { type StreamCounters, streamCounters, streamEntries, streamGroups } from '../rdb/stream-grammar.ts';
import { readValue, streamTypes, typeOf, ValueType } from '../rdb/value-grammar.ts';
import { encodeLength } from '../rdb/write-rdb.ts';
import type { ValueReader } from './value-reader.ts';

const partBytes = 262_144;
/** What an argument counts beside its text, so that a part of tiny elements is quick too. */
const argumentBytes = 32;

interface Part {
  readonly commands: readonly BulkCommand[];
  /** The command that returns the value's length. */
  readonly measure: string;
  /** The value's length after this part. */
  readonly length: number;
}

type Element = readonly string[];
type Splitter = (entry: Entry, draft: Buffer, values: ValueReader) => AsyncGenerator<Part>;

/** `argumentsOf` turns the fields of an element into arguments of `add`. */
const collection = (add: string, measure: string, argumentsOf: (element: Element) => Element): Splitter =>
  async function* (entry, draft, values) {
    let length = 0;
    const batches = inBatches(values.pieces(entry), (input, visit) =>
      readValue(input, entry.type, (_, element) => visit(element)),
    );
    for await (const batch of batches) {
      length += batch.length;
      yield { commands: [[add, draft, ...batch.flatMap(argumentsOf)]], measure, length };
    }
  };

const listParts = collection('RPUSH', 'LLEN', (element) => element);
const splitters: Readonly<Record<number, Splitter>> = {
  [ValueType.string]: stringParts,
  [ValueType.listZiplists]: listParts,
  [ValueType.listListpacks]: listParts,
  [ValueType.set]: collection('SADD', 'SCARD', (element) => element.slice(0, 1)),
  [ValueType.zset]: collection('ZADD', 'ZCARD', (element) => element.toReversed()),
  [ValueType.hash]: collection('HSET', 'HLEN', (element) => element.slice(0, 2)),
  ...Object.fromEntries(streamTypes.map((type) => [type, streamParts])),
};

export const isStream = ({ type, version }: Entry): boolean => streamTypes.includes(typeOf(type, version));

export const hasParts = ({ type, version, metadata }: Entry): boolean =>
  typeOf(type, version) in splitters && metadata === undefined;

/** Yields the writes that build the value under the name `draft`. Throws RangeError if it cannot be decoded. */
export const partsOf: Splitter = (entry, draft, values) =>
  (splitters[entry.type] as Splitter)(entry, draft, values);

async function* stringParts(entry: Entry, draft: Buffer, values: ValueReader): AsyncGenerator<Part> {
  const blocks = inBlocks(values.pieces(entry), partBytes);
  const first: Buffer = (await blocks.next()).value;
  const isCompressed = first[0] === lzfTag;
  const header = new Scanner(function* (): Grammar {
    yield* isCompressed ? [Token.byte, Token.length, Token.length] : [Token.length];
  });
  header.feed(first);
  async function* stored(): AsyncGenerator<Buffer> {
    yield first.subarray(header.position);
    yield* blocks;
  }
  let length = 0;
  for await (const slice of isCompressed ? lzfSlices(stored(), entry.largestPartBytes) : stored()) {
    length += slice.length;
    yield { commands: [['APPEND', draft, slice]], measure: 'STRLEN', length };
  }
}

/**
 * No command writes a consumer group exactly: XCLAIM cannot add a pending entry that was trimmed. So one RESTORE
 * creates the stream with its groups but without entries. XADD then adds those, and XSETID sets the counters.
 */
async function* streamParts(entry: Entry, draft: Buffer, values: ValueReader): AsyncGenerator<Part> {
  const revision = streamTypes.indexOf(entry.type) + 1;
  const { lastId, history, groups, positions } = await readStreamEnd(values.pieces(entry), revision);
  // These lengths are 0: nodes, entries and the last ID, and from revision 2 on the first and the highest deleted ID.
  const start =
    history === undefined ? [Buffer.alloc(4)] : [Buffer.alloc(8), encodeLength(Number(history.entriesAdded))];
  const body = Buffer.concat([...start, groups]);
  const measure = 'XLEN';
  let length = 0;
  yield { commands: [['RESTORE', draft, '0', new Payload({ ...entry, body })]], measure, length };
  const batches = inBatches(values.pieces(entry), function* (input, visit): Grammar {
    yield* streamEntries(input, visit);
    yield* streamCounters(input, revision);
    yield* streamGroups(input, revision);
  });
  for await (const batch of batches) {
    length += batch.length;
    yield { commands: batch.map((element) => ['XADD', draft, 'NOMKSTREAM', ...element]), measure, length };
  }
  const counters = history && [
    'ENTRIESADDED',
    String(history.entriesAdded),
    'MAXDELETEDID',
    history.maxDeletedId,
  ];
  // Revision 1 lacks how much each group has read. Redis 7 has estimated that for the empty stream, and must forget it.
  const resets =
    history === undefined ? positions.map((position) => ['XGROUP', 'SETID', draft, ...position]) : [];
  yield { commands: [['XSETID', draft, lastId, ...(counters ?? [])], ...resets], measure, length };
}

interface StreamEnd extends StreamCounters {
  /** The last section of the stream, as it is stored. */
  readonly groups: Buffer;
  /** The name of each group, and its last delivered ID. */
  readonly positions: readonly Element[];
}

async function readStreamEnd(pieces: AsyncIterable<Buffer>, revision: number): Promise<StreamEnd> {
  let end: StreamEnd | undefined;
  const scanner = new Scanner(function* (input): Grammar {
    yield* streamEntries(input);
    const counters = yield* streamCounters(input, revision);
    const positions: Element[] = [];
    input.startRecording();
    yield* streamGroups(
      input,
      revision,
      ([kind, ...position]) => kind === 'group' && positions.push(position),
    );
    end = { ...counters, groups: input.stopRecording(), positions };
  });
  for await (const piece of pieces) scanner.feed(piece);
  if (end === undefined) throw new RangeError('it ends too early');
  return end;
}

/** Decodes a value, and yields its elements in batches of about `partBytes`. */
async function* inBatches(
  pieces: AsyncIterable<Buffer>,
  grammar: (input: Scanner, visit: (element: Element) => void) => Grammar,
): AsyncGenerator<Element[]> {
  const batches: Element[][] = [[]];
  let bytes = 0;
  const visit = (element: Element): void => {
    batches.at(-1)?.push(element);
    for (const text of element) bytes += text.length + argumentBytes;
    if (bytes < partBytes) return;
    batches.push([]);
    bytes = 0;
  };
  const scanner = new Scanner((input) => grammar(input, visit));
  for await (const slice of inBlocks(pieces, sliceBytes)) {
    scanner.feed(slice);
    if (batches.length > 1) yield* batches.splice(0, batches.length - 1);
  }
  if (!scanner.isComplete) throw new RangeError('it does not end where it should');
  yield* batches.filter((batch) => batch.length > 0);
}
