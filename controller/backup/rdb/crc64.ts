/** Redis's CRC-64 (Jones, reflected), in 32-bit halves because BigInt is too slow for whole files. */
const table = Array.from({ length: 256 }, (_, byte) => {
  let value = BigInt(byte);
  for (let bit = 0; bit < 8; bit += 1) value = (value >> 1n) ^ ((value & 1n) * 0x95ac9329ac4bc9b5n);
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
    for (let at = 0; at < end; at += 1) {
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
