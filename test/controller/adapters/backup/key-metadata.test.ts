import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RdbReader } from '../../../../controller/adapters/backup/rdb/read-rdb.ts';
import {
  fromPayload,
  isSameValue,
  Payload,
} from '../../../../controller/adapters/backup/rdb/stored-value.ts';
import { rdbEntry } from '../../../../controller/adapters/backup/rdb/write-rdb.ts';

// From Redis 8.8.0, with a module that has attached the number 42 in its class TAG1 to the key a, and nothing to b.
const file = Buffer.from(
  'UkVESVMwMDE0+glyZWRpcy12ZXIFOC44LjD6CnJlZGlzLWJpdHPAQPoFY3RpbWXCC8oxa/oIdXNlZC1tZW3CuDUMAPoIYW9mLWJhc2XAAP4A+wIB/ADYwyy7AwAA8wEItQFMAioAAAFhA29uZQABYgN0d2//kukW3Dy+ueE=',
  'base64',
);
const dump = Buffer.from('f30108b5014c022a0000036f6e650e00c29259562fa6ad06', 'hex');

for (const chunks of [[file], [...file].map((byte) => Buffer.of(byte))])
  test(`the metadata of a key is counted, compared, restored and written, from ${chunks.length} chunks`, () => {
    const reader = new RdbReader(() => true);
    const [a, b] = chunks.flatMap((chunk) => reader.feed(chunk));
    assert.partialDeepStrictEqual(reader.end(), { keys: 2, modules: ['META-TAG1'] });
    assert.ok(a && b);
    const payload = Buffer.alloc(new Payload(a).length);
    new Payload(a).writeTo(payload, 0);
    assert.deepEqual(payload, dump);
    assert.ok(isSameValue(a, fromPayload(dump), 0));
    assert.ok(!isSameValue(a, { ...a, metadata: undefined }, 0));
    assert.ok(file.includes(Buffer.concat([{ ...a, ...fromPayload(dump) }, b].flatMap(rdbEntry))));
  });
