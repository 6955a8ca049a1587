import assert from 'node:assert/strict';
import type { LookupAddress } from 'node:dns';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { HostNames } from '../../../../../controller/adapters/redis/transport/host-names.ts';

const [before, after] = [[{ address: '192.0.2.1', family: 4 }], [{ address: '192.0.2.2', family: 4 }]];

function nameServer() {
  const questions: PromiseWithResolvers<LookupAddress[]>[] = [];
  const names = new HostNames(() => {
    const question = Promise.withResolvers<LookupAddress[]>();
    questions.push(question);
    return question.promise;
  });
  names.assume('node', '192.0.2.1');
  return { names, questions };
}

test('while DNS is silent the last address is used, with one question open, and a late answer replaces it', async () => {
  const { names, questions } = nameServer();
  assert.deepEqual([await names.addressesOf('node'), await names.addressesOf('node')], [before, before]);
  assert.equal(questions.length, 1);
  questions[0]?.resolve(after);
  await turn();
  assert.deepEqual(await names.addressesOf('node'), after);
});

test('a name that no longer exists has no address, but one whose lookup has failed keeps it', async () => {
  const { names, questions } = nameServer();
  const failed = names.addressesOf('node');
  questions[0]?.reject({ code: 'EAI_AGAIN' });
  assert.deepEqual(await failed, before);
  const gone = names.addressesOf('node');
  questions[1]?.reject({ code: 'ENOTFOUND' });
  await assert.rejects(gone, { code: 'ENOTFOUND' });
});

test('a silence is reported once it outlasts a lost packet, and until the next answer', async (t) => {
  const { names, questions } = nameServer();
  await names.addressesOf('node');
  assert.equal(names.isDnsUnreachable('node'), false);
  const later = performance.now() + 6_000;
  t.mock.method(performance, 'now', () => later);
  assert.equal(names.isDnsUnreachable('node'), true);
  questions[0]?.resolve(before);
  await turn();
  assert.equal(names.isDnsUnreachable('node'), false);
});
