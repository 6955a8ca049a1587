import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { receptionNow } from '../../../reconcilers/fencing/reception.ts';
import { groupOf, now, primaryView, replicaOf, silentFor } from '../group-of.ts';

const earlier = now - 5_000;
const at = { replicationId: 'old', offset: 100 };
const promotedAt = (offset: number) =>
  primaryView({
    replicationId: 'new',
    offset: 900,
    previousReplicationId: 'old',
    previousEndOffset: offset + 1,
  });

/** Where ct101 stood in the stream of ct100, what it answers now, and until when it may have received that stream. */
const cases = [
  ['it stands where it stood', at, replicaOf('ct100', at), earlier],
  ['its offset has grown', at, replicaOf('ct100', { ...at, offset: 114 }), now],
  ['it has resynced', at, replicaOf('ct100', { ...at, replicationId: 'other' }), now],
  ['it was promoted where it stood', at, promotedAt(100), earlier],
  ['it received more just before its promotion', at, promotedAt(114), now],
  ['it was no replica, and is none', undefined, primaryView({}), earlier],
  ['it has become a replica', undefined, replicaOf('ct100', at), now],
  ['it was out of sight', 'unknown', promotedAt(100), now],
  ['it is out of sight', at, { state: 'silent' }, now],
] as const;

for (const [what, position, redis, until] of cases)
  test(`a node may have received the stream until ${until === now ? 'now' : 'an earlier probe'} when ${what}`, () => {
    const reception = { ct101: { until: earlier, ...(position === undefined ? {} : { position }) } };
    const ct100 = { ...silentFor(5), memory: { reception } };
    const group = groupOf({ nodes: { ct100, ct101: { redis } } });
    assert.equal(receptionNow(nodeOf(group, 'ct100'), [nodeOf(group, 'ct101')], now).ct101?.until, until);
  });
