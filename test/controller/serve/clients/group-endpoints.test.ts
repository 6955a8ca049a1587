import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  areSameEndpoints,
  endpointsOf,
  promotedEndpoints,
} from '../../../../controller/serve/clients/group-endpoints.ts';
import type { NodeStatus, Status } from '../../../../crd/status.ts';
import { simSpec } from '../../../support/world/sim-group.ts';
import { openFailover } from './open-failover.ts';

const spec = simSpec(['a', 'b', 'c']);

const replica = (name: string, change: Partial<NodeStatus> = {}): NodeStatus => ({
  name,
  role: 'replica',
  reachable: true,
  linkStatus: 'up',
  inSync: true,
  ...change,
});
const primary: NodeStatus = { name: 'a', role: 'primary', reachable: true };
const settled: Status = { epoch: 4, currentPrimary: 'a', nodes: [primary, replica('b'), replica('c')] };

const moving: Status = { ...settled, epoch: 5, transition: openFailover };

test('only replicas that are up and in sync are found', () => {
  const { replicas } = endpointsOf(spec, settled, undefined);
  assert.deepEqual(replicas, ['b', 'c']);
  for (const change of [
    { reachable: false },
    { linkStatus: 'down' },
    { linkStatus: 'syncing' },
    { inSync: false },
    { role: 'primary' },
  ] as const) {
    const status: Status = { ...settled, nodes: [primary, replica('b', change), replica('c')] };
    assert.deepEqual(endpointsOf(spec, status, undefined).replicas, ['c'], JSON.stringify(change));
  }
});

test('a promotion that was done stands until the record follows, and falls with its transition', () => {
  const before = endpointsOf(spec, moving, endpointsOf(spec, settled, undefined));
  assert.equal(before.primary, 'a');
  const promoted = promotedEndpoints(before, 'b', 5);
  assert.deepEqual([promoted.primary, promoted.replicas], ['b', ['c']]);
  const next = endpointsOf(spec, moving, promoted);
  assert.deepEqual([next.primary, next.replicas], ['b', ['c']]);
  const { transition: _ended, ...putBack } = moving;
  assert.equal(endpointsOf(spec, putBack, next).primary, 'a');
});

test('a later change to a node that led before is not taken for done', () => {
  const led = { ...endpointsOf(spec, settled, undefined), primary: 'b', epoch: 4 };
  assert.equal(endpointsOf(spec, moving, led).primary, 'a');
  assert.equal(endpointsOf(spec, {}, undefined).primary, undefined);
});

test('endpoints are the same whatever their epoch', () => {
  const endpoints = endpointsOf(spec, settled, undefined);
  assert.equal(areSameEndpoints(endpoints, endpointsOf(spec, { ...settled, epoch: 9 }, undefined)), true);
  assert.equal(areSameEndpoints(endpoints, promotedEndpoints(endpoints, 'b', 5)), false);
  assert.equal(areSameEndpoints(endpoints, { ...endpoints, replicas: ['c', 'b'] }), false);
  assert.equal(areSameEndpoints(endpoints, { ...endpoints, spec: simSpec(['a', 'b', 'c']) }), false);
});
