import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressesOf, adviceIfStuck } from '../../../controller/operations/controller-connections.ts';
import { clusterAdvice, fileAdvice } from '../../../controller/render/controller-advice.ts';

const frozen = { group: 'cache', address: '10.0.0.1:1', idleSeconds: 35, rank: 'older' } as const;
const live = { ...frozen, address: '10.0.0.2:1', idleSeconds: 3 };

test('the connection of a frozen controller does not count as a controller', () => {
  assert.deepEqual(addressesOf([[frozen, live]], { nodes: [] }), ['10.0.0.2:1']);
});

test('a controller is not stuck because its predecessor has left a connection behind', () => {
  assert.equal(adviceIfStuck(fileAdvice('/etc/fg.yaml'), [frozen, live]), undefined);
});

test('in a cluster the Lease decides whether a controller runs', () => {
  assert.equal(adviceIfStuck(clusterAdvice(), [frozen]), undefined);
});
