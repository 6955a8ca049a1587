import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  RoundTrip,
  supportedRoundTripMs,
} from '../../../../controller/adapters/redis/transport/round-trip.ts';

function after(...replies: readonly number[]): RoundTrip {
  const roundTrip = new RoundTrip();
  for (const ms of replies) roundTrip.noteReply(ms);
  return roundTrip;
}

test('a server that has never answered gets no allowance', () => {
  assert.equal(after().allowanceMs(3), 0);
});

test('slow commands do not raise the estimate', () => {
  assert.equal(after(1, 450, 450, 450, 450).allowanceMs(3), 3);
});

test('the estimate follows a link that stays slow, and falls with the first fast reply', () => {
  assert.equal(after(1, 150, 160, 300, 155, 170).allowanceMs(3), 450);
  assert.equal(after(150, 160, 300, 155, 1).allowanceMs(3), 3);
});

test('no limit grows beyond that of the supported round trip', () => {
  assert.equal(after(5_000).allowanceMs(3), 3 * supportedRoundTripMs);
});

test('a slow handshake counts at once, until a reply is faster', () => {
  const roundTrip = after(1, 1);
  roundTrip.noteHandshake(200);
  assert.equal(roundTrip.allowanceMs(1), 200);
  roundTrip.noteReply(2);
  assert.equal(roundTrip.allowanceMs(1), 2);
});

test('the fast handshake of a proxy does not lower the estimate', () => {
  const roundTrip = after(200);
  roundTrip.noteHandshake(1);
  assert.equal(roundTrip.allowanceMs(1), 200);
});

test('a running deadline grows with what is measured', async () => {
  const roundTrip = new RoundTrip();
  const result = roundTrip
    .deadline(0, 1_000)
    .race(new Promise((resolve) => setTimeout(resolve, 20, 'done')), 'late');
  roundTrip.noteHandshake(100);
  assert.equal(await result, 'done');
});
