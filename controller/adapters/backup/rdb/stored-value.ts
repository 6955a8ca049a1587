import { createHash, hash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import type { LazyArgument } from '../../../ports/direct-client.ts';
import { attempt } from '../../../ports/error-code.ts';
import { Crc64 } from './crc64.ts';
import { type Grammar, Scanner, Token } from './scanner.ts';
import { keyMetadata, keyMetadataOpcode, readValue, typeOf, ValueType, type Visit } from './value-grammar.ts';

/** A serialized value. RDB files, DUMP and RESTORE share this form. */
export interface StoredValue {
  /** What modules have attached to the key, with its opcode. */
  readonly metadata?: Buffer | undefined;
  readonly type: number;
  readonly body: Buffer;
  readonly version: number;
}

/** A DUMP payload ends with the RDB version and a checksum. */
export const footerBytes = 10;

const noBytes: Buffer = Buffer.alloc(0);

export function fromPayload(payload: Buffer): StoredValue {
  const metadata = payload[0] === keyMetadataOpcode ? attempt(() => metadataOf(payload)) : undefined;
  const at = metadata?.length ?? 0;
  return {
    metadata,
    type: payload.readUInt8(at),
    body: payload.subarray(at + 1, -footerBytes),
    version: payload.readUInt16LE(payload.length - footerBytes),
  };
}

function metadataOf(payload: Buffer): Buffer | undefined {
  const scanner = new Scanner(keyMetadata);
  scanner.feed(payload.subarray(1));
  const end = 1 + scanner.position;
  return end < payload.length - footerBytes ? payload.subarray(0, end) : undefined;
}

/** The argument of RESTORE. It is written straight into the connection's buffer, which saves a copy of the value. */
export class Payload implements LazyArgument {
  readonly length: number;
  readonly #value: StoredValue;

  constructor(value: StoredValue) {
    this.#value = value;
    this.length = (value.metadata?.length ?? 0) + 1 + value.body.length + footerBytes;
  }

  writeTo(target: Buffer, start: number): void {
    const { metadata, type, body, version } = this.#value;
    const typeAt = start + (metadata?.copy(target, start) ?? 0);
    const end = start + this.length;
    target[typeAt] = type;
    target.set(body, typeAt + 1);
    target.writeUInt16LE(version, end - footerBytes);
    new Crc64().update(target, end - 8, start).seal(target, end);
  }
}

/**
 * Compares content, ignoring encodings and hash fields expired by `now`. Module data and unknown types
 * compare by bytes.
 */
export function isSameValue(one: StoredValue, other: StoredValue, now: number): boolean {
  const steps = compareSteps(one, other, now);
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
}

/** As `isSameValue`, but the event loop runs between slices: decoding a million elements takes seconds. */
export async function isSameLargeValue(one: StoredValue, other: StoredValue, now: number): Promise<boolean> {
  const steps = compareSteps(one, other, now);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    await setImmediate();
  }
}

/** Decoding this much of a value takes a few ms. */
export const sliceBytes = 16_384;

/** A computation that yields after each `sliceBytes` of input, so that its caller can pause it. */
type Steps<T> = Generator<void, T, void>;

function* compareSteps(one: StoredValue, other: StoredValue, now: number): Steps<boolean> {
  if (one.metadata !== other.metadata && !one.metadata?.equals(other.metadata ?? noBytes)) return false;
  if (one.type === other.type && one.body.equals(other.body)) return true;
  // Compare strings as buffers: the largest Redis string, such as a full bitmap, does not fit in a JavaScript string.
  if (one.type === ValueType.string || other.type === ValueType.string)
    return one.type === other.type && bytesOf(one).equals(bytesOf(other));
  const digest = yield* digestOf(one, now);
  return digest !== undefined && digest === (yield* digestOf(other, now));
}

const typesWithFieldTtls: readonly number[] = [
  ValueType.hashWithTtls,
  ValueType.hashListpackWithTtls,
  ValueType.valkeyHashWithTtls,
  ValueType.setWithTtls,
  ValueType.setListpackWithTtls,
];

const isExpiredField = (parts: readonly string[], now: number): boolean =>
  parts.at(-1) !== '0' && Number(parts.at(-1)) <= now;

/**
 * Whether all fields of a hash, or members of a set, have expired. A server deletes it, although the key has no TTL.
 */
export function hasOnlyExpiredFields(stored: StoredValue, now: number): boolean {
  if (!typesWithFieldTtls.includes(typeOf(stored.type, stored.version))) return false;
  let hasLiveField = false;
  const steps = visitAll(stored, (_, field) => {
    hasLiveField ||= !isExpiredField(field, now);
  });
  let step = steps.next();
  while (step.done !== true && !hasLiveField) step = steps.next();
  return step.value === true && !hasLiveField;
}

function* oneString(): Grammar {
  yield Token.string;
}

/** Returns what `RdbReader` reports as `largestPartBytes`. A value of unknown format is a single part. */
export function largestPartOf({ type, version, body }: StoredValue): number {
  const scanner = new Scanner(function* (input): Grammar {
    if (type === ValueType.string) yield Token.skippedString;
    else yield* readValue(input, typeOf(type, version));
  });
  attempt(() => scanner.feed(body));
  return scanner.isComplete ? scanner.largestPartBytes : body.length;
}

function bytesOf({ body }: StoredValue): Buffer {
  const scanner = new Scanner(oneString);
  scanner.feed(body);
  return scanner.bytes;
}

/**
 * Hashes a value's elements. Those of sets, sorted sets and hashes are combined by XOR, so their order does not matter.
 */
function* digestOf(stored: StoredValue, now: number): Steps<string | undefined> {
  const ordered = createHash('sha256');
  let unordered = 0n;
  const visit: Visit = (kind, parts) => {
    if ((kind === 'hash' || kind === 'set') && isExpiredField(parts, now)) return;
    const element = parts.reduce((text, part) => `${text} ${part.length}:${part}`, kind);
    if (kind === 'set' || kind === 'zset' || kind === 'hash')
      unordered ^= BigInt(`0x${hash('sha256', element)}`);
    else ordered.update(element, 'latin1');
  };
  return (yield* visitAll(stored, visit)) ? `${ordered.digest('hex')} ${unordered}` : undefined;
}

/** Calls `visit` for each element of the value. Returns false if the format is unknown. */
function* visitAll({ type, body, version }: StoredValue, visit: Visit): Steps<boolean> {
  const scanner = new Scanner((input) => readValue(input, typeOf(type, version), visit));
  try {
    for (let at = 0; at < body.length; at += sliceBytes) {
      scanner.feed(body.subarray(at, at + sliceBytes));
      yield;
    }
  } catch (cause) {
    if (cause instanceof RangeError) return false;
    throw cause;
  }
  return scanner.isComplete;
}
