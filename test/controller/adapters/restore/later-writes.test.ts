import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { inBlocks } from '../../../../controller/adapters/backup/chunks.ts';
import { onlyWrites } from '../../../../controller/adapters/restore/later-writes.ts';

const command = (...args: string[]) =>
  `*${args.length}\r\n${args.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const filtered = (stream: string, size: number) => text(onlyWrites(inBlocks([Buffer.from(stream)], size)));
const writes = [
  command('SELECT', '3'),
  command('set', '', command('PING')),
  command('SET', 'k', 'x'.repeat(70_000)),
];

test('pings and messages are left out of the later writes, wherever the chunks end', async () => {
  const stream = writes.join(
    command('ping') + command('PUBLISH', 'orders', 'buy') + command('REPLCONF', 'GETACK', '*'),
  );
  for (const size of [7, 1_000, 100_000]) assert.equal(await filtered(stream, size), writes.join(''));
});

test('a stream that was cut ends with its last whole command or transaction', async () => {
  const whole = [command('MULTI'), ...writes, command('EXEC')].join('');
  for (const rest of [command('SET', 'k', 'v').slice(0, -3), command('MULTI') + command('DEL', 'k')])
    assert.equal(await text(onlyWrites(inBlocks([Buffer.from(whole + rest)], 1_000), () => true)), whole);
});

test('a stream that does not consist of whole commands is rejected', async () => {
  await assert.rejects(filtered(writes.join('').slice(0, -1), 1_000), /ends within a command/);
  await assert.rejects(filtered(writes.join('').slice(1), 1_000), /holds no command/);
});
