import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Call, Receipts } from './receipts.ts';

const acknowledge: Call = async () => 'OK';
const disconnect: Call = () => Promise.reject(new Error('disconnected'));

async function lossesOf(receipts: Receipts, fields: string[] = [], keys = 0): Promise<string[]> {
  const losses = await receipts.audit(
    async (command) => (command === 'HKEYS' ? fields : keys),
    async () => undefined,
  );
  return losses.map(({ cause, route }) => [cause, route].join(' ').trim());
}

test('an acknowledged write that is gone is reported once, however long ago it was', async () => {
  const receipts = new Receipts([]);
  await receipts.book(acknowledge);
  await receipts.book(acknowledge);
  assert.deepEqual(await lossesOf(receipts, ['1', '2']), []);
  assert.deepEqual(await lossesOf(receipts, ['2']), ['lost write']);
  assert.deepEqual(await lossesOf(receipts, ['2']), []);
});

test('a write or a message that was not acknowledged may be missing', async () => {
  const receipts = new Receipts(['direct']);
  await assert.rejects(receipts.book(disconnect));
  await assert.rejects(receipts.publish(disconnect));
  assert.deepEqual(await lossesOf(receipts), []);
});

test('each expected key that is gone is reported', async () => {
  const receipts = new Receipts([]);
  receipts.expect(['a', 'b', 'c']);
  assert.deepEqual(await lossesOf(receipts, [], 1), ['lost key', 'lost key']);
});

test('a message is missed by each subscriber that did not hear it', async () => {
  const receipts = new Receipts(['direct', 'Sentinel']);
  await receipts.publish(acknowledge);
  receipts.hear('direct', '1');
  assert.deepEqual(await lossesOf(receipts), ['missed message Sentinel']);
});
