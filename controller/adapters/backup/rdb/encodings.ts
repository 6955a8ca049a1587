/** Decoders for the compact encodings inside RDB strings. Elements are returned as latin1, one character per byte. */

export function lzf(packed: Buffer, length: number): Buffer {
  const output = Buffer.allocUnsafe(length);
  let to = 0;
  for (let at = 0; at < packed.length;) {
    const control = packed.readUInt8(at++);
    if (control < 32) {
      to += packed.copy(output, to, at, at + control + 1);
      at += control + 1;
      continue;
    }
    const end = to + 2 + (control >> 5) + (control >> 5 === 7 ? packed.readUInt8(at++) : 0);
    const distance = ((control & 31) << 8) + packed.readUInt8(at++) + 1;
    for (; to < end; to += 1) output[to] = output.readUInt8(to - distance);
  }
  if (to !== length) throw new RangeError('a compressed string has the wrong length');
  return output;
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

/**
 * Each listpack element is followed by its size ("backlen"), which takes one more byte above each of these thresholds.
 */
const sizeSteps = [0, 127, 16_383, 2_097_151, 268_435_455];

export function listpack(bytes: Buffer): string[] {
  const elements: string[] = [];
  for (let at = 6; bytes.readUInt8(at) !== 0xff;) {
    const [text, end] = listpackElement(bytes, at);
    elements.push(text);
    // Older servers pad a size that is exactly on a step with a zero byte.
    at = end + sizeSteps.findLastIndex((step) => end - at > step) + (bytes[end] === 0 ? 2 : 1);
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
