/** Lookup table for the CRC-64 (Jones, reflected) of RDB files. Used in 32-bit halves, because BigInt is too slow. */
const table = Array.from({ length: 4 * 256 }, (_, index) => {
  // Row N is for a byte that is followed by N more, so that `update` can process four bytes per step.
  let value = BigInt(index & 0xff);
  for (let bit = 0; bit < 8 * (1 + (index >> 8)); bit += 1)
    value = (value >> 1n) ^ ((value & 1n) * 0x95ac9329ac4bc9b5n);
  return value;
});
const lows = Int32Array.from(table, (value) => Number(value & 0xffffffffn));
const highs = Int32Array.from(table, (value) => Number(value >> 32n));

export class Crc64 {
  #low = 0;
  #high = 0;

  update(bytes: Buffer, end: number, start = 0): this {
    let low = this.#low;
    let high = this.#high;
    let at = start;
    for (; at + 4 <= end; at += 4) {
      const a = 768 + ((low ^ (bytes[at] as number)) & 0xff);
      const b = 512 + (((low >>> 8) ^ (bytes[at + 1] as number)) & 0xff);
      const c = 256 + (((low >>> 16) ^ (bytes[at + 2] as number)) & 0xff);
      const d = (low >>> 24) ^ (bytes[at + 3] as number);
      low = high ^ (lows[a] as number) ^ (lows[b] as number) ^ (lows[c] as number) ^ (lows[d] as number);
      high = (highs[a] as number) ^ (highs[b] as number) ^ (highs[c] as number) ^ (highs[d] as number);
    }
    for (; at < end; at += 1) {
      const index = (low ^ (bytes[at] as number)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (lows[index] as number);
      high = (high >>> 8) ^ (highs[index] as number);
    }
    this.#low = low;
    this.#high = high;
    return this;
  }

  /** Stores the checksum in the eight bytes of `target` before `end`. */
  seal(target: Buffer, end = target.length): Buffer {
    target.writeInt32LE(this.#low, end - 8);
    target.writeInt32LE(this.#high, end - 4);
    return target;
  }
}
