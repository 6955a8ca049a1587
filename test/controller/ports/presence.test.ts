import assert from 'node:assert/strict';
import { test } from 'node:test';
import { liveAddresses } from '../../../controller/ports/presence.ts';

test('the connection of a frozen controller does not count as a controller', () => {
  const connections = [
    { group: 'cache', address: '10.0.0.1:1', idleSeconds: 35, rank: 'older' },
    { group: 'cache', address: '10.0.0.2:1', idleSeconds: 3, rank: 'older' },
    { group: 'other', address: '10.0.0.3:1', idleSeconds: 0, rank: 'older' },
  ] as const;
  assert.deepEqual(liveAddresses('cache', connections), ['10.0.0.2:1']);
});
