/** Redis's CRC-64 (Jones, reflected), in 32-bit halves because BigInt is too slow for whole files. */
const table = Array.from({ length: 8 * 256 }, (_, index) => {
  // Row N is for a byte that N more follow, so that eight bytes take one step.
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

  update(bytes: Buffer, end: number): this {
    let low = this.#low;
    let high = this.#high;
    let at = 0;
    const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (; at + 8 <= end; at += 8) {
      const first = low ^ words.getInt32(at, true);
      const second = high ^ words.getInt32(at + 4, true);
      const a = 1792 + (first & 0xff);
      const b = 1536 + ((first >>> 8) & 0xff);
      const c = 1280 + ((first >>> 16) & 0xff);
      const d = 1024 + (first >>> 24);
      const e = 768 + (second & 0xff);
      const f = 512 + ((second >>> 8) & 0xff);
      const g = 256 + ((second >>> 16) & 0xff);
      const h = second >>> 24;
      low = (lows[a] as number) ^ (lows[b] as number) ^ (lows[c] as number) ^ (lows[d] as number);
      low ^= (lows[e] as number) ^ (lows[f] as number) ^ (lows[g] as number) ^ (lows[h] as number);
      high = (highs[a] as number) ^ (highs[b] as number) ^ (highs[c] as number) ^ (highs[d] as number);
      high ^= (highs[e] as number) ^ (highs[f] as number) ^ (highs[g] as number) ^ (highs[h] as number);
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

  /** Stores the checksum in the last eight bytes of `target`. */
  seal(target: Buffer): Buffer {
    target.writeInt32LE(this.#low, target.length - 8);
    target.writeInt32LE(this.#high, target.length - 4);
    return target;
  }
}
