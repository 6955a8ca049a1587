import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adviceIfStuck } from '../../../../controller/commands/access/frozen-controller.ts';
import { addressesOf } from '../../../../controller/commands/operations/probe.ts';
import {
  clusterAdvice,
  databaseAdvice,
  fileAdvice,
} from '../../../../controller/serve/render/controller-advice.ts';

const frozen = { group: 'cache', address: '10.0.0.1:1', idleSeconds: 35, rank: 'older' } as const;
const live = { ...frozen, address: '10.0.0.2:1', idleSeconds: 3 };

test('the connection of a frozen controller does not count as a controller', () => {
  assert.deepEqual(addressesOf([[frozen, live]], { nodes: [] }), ['10.0.0.2:1']);
});

test('a controller is not stuck because its predecessor has left a connection behind', () => {
  assert.equal(
    adviceIfStuck(fileAdvice('/etc/fg.yaml'), { isRunning: true, connections: [frozen, live] }),
    undefined,
  );
});

test('in every store, a controller that has stopped contacting Redis is stuck, with or without its lease', () => {
  for (const advice of [fileAdvice('/etc/fg.yaml'), databaseAdvice('cache'), clusterAdvice()]) {
    assert.equal(adviceIfStuck(advice, { isRunning: true, connections: [frozen] })?.start, advice.restart);
    const expired = adviceIfStuck(advice, { isRunning: false, connections: [frozen] });
    assert.deepEqual(expired?.start.remedies, advice.start.remedies);
    assert.equal(adviceIfStuck(advice, { isRunning: true, connections: [] }), undefined);
  }
});
