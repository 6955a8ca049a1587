/** Decoders for the compact encodings inside RDB strings. Elements are returned as latin1, one character per byte. */

/** An LZF instruction repeats output from at most this far back. */
const lzfWindowBytes = 8_192;
const lzfSliceBytes = 262_144;

export function lzf(packed: Buffer, length: number): Buffer {
  const output = Buffer.allocUnsafe(length);
  const { read, written } = unpackLzf(packed, output, 0);
  if (read !== packed.length || written !== length) throw wrongLength();
  return output;
}

/** As `lzf`, for a string that is too large to hold. */
export async function* lzfSlices(packed: AsyncIterable<Buffer>, length: number): AsyncGenerator<Buffer> {
  let [rest, window]: [Buffer, Buffer] = [Buffer.alloc(0), Buffer.alloc(0)];
  let total = 0;
  for await (const piece of packed) {
    rest = Buffer.concat([rest, piece]);
    for (;;) {
      const output = Buffer.concat([window], lzfSliceBytes);
      const { read, written } = unpackLzf(rest, output, window.length);
      if (read === 0) break;
      total += written - window.length;
      yield output.subarray(window.length, written);
      rest = rest.subarray(read);
      window = output.subarray(Math.max(0, written - lzfWindowBytes), written);
    }
  }
  if (rest.length > 0 || total !== length) throw wrongLength();
}

const wrongLength = (): RangeError => new RangeError('a compressed string has the wrong length');

/** Writes to `output` from `start` on. Stops before an instruction that is incomplete, or that does not fit. */
function unpackLzf(packed: Buffer, output: Buffer, start: number): { read: number; written: number } {
  let at = 0;
  let to = start;
  while (at < packed.length) {
    const control = packed[at] as number;
    const isLiteral = control < 32;
    const isLong = control >> 5 === 7;
    const next = at + (isLiteral ? control + 2 : isLong ? 3 : 2);
    if (next > packed.length) break;
    const end =
      to + (isLiteral ? control + 1 : 2 + (control >> 5) + (isLong ? (packed[at + 1] as number) : 0));
    if (end > output.length) break;
    const source = isLiteral ? packed : output;
    let from = isLiteral ? at + 1 : to - ((control & 31) << 8) - (packed[next - 1] as number) - 1;
    if (from < 0) throw new RangeError('a compressed string refers to data before its start');
    while (to < end) output[to++] = source[from++] as number;
    at = next;
  }
  return { read: at, written: to };
}

const integer = (bytes: Buffer, at: number, width: number): string =>
  String(width === 8 ? bytes.readBigInt64LE(at) : bytes.readIntLE(at, width));

export function intset(bytes: Buffer): string[] {
  const width = bytes.readUInt32LE(0);
  return Array.from({ length: bytes.readUInt32LE(4) }, (_, index) =>
    integer(bytes, 8 + index * width, width),
  );
}

type Element = readonly [text: string, end: number];

const textAt = (bytes: Buffer, at: number, length: number): Element => [
  bytes.toString('latin1', at, at + length),
  at + length,
];

/** Each listpack element is followed by its size ("backlen"), at seven bits to a byte. */
const backlenBytes = (size: number): number =>
  size <= 127 ? 1 : size <= 16_383 ? 2 : size <= 2_097_151 ? 3 : size <= 268_435_455 ? 4 : 5;

export function listpack(bytes: Buffer): string[] {
  const elements: string[] = [];
  for (let at = 6; bytes.readUInt8(at) !== 0xff;) {
    const [text, end] = listpackElement(bytes, at);
    elements.push(text);
    // Older servers pad a size that is exactly on a step with a zero byte.
    at = end + backlenBytes(end - at) + (bytes[end] === 0 ? 1 : 0);
  }
  return elements;
}

function listpackElement(bytes: Buffer, at: number): Element {
  const tag = bytes.readUInt8(at);
  if (tag < 0x80) return [String(tag), at + 1];
  if (tag < 0xc0) return textAt(bytes, at + 1, tag & 0x3f);
  if (tag < 0xe0) return [String((bytes.readUInt16BE(at) << 19) >> 19), at + 2];
  if (tag < 0xf0) return textAt(bytes, at + 2, bytes.readUInt16BE(at) & 0xfff);
  if (tag === 0xf0) return textAt(bytes, at + 5, bytes.readUInt32LE(at + 1));
  const width = tag === 0xf4 ? 8 : tag - 0xef;
  return [integer(bytes, at + 1, width), at + 1 + width];
}

export function ziplist(bytes: Buffer): string[] {
  const elements: string[] = [];
  for (let at = 10; bytes.readUInt8(at) !== 0xff;) {
    const [text, end] = ziplistElement(bytes, at + (bytes[at] === 0xfe ? 5 : 1));
    elements.push(text);
    at = end;
  }
  return elements;
}

const ziplistWidths: Readonly<Record<number, number>> = { 192: 2, 208: 4, 224: 8, 240: 3, 254: 1 };

function ziplistElement(bytes: Buffer, at: number): Element {
  const tag = bytes.readUInt8(at);
  if (tag < 0x40) return textAt(bytes, at + 1, tag);
  if (tag < 0x80) return textAt(bytes, at + 2, bytes.readUInt16BE(at) & 0x3fff);
  if (tag < 0xc0) return textAt(bytes, at + 5, bytes.readUInt32BE(at + 1));
  const width = ziplistWidths[tag];
  return width === undefined
    ? [String((tag & 15) - 1), at + 1]
    : [integer(bytes, at + 1, width), at + 1 + width];
}
