import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { gzipped } from '../../../../controller/adapters/backup/gzip.ts';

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

test('data is compressed again after a long stretch that cannot be', async () => {
  const noise = randomBytes(4_000_000);
  const packed = await buffer(gzipped(Readable.from([noise, Buffer.alloc(8_000_000)])));
  assert.ok(packed.length < 1.1 * noise.length, `${packed.length} bytes`);
});

test('data that only begins with noise is compressed', async () => {
  const record = Buffer.concat([randomBytes(40_000)], 262_144);
  const noise = randomBytes(2_097_152);
  const packed = await buffer(gzipped(Readable.from([noise, ...Array<Buffer>(32).fill(record)])));
  assert.ok(packed.length < noise.length + 32 * 50_000, `${packed.length} bytes`);
});

test('a source that fails yields no complete gzip stream', async () => {
  async function* failing(): AsyncGenerator<Buffer> {
    yield kinds.JSON;
    throw new Error('connection lost');
  }
  await assert.rejects(buffer(gzipped(failing())), /connection lost/);
});
