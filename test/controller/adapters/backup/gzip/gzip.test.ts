import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { gzipSync, inflateRawSync } from 'node:zlib';
import fc from 'fast-check';
import { gzipped } from '../../../../../controller/adapters/backup/gzip/gzip.ts';
import { codeLengths, HuffmanEncoder } from '../../../../../controller/adapters/backup/gzip/huffman.ts';
import { propertyRuns } from '../../../../properties/property-runs.ts';

const kinds = {
  nothing: Buffer.alloc(0),
  'random bytes': randomBytes(1_500_000),
  'hex digits': Buffer.from(randomBytes(524_288).toString('hex')),
  JSON: Buffer.from(JSON.stringify(Array.from({ length: 60_000 }, (_, id) => ({ id, side: 'buy' })))),
};

for (const [name, data] of Object.entries({ ...kinds, 'a mixture': Buffer.concat(Object.values(kinds)) }))
  test(`gunzip reads a backup of ${name}, which is about as small as gzip -1 makes it`, async () => {
    const packed = await buffer(gzipped(Readable.from([data])));
    assert.ok(execFileSync('gunzip', { input: packed, maxBuffer: 10_000_000 }).equals(data));
    assert.ok(packed.length <= 1.2 * gzipSync(data, { level: 1 }).length, `${packed.length} bytes`);
  });

test('zlib reads Huffman blocks of any bytes, however wrong the sample was', () => {
  const largest = 40_000;
  const encoder = new HuffmanEncoder(largest);
  const runs = fc
    .array(fc.tuple(fc.nat(255), fc.nat(12)), { maxLength: 300, size: 'max' })
    .map((all) => Buffer.concat(all.map(([byte, power]) => Buffer.alloc(2 ** power, byte))));
  const bytes = fc.oneof(
    runs,
    fc.uint8Array().map((some) => Buffer.from(some)),
  );
  const property = fc.property(fc.array(fc.tuple(bytes, bytes), { maxLength: 3 }), (pairs) => {
    const blocks = pairs.map(([block, sample]) => ({ block: block.subarray(-largest), sample }));
    const packed = blocks.map(({ block, sample }) => encoder.encode(block, codeLengths(sample)));
    const unpacked = inflateRawSync(Buffer.concat([...packed, Buffer.of(3, 0)]));
    assert.ok(unpacked.equals(Buffer.concat(blocks.map(({ block }) => block))));
  });
  fc.assert(property, { ...propertyRuns(), numRuns: 60 });
});
