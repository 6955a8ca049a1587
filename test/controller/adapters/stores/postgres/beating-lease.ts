import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { SeenLease } from '../../../../../controller/adapters/leadership/lease-port.ts';
import { RowLease } from '../../../../../controller/adapters/stores/postgres/row-lease.ts';
import { group } from '../../../conformance/store.suite.ts';
import { DatabaseStage, type Servers } from './database-stage.ts';

export const limitMs = 20_000;
export const leaseKey = { group: 'one', kind: 'lease' };
export const ownKey = { group: 'one', kind: 'controller/first' };

export const heldBy = (holderIdentity: string): SeenLease['record'] => ({
  holderIdentity,
  ...{ leaseDurationSeconds: 5, renewTime: new Date().toISOString(), acquireTime: '', leaseTransitions: 0 },
});

/** `first` leads the group `one`, and renews its lease by beats where the database allows that. */
export async function beatingLease(t: TestContext, servers: Servers, prepare = '') {
  const stage = await DatabaseStage.raise(servers);
  t.after(() => stage.dispose());
  await stage.apply('one', group('one').spec);
  await stage.sql(prepare);
  const mirror = stage.mirror();
  // A slow machine would otherwise turn beats into writes.
  const failing = t.mock.getter(mirror, 'isDegraded', () => false);
  await mirror.allowBeats(ownKey);
  const lease = new RowLease(mirror, 'one');
  const renew = async (): Promise<void> =>
    assert.notEqual(await lease.write(heldBy('first'), await lease.read(limitMs), limitMs), 'conflict');
  /** Whether a renewal leaves the row as it is. */
  const beats = async (): Promise<boolean> => {
    const before = mirror.get(leaseKey)?.revision;
    await renew();
    return mirror.get(leaseKey)?.revision === before;
  };
  await renew();
  await renew();
  return {
    stage,
    mirror,
    lease,
    renew,
    beats,
    troubled: failing,
    follower: new RowLease(stage.mirror(), 'one'),
  };
}
