import { buffer } from 'node:stream/consumers';
import { ByteReader } from './byte-reader.ts';

/** More arguments than any Sentinel command has. A client that exceeds this speaks another protocol. */
const maxArgs = 64;
const maxArgBytes = 4_096;
/** Bounds the memory that a connection can hold with an unfinished request. */
const maxRequestBytes = 16_384;

const sizeIn = (line: string, prefix: string, maxSize: number): number => {
  const size = line.startsWith(prefix) ? Number(line.slice(1)) : Number.NaN;
  if (Number.isInteger(size) && size >= 0 && size <= maxSize) return size;
  throw new Error(`Protocol error: ${JSON.stringify(line.slice(0, 32))}`);
};

/**
 * Yields each incoming command as a list of strings. Accepts RESP arrays and inline commands; throws on anything else.
 */
export async function* requests(stream: AsyncIterable<Buffer>): AsyncGenerator<readonly string[]> {
  const reader = new ByteReader(stream);
  for (;;) {
    const line = await reader.line(maxRequestBytes);
    if (!line.startsWith('*')) {
      const args = line.split(/\s+/).filter((word) => word !== '');
      if (args.length > 0) yield args;
      continue;
    }
    const args: string[] = [];
    let bytesLeft = maxRequestBytes;
    for (let missing = sizeIn(line, '*', maxArgs); missing > 0; missing -= 1) {
      const size = sizeIn(await reader.line(maxRequestBytes), '$', Math.min(maxArgBytes, bytesLeft));
      bytesLeft -= size;
      args.push((await buffer(reader.exactly(size))).toString());
      await reader.line(maxRequestBytes);
    }
    if (args.length > 0) yield args;
  }
}
