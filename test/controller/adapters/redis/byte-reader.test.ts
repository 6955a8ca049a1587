import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { inBlocks } from '../../../../controller/adapters/backup/chunks.ts';
import { ByteReader } from '../../../../controller/adapters/redis/transport/byte-reader.ts';

test('the mark that ends a transfer is found wherever the chunks end', async () => {
  const data = 'some data with THE-EN and HE-END in it, THE-';
  for (let size = 1; size < 60; size += 1) {
    const reader = new ByteReader(inBlocks([Buffer.from(`${data}THE-ENDafter\n`)], size));
    assert.equal(await text(reader.until(Buffer.from('THE-END'))), data);
    assert.equal(await reader.line(), 'after');
  }
});
