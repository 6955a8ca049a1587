import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Election } from '../../../../controller/adapters/leadership/election.ts';
import type { LeasePort, SeenLease } from '../../../../controller/adapters/leadership/lease-port.ts';

const times = { leaseMs: 15_000, renewDeadlineMs: 10_000, retryMs: 1, attemptMs: 4_000 };

for (const [what, holderIdentity, expected] of [
  ['releases the lease if that renewal took effect', 'own', ''],
  ['leaves the lease to a new holder', 'other', 'other'],
] as const)
  test(`a leader that exits after a renewal timed out ${what}`, async () => {
    const exit = new AbortController();
    let stored: SeenLease | undefined;
    const lease: LeasePort<Error> = {
      read: async () => stored,
      write: async (record, before) => {
        if (before?.version !== stored?.version) return 'conflict';
        stored = { record, version: String(Number(before?.version ?? 0) + 1) };
        if (stored.version !== '2') return stored;
        stored = { ...stored, record: { ...record, holderIdentity } };
        exit.abort();
        throw new Error('timed out');
      },
      watch: () => async () => undefined,
      isFault: (cause) => cause instanceof Error,
    };
    const election = new Election(lease, { identity: 'own', times, emit: () => undefined });
    await election.run(exit.signal, async ({ signal }) => void (await once(signal, 'abort')));
    assert.equal(stored?.record.holderIdentity, expected);
  });
