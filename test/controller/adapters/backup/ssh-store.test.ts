import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import type { SFTPWrapper } from 'ssh2';
import { inBlocks } from '../../../../controller/adapters/backup/chunks.ts';
import { download, upload } from '../../../../controller/adapters/backup/ssh-store.ts';

type Done = (cause: Error | undefined, result?: unknown) => void;

/** One remote file of a fixed capacity. As the protocol allows, replies come out of order and reads are short. */
function remoteFile(size: number): { files: SFTPWrapper; bursts: number[] } {
  const content = Buffer.alloc(size);
  const bursts: number[] = [];
  const waiting: (() => void)[] = [];
  const later = (reply: () => void): void => {
    if (waiting.unshift(reply) > 1) return;
    setImmediate(() => {
      bursts.push(waiting.length);
      for (const send of waiting.splice(0)) send();
    });
  };
  const succeed = (...args: unknown[]): void => (args.at(-1) as Done)(undefined, { size });
  const files = {
    open: succeed,
    stat: succeed,
    fchmod: succeed,
    close: succeed,
    write: (_file: Buffer, data: Buffer, _at: number, length: number, position: number, done: Done) =>
      later(() => done(data.copy(content, position) < length ? new Error('disk full') : undefined)),
    read: (_file: Buffer, data: Buffer, at: number, _length: number, position: number, done: Done) =>
      later(() => done(undefined, content.copy(data, at, position, position + 30_000))),
  };
  return { files: files as unknown as SFTPWrapper, bursts };
}

const data = randomBytes(8_000_001);

test('SFTP transfers keep a bounded number of requests in flight, and preserve the content', async () => {
  const { files, bursts } = remoteFile(data.length);
  await upload(files, 'file', inBlocks([data], 16_000));
  const writes = Math.max(...bursts.splice(0));
  assert.ok(data.equals(await buffer(download(files, 'file'))));
  for (const most of [writes, Math.max(...bursts)]) assert.ok(most >= 16 && most <= 128, String(most));
});

test('one refused write fails the upload', async () => {
  await assert.rejects(
    upload(remoteFile(data.length - 1).files, 'file', inBlocks([data], 16_000)),
    /disk full/,
  );
});
