/** The samples were written by Valkey 9.2.2 and Redis 8.12.2. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { zstdCompressSync } from 'node:zlib';
import { inBlocks } from '../../../../controller/adapters/backup/chunks.ts';
import { inspectRdb } from '../../../../controller/adapters/backup/rdb/read-rdb.ts';
import { fromPayload, isSameValue } from '../../../../controller/adapters/backup/rdb/stored-value.ts';
import { plainRdb } from '../../../../controller/adapters/backup/rdb/vcs.ts';
import { rdbFile, rdbHeader } from '../../../../controller/adapters/backup/rdb/write-rdb.ts';
import { usingTemporaryServer } from '../../../../controller/adapters/backup/temporary-server.ts';
import { putRedisOnPath } from '../../../support/redis/redis-binary.ts';

const digits = '0123456789'.repeat(15_000);
/** One key with `digits`, in three linked blocks. */
const lz4File = Buffer.from(
  [
    'VkNTAQEAAQQiTRhUQK51AQAA/1tWQUxLRVkwODH6CnZhbGtleS12ZXIFOS4yLjL6CnJlZGlzLWJpdHPAQPoFY3RpbWXCYStCa/oI',
    'dXNlZC1tZW3CCLAeAPoIYW9mLWJhc2XAAP4A+wEAAARsb25ngAACSfAwMTIzNDU2Nzg5CgD/////////////////////////////',
    '////////////////////////////////////////////////////////////////////////////////////////////////////',
    '////////////////////////////////////////////////////////////////////////////////////////////////////',
    '////////////////////////////////////////////////////////////////////////////////////////////////////',
    '////////////flA1Njc4OdzuBUUKAQAAD6D/////////////////////////////////////////////////////////////////',
    '////////////////////////////////////////////////////////////////////////////////////////////////////',
    '////////////////////////////////////////////////////////////////////////////////////////////////////',
    '/////////////////////////////////////////////////////////////////////////////+hQMTIzNDUuIZLvWAAAAA8K',
    'AP//////////////////////////////////////////////////////////////////////////////////////////////////',
    'h5D/AAAAAAAAAABUfIpPAAAAAGqZLWo=',
  ].join(''),
  'base64',
);
const unpacked = (file: Buffer): Promise<Buffer> => buffer(plainRdb(inBlocks([file], 5)));

test("Valkey's compressed snapshots are read as plain ones", async () => {
  const rdb = await unpacked(lz4File);
  assert.ok(rdb.includes(digits));
  assert.partialDeepStrictEqual(await inspectRdb(inBlocks([rdb], 4_096)), { writer: '9.2.2', keys: 1 });
  assert.ok(
    rdb.equals(await unpacked(Buffer.concat([Buffer.from('VCS\x01\x02\x00\x01'), zstdCompressSync(rdb)]))),
  );
  assert.equal(String(await unpacked(Buffer.from('REDIS0010 and more'))), 'REDIS0010 and more');
});

test('a compressed snapshot that is damaged, or has an unknown codec, is refused', async () => {
  await assert.rejects(unpacked(Buffer.from(lz4File).fill(0, 40, 41)), /damaged: the checksum of a block/);
  await assert.rejects(unpacked(lz4File.subarray(0, -9)), /damaged: it is truncated/);
  await assert.rejects(unpacked(Buffer.from('VCS\x01\x02\x00\x01no zstd')), /damaged/);
  await assert.rejects(unpacked(Buffer.from(lz4File).fill(9, 4, 5)), /new to this version/);
});

const value = (hex: string) => fromPayload(Buffer.from(`${hex}11000000000000000000`, 'hex'));

test('a set with expiring members is equal in each encoding, and an expired member does not count', () => {
  const listpack = value('2200409452a303000019190000000400816102f400409452a3030000098162020001ff');
  const table = value('2300409452a303000002000162010161');
  const onlyB = value('02010162');
  assert.ok(isSameValue(listpack, table, 0));
  assert.deepEqual(
    [0, 4e12].map((now) => isSameValue(table, onlyB, now)),
    [false, true],
  );
});

test('a compact hash equals an ordinary one with the same fields', () => {
  const ordinary = value('10121200000004008166028176028167020701ff');
  for (const hex of [
    '1d000d0d0000000200816602816702ff0e0e000000030000018176020701ff',
    '1f000d0d0000000200816602816702ff0176c007',
  ])
    assert.ok(isSameValue(ordinary, value(hex), 0));
});

test('a temporary server checks no checksum in a pipe, where Redis 8.12 cannot find it', async () => {
  putRedisOnPath();
  async function* header() {
    yield rdbHeader('Redis', '6.2.0', 9);
  }
  const data = { memoryBytes: 1, open: () => rdbFile(header()) };
  const setting = await usingTemporaryServer(data, (redis) => redis.config('GET', 'rdbchecksum'));
  assert.match(JSON.stringify(setting), /"no"/);
});
