import { Damaged } from '../failures.ts';
import { Crc64 } from './crc64.ts';
import { type Grammar, Scanner, Token } from './scanner.ts';
import { hasOnlyExpiredFields, type StoredValue } from './stored-value.ts';
import { keyMetadata, keyMetadataOpcode, moduleData, readValue, typeOf, ValueType } from './value-grammar.ts';

export interface RdbSummary {
  readonly flavor: 'Redis' | 'Valkey';
  readonly version: number;
  /** The server release that wrote the file, such as 7.0.15. */
  readonly writer: string;
  readonly bytes: number;
  /** Absent: the file uses a format that this reader does not know, and the fields below cover only its beginning. */
  readonly keys?: number;
  /** The lowest value of the `databases` setting that can load it. */
  readonly databases: number;
  /** The names of the module data types in the file. */
  readonly modules: readonly string[];
}

export interface Entry extends StoredValue {
  readonly database: number;
  readonly key: Buffer;
  /** Unix time in ms. */
  readonly expiresAt: bigint | undefined;
  /** An estimate of the memory that the key takes in a server. */
  readonly memoryBytes: number;
  /** The size of the value's largest part that cannot be split, such as an element. */
  readonly largestPartBytes: number;
  /** Set if the value is too large to hold, and `body` is therefore empty: where the body is in the file. */
  readonly span?: Span | undefined;
}

export interface Span {
  readonly position: number;
  readonly bytes: number;
  readonly crc32: number;
}

/** The reader returns no larger body, so its memory does not depend on the size of a value. */
const maxHeldBytes = 16_777_216;
/** Nor does it return a compressed body with a larger part, which decoding would have to hold. */
const maxHeldPartBytes = 2 * maxHeldBytes;

export const bodyBytesOf = ({ span, body }: Entry): number => span?.bytes ?? body.length;

export const hasExpired = (entry: Entry, now: number): boolean =>
  (entry.expiresAt !== undefined && entry.expiresAt <= now) || hasOnlyExpiredFields(entry, now);

export const Opcode = {
  /** Value types are below this. */
  lowest: 240,
  noEviction: 241,
  slotInfo: 244,
  library: 245,
  moduleAux: 247,
  idle: 248,
  frequency: 249,
  aux: 250,
  resize: 251,
  expiry: 252,
  select: 254,
  end: 255,
} as const;

const tokensToSkip: Readonly<Record<number, readonly number[]>> = {
  [Opcode.noEviction]: [],
  [Opcode.slotInfo]: [Token.length, Token.length, Token.length],
  [Opcode.idle]: [Token.length],
  [Opcode.frequency]: [Token.byte],
  [Opcode.resize]: [Token.length, Token.length],
};

export const checksumBytes = 8;

/** Parses an RDB stream into keys, without a server. Call `feed` with each chunk, and then `end`. */
export class RdbReader {
  /** The code of the function libraries read so far. */
  readonly libraries: string[] = [];
  /** A module has stored data outside any key. */
  hasModuleState = false;
  readonly #scanner = new Scanner((input) => this.#readFile(input));
  readonly #keyFilter: ((key: Buffer) => boolean) | undefined;
  readonly #modules = new Set<string>();
  readonly #crc = new Crc64();
  readonly #entries: Entry[] = [];
  /** The last bytes so far, which may turn out to be the end marker and the checksum. */
  #tail: Buffer = Buffer.alloc(0);
  readonly #summary = {
    flavor: 'Redis' as RdbSummary['flavor'],
    version: 0,
    writer: '',
    bytes: 0,
    databases: 1,
  };
  #keys = 0;
  #isKnownFormat = true;

  constructor(keyFilter?: (key: Buffer) => boolean) {
    this.#keyFilter = keyFilter;
  }

  /** Parses a chunk, and returns the keys that it completes and that pass `keyFilter`. Throws Damaged. */
  feed(chunk: Buffer): Entry[] {
    const replacesTail = chunk.length > checksumBytes;
    if (replacesTail) this.#crc.update(this.#tail, this.#tail.length);
    const unsummed = replacesTail ? chunk : Buffer.concat([this.#tail, chunk]);
    this.#tail = unsummed.subarray(-checksumBytes - 1);
    this.#crc.update(unsummed, unsummed.length - this.#tail.length);
    this.#summary.bytes += chunk.length;
    try {
      if (this.#isKnownFormat) this.#scanner.feed(chunk);
    } catch (cause) {
      if (!(cause instanceof RangeError)) throw cause;
      // Only the checksum can tell a newer format from damage.
      this.#isKnownFormat = false;
    }
    return this.#entries.splice(0);
  }

  /** Verifies the end marker and the checksum, and summarizes the file. Throws Damaged. */
  end(): RdbSummary {
    const stored = this.#tail.subarray(1);
    const computed = this.#crc.update(this.#tail, 1).seal(Buffer.alloc(checksumBytes));
    // With `rdbchecksum no`, the server stores zeros.
    const isIntact = stored.equals(computed) || stored.equals(Buffer.alloc(checksumBytes));
    if (this.#tail[0] !== Opcode.end || !isIntact)
      throw new Damaged('The RDB file is damaged: it is truncated, or its checksum is wrong.');
    return {
      ...this.#summary,
      ...(this.#isKnownFormat && this.#scanner.isComplete ? { keys: this.#keys } : {}),
      modules: [...this.#modules],
    };
  }

  /**
   * Parses the file. Each `yield` asks the scanner for a token, or for that many bytes, which arrive in `input.bytes`.
   */
  *#readFile(input: Scanner): Grammar {
    yield 9;
    const [, magic, digits] = /^(REDIS|VALKEY)(\d+)$/.exec(input.bytes.toString('latin1')) ?? [];
    if (magic === undefined) throw new Damaged('The file is damaged: it has no RDB header.');
    this.#summary.flavor = magic === 'VALKEY' ? 'Valkey' : 'Redis';
    const version = Number(digits);
    this.#summary.version = version;
    let database = 0;
    let expiresAt: bigint | undefined;
    let metadata: Buffer | undefined;
    const mayHold = (bytes: number): boolean =>
      bytes <= maxHeldBytes && input.largestPartBytes <= maxHeldPartBytes;
    for (let type = yield Token.byte; type !== Opcode.end; type = yield Token.byte) {
      const tokens = type < Opcode.lowest ? undefined : tokensToSkip[type];
      if (tokens !== undefined) for (const token of tokens) yield token;
      else if (type === Opcode.aux) yield* this.#readAux(input);
      else if (type === Opcode.moduleAux) {
        this.hasModuleState = true;
        this.#modules.add(yield* moduleData(input));
      } else if (type === Opcode.library) {
        yield Token.string;
        this.libraries.push(input.bytes.toString('latin1'));
      } else if (type === Opcode.select) {
        database = yield Token.length;
        this.#summary.databases = Math.max(this.#summary.databases, database + 1);
      } else if (type === Opcode.expiry) {
        yield 8;
        expiresAt = input.bytes.readBigInt64LE();
      } else if (typeOf(type, version) === keyMetadataOpcode) {
        input.startRecording();
        yield* keyMetadata(input, this.#modules);
        metadata = Buffer.concat([Buffer.of(type), input.stopRecording()]);
      } else {
        if (type > ValueType.setWithTtls) throw new RangeError(`unknown type ${type}`);
        // Keys and strings are read here, because a generator for each costs more than reading them.
        input.memoryBytes = 0;
        yield this.#keyFilter === undefined ? Token.skippedString : Token.string;
        const key = input.bytes;
        const isWanted = this.#keyFilter?.(key) === true;
        const { position } = input;
        input.largestPartBytes = 0;
        if (isWanted) input.startRecording(mayHold);
        if (type === ValueType.string) yield Token.skippedString;
        else if (type === ValueType.module) this.#modules.add(yield* moduleData(input));
        else yield* readValue(input, typeOf(type, version));
        this.#keys += 1;
        if (isWanted) {
          const body = input.stopRecording();
          const { memoryBytes, largestPartBytes, droppedChecksum: crc32 } = input;
          const span = body.length > 0 ? undefined : { position, bytes: input.position - position, crc32 };
          this.#entries.push({
            database,
            key,
            expiresAt,
            memoryBytes,
            largestPartBytes,
            metadata,
            type,
            version,
            body,
            span,
          });
        }
        expiresAt = undefined;
        metadata = undefined;
      }
    }
    yield checksumBytes;
  }

  *#readAux(input: Scanner): Grammar {
    yield Token.string;
    const isWriter = /^(redis|valkey)-ver$/.test(input.bytes.toString());
    yield isWriter ? Token.string : Token.skippedString;
    if (isWriter) this.#summary.writer = input.bytes.toString();
  }
}

/** Reads a whole RDB stream, verifies its checksum and summarizes it. Throws UnderstudyError. */
export async function inspectRdb(content: AsyncIterable<Buffer>): Promise<RdbSummary> {
  const reader = new RdbReader();
  for await (const chunk of content) reader.feed(chunk);
  return reader.end();
}
