import { intset, listpack, ziplist } from './encodings.ts';
import { type Grammar, type Scanner, Token } from './scanner.ts';
import { stream } from './stream-grammar.ts';

/** The value types of rdb.h, from Redis 6.2 on. Valkey's own numbers are offset by 256. */
export const ValueType = {
  string: 0,
  set: 2,
  hash: 4,
  zset: 5,
  module: 7,
  setIntset: 11,
  zsetZiplist: 12,
  hashZiplist: 13,
  listZiplists: 14,
  stream1: 15,
  hashListpack: 16,
  zsetListpack: 17,
  listListpacks: 18,
  stream2: 19,
  setListpack: 20,
  stream3: 21,
  hashWithTtls: 24,
  hashListpackWithTtls: 25,
  stream4: 26,
  stream5: 27,
  array: 28,
  /**
   * Only in a DUMP payload. An RDB file refers to a shared list of fields instead, with types that are not read here.
   */
  hashTemplateListpack: 29,
  hashTemplateArray: 31,
  setListpackWithTtls: 34,
  setWithTtls: 35,
  valkeyHashWithTtls: 256 + 22,
} as const;

/** Valkey's RDB versions begin here. Its types above stream3 are not Redis's. */
export const firstValkeyVersion = 80;

export const typeOf = (byte: number, version: number): number =>
  version >= firstValkeyVersion && byte > ValueType.stream3 ? byte + 256 : byte;

/**
 * Receives a value's elements in a form that does not depend on its encoding. A hash field or set member ends with its
 * expiry, or 0.
 */
export type Visit = (
  kind: 'list' | 'set' | 'zset' | 'hash' | 'stream' | 'array',
  parts: readonly string[],
) => void;

/** The stream types, from format revision 1 on. */
export const streamTypes: readonly number[] = [
  ValueType.stream1,
  ValueType.stream2,
  ValueType.stream3,
  ValueType.stream4,
  ValueType.stream5,
];
const plainListNode = 1;

/** The tokens of one element, for the types that store millions of elements one by one. */
const elementTokens: Readonly<Record<number, readonly number[]>> = {
  [ValueType.set]: [Token.skippedString],
  [ValueType.zset]: [Token.skippedString, 8],
  [ValueType.hash]: [Token.skippedString, Token.skippedString],
};

const textOf = (input: Scanner): string => input.bytes.toString('latin1');

/**
 * Parses one RDB collection of a built-in type; each `yield` reads a token. Without `visit`, the value is only skipped.
 */
export function* readValue(input: Scanner, type: number, visit?: Visit): Grammar {
  const tokens = elementTokens[type];
  if (visit === undefined && tokens !== undefined) return yield* input.skip(yield Token.length, tokens);
  const stringToken = visit === undefined ? Token.skippedString : Token.string;
  switch (type) {
    case ValueType.set:
    case ValueType.setWithTtls:
      return yield* readSet(input, type, visit);
    case ValueType.zset:
      for (let remaining = yield Token.length; remaining > 0; remaining -= 1) {
        yield stringToken;
        const member = input.bytes;
        yield 8;
        visit?.('zset', [member.toString('latin1'), String(input.bytes.readDoubleLE())]);
      }
      return;
    case ValueType.listZiplists:
    case ValueType.listListpacks:
      for (let remaining = yield Token.length; remaining > 0; remaining -= 1) {
        const isPlain = type === ValueType.listListpacks && (yield Token.length) === plainListNode;
        yield stringToken;
        if (visit === undefined) continue;
        const decode = type === ValueType.listZiplists ? ziplist : listpack;
        for (const element of isPlain ? [textOf(input)] : decode(input.bytes)) visit('list', [element]);
      }
      return;
    case ValueType.hash:
    case ValueType.hashWithTtls:
    case ValueType.valkeyHashWithTtls:
      return yield* readHash(input, type, visit);
    case ValueType.hashTemplateListpack:
    case ValueType.hashTemplateArray:
      return yield* readTemplateHash(input, type, visit);
    case ValueType.array:
      return yield* readArray(input, visit);
    default:
      if (!streamTypes.includes(type)) return yield* readCompact(input, type, visit);
      return yield* stream(
        input,
        streamTypes.indexOf(type) + 1,
        visit && ((parts) => visit('stream', parts)),
      );
  }
}

type Layout = readonly [kind: 'set' | 'zset' | 'hash', decode: (bytes: Buffer) => string[], width: number];

const layouts: Readonly<Record<number, Layout>> = {
  [ValueType.setIntset]: ['set', intset, 1],
  [ValueType.setListpack]: ['set', listpack, 1],
  [ValueType.setListpackWithTtls]: ['set', listpack, 2],
  [ValueType.zsetZiplist]: ['zset', ziplist, 2],
  [ValueType.zsetListpack]: ['zset', listpack, 2],
  [ValueType.hashZiplist]: ['hash', ziplist, 2],
  [ValueType.hashListpack]: ['hash', listpack, 2],
  [ValueType.hashListpackWithTtls]: ['hash', listpack, 3],
};

/** Parses a small collection that is stored as one string: an intset, ziplist or listpack. */
function* readCompact(input: Scanner, type: number, visit?: Visit): Grammar {
  const layout = layouts[type];
  if (layout === undefined) throw new RangeError(`unknown type ${type & 0xff}`);
  // These begin with their earliest expiry.
  if (type === ValueType.hashListpackWithTtls || type === ValueType.setListpackWithTtls) yield 8;
  yield visit === undefined ? Token.skippedString : Token.string;
  if (visit === undefined) return;
  const [kind, decode, width] = layout;
  const elements = decode(input.bytes);
  for (let at = 0; at < elements.length; at += width) {
    const [name = '', content = '0', expiry = '0'] = elements.slice(at, at + width);
    if (kind === 'zset') visit(kind, [name, String(Number(content.replace('inf', 'Infinity')))]);
    else visit(kind, kind === 'set' ? [name, content] : [name, content, expiry]);
  }
}

/** Decodes an expiry that is stored as its distance from the earliest one, plus 1. 0 stands for none. */
const expiryAt = (offset: number, earliest = 0): number => (offset === 0 ? 0 : earliest + offset - 1);

function* readSet(input: Scanner, type: number, visit?: Visit): Grammar {
  const stringToken = visit === undefined ? Token.skippedString : Token.string;
  const earliest = type === ValueType.setWithTtls ? yield* readTime(input) : undefined;
  for (let remaining = yield Token.length; remaining > 0; remaining -= 1) {
    const offset = earliest === undefined ? 0 : yield Token.length;
    yield stringToken;
    visit?.('set', [textOf(input), String(expiryAt(offset, earliest))]);
  }
}

/** Parses a compact hash: all its fields, and then all its values. */
function* readTemplateHash(input: Scanner, type: number, visit?: Visit): Grammar {
  const hasListpack = (yield Token.length) === 0;
  const fields = yield* hasListpack ? readListpack(input) : readStrings(input, yield Token.length);
  // The listpack of the values begins with the ID of the template.
  const values =
    type === ValueType.hashTemplateListpack
      ? (yield* readListpack(input)).slice(1)
      : yield* readStrings(input, fields.length);
  for (const [at, field] of fields.entries()) visit?.('hash', [field, values[at] ?? '', '0']);
}

function* readListpack(input: Scanner): Grammar<string[]> {
  yield Token.string;
  return listpack(input.bytes);
}

function* readStrings(input: Scanner, count: number): Grammar<string[]> {
  const strings: string[] = [];
  while (strings.length < count) {
    yield Token.string;
    strings.push(textOf(input));
  }
  return strings;
}

function* readHash(input: Scanner, type: number, visit?: Visit): Grammar {
  const stringToken = visit === undefined ? Token.skippedString : Token.string;
  const earliest = type === ValueType.hashWithTtls ? yield* readTime(input) : undefined;
  for (let remaining = yield Token.length; remaining > 0; remaining -= 1) {
    const offset = earliest === undefined ? 0 : yield Token.length;
    yield stringToken;
    const field = input.bytes;
    yield stringToken;
    const content = input.bytes;
    let expiry = expiryAt(offset, earliest);
    if (type === ValueType.valkeyHashWithTtls) expiry = Math.max(0, yield* readTime(input));
    visit?.('hash', [field.toString('latin1'), content.toString('latin1'), String(expiry)]);
  }
}

function* readTime(input: Scanner): Grammar<number> {
  yield 8;
  return Number(input.bytes.readBigInt64LE());
}

function* readArray(input: Scanner, visit?: Visit): Grammar {
  const count = yield Token.length;
  const cursor = (yield Token.length) === 1 ? input.exact(yield Token.length) : -1;
  visit?.('array', [String(cursor)]);
  for (let remaining = count; remaining > 0; remaining -= 1) {
    const index = input.exact(yield Token.length);
    const tag = yield Token.length;
    const isNumber = tag === 1 || tag === 2;
    yield isNumber ? 8 : visit === undefined ? Token.skippedString : Token.string;
    visit?.('array', [String(index), String(tag), textOf(input)]);
  }
}

/** The token to read for each module opcode, from 1: signed integer, unsigned integer, float, double, string. */
const moduleFields = [undefined, Token.length, Token.length, 4, 8, Token.skippedString];

/** Skips a module's data, which describes its own fields. Returns the name of the module's type. */
export function* moduleData(input: Scanner): Grammar<string> {
  const id = Buffer.alloc(8);
  id.writeBigUInt64BE(input.exact(yield Token.length));
  yield* skipModuleValue(input);
  return id.toString('base64url').slice(0, 9);
}

/** From Redis 8.6 on, what modules have attached to a key precedes its type. */
export const keyMetadataOpcode = 243;

/**
 * Skips the data after `keyMetadataOpcode`. Adds to `required` each metadata class that a server needs to load the key.
 */
export function* keyMetadata(input: Scanner, required?: Set<string>): Grammar {
  for (let remaining = yield Token.length; remaining > 0; remaining -= 1) {
    yield 4;
    // 24 bits of name, 5 of version and 3 of flags. The lowest flag lets a server ignore the class.
    const spec = Buffer.from(input.bytes).reverse();
    if ((spec.readUInt8(3) & 1) === 0) required?.add(`META-${spec.toString('base64url', 0, 3)}`);
    yield* skipModuleValue(input);
  }
}

function* skipModuleValue(input: Scanner): Grammar {
  for (let opcode = yield Token.length; opcode !== 0; opcode = yield Token.length) {
    const field = moduleFields[opcode];
    if (field === undefined) throw new RangeError(`unknown module opcode ${opcode}`);
    input.memoryBytes += 8;
    yield field;
  }
}
