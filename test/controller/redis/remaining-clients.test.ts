import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RemainingClients } from '../../../controller/adapters/redis/clients/remaining-clients.ts';
import { mayStay } from '../../../controller/adapters/redis/clients/subscribers.ts';
import type { ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { replicaOf } from '../../reconcilers/group-of.ts';

const subscriber = (id: number, laddr = '10.0.0.1:6379'): string =>
  `id=${id} laddr=${laddr} name= flags=P sub=1 psub=0 cmd=subscribe user=default`;
const answers = (...lines: string[]) => [{ value: lines.join('\n') }, { value: 'cmdstat_publish:calls=3' }];
const linked = replicaOf('ct100', { previousReplicationId: 'before' }) as ReplicaView;

test('a subscriber that a proxy has closed counts as disconnected, and one that ends later does not', () => {
  const remaining = new RemainingClients([1, 2, 3], 0, 0);
  assert.equal(remaining.isDue(linked, 100), false);
  assert.deepEqual(remaining.subscribers(100), { disconnected: 0, isSettled: false });
  assert.deepEqual(remaining.take(answers(subscriber(1), subscriber(2)), linked, 300), []);
  remaining.take(answers(subscriber(1)), linked, 1_300);
  assert.deepEqual(remaining.subscribers(1_300), { disconnected: 1, isSettled: true });
});

test('subscribers outlast a short loss of the link, but not a long one', () => {
  const remaining = new RemainingClients([1], 0, 0);
  const down: ReplicaView = { ...linked, link: 'down' };
  assert.deepEqual(remaining.take(answers(subscriber(1)), down, 4_000), []);
  assert.equal(remaining.subscribers(4_000)?.isSettled, false);
  assert.deepEqual(remaining.take(answers(subscriber(1)), down, 5_000), [1]);
  assert.deepEqual(remaining.subscribers(5_000), { disconnected: 1, isSettled: true });
  assert.equal(remaining.isDue(down, 10_000), false);
});

test('thousands of subscribers are listed rarely, but a full resync is noticed at once', () => {
  const ids = Array.from({ length: 9_000 }, (_, id) => id);
  const remaining = new RemainingClients(ids, 0, 0);
  remaining.take(answers(...ids.map((id) => subscriber(id))), linked, 300);
  assert.equal(remaining.isDue(linked, 60_000), false);
  assert.equal(remaining.isDue({ ...linked, link: 'syncing' }, 60_000), true);
});

test('a virtual IPv6 address is recognised in any spelling', () => {
  const listed = { value: [subscriber(1, '[fd00::30]:6379'), subscriber(2, '[fd00::3]:6379')].join('\n') };
  assert.deepEqual(mayStay(listed, [], { exceptAt: ['FD00:0::30'] }), [subscriber(2, '[fd00::3]:6379')]);
});
