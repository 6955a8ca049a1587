import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Membership } from '../../../../../controller/adapters/redis/membership/membership.ts';

const at = (host: string) => ({ host, port: 6379 });
const nodesAt = (...hosts: string[]) =>
  hosts.map((host, index) => ({ name: 'abc'[index] ?? '', redis: at(host) }));
const [own, other] = [{ groupId: '1'.repeat(16) }, { groupId: '2'.repeat(16) }];
const marked = { masterauth: `${new Membership(nodesAt('one', 'two'), own).markOf('a')}secret` };

test('a server with the ID of another group is foreign, even under the same names', () => {
  assert.equal(new Membership(nodesAt('one', 'two'), own).standingOf(at('one'), marked), 'member');
  assert.equal(new Membership(nodesAt('one', 'two'), other).standingOf(at('one'), marked), 'foreign');
});

test('a server stays in its group when its address is edited, or when it starts without a mark', () => {
  const edited = new Membership(nodesAt('new', 'two'), own);
  assert.equal(edited.standingOf(at('new'), marked), 'unproved');
  assert.equal(edited.standingOf(at('two'), { masterauth: 'secret' }), 'unproved');
});

test('a group without a record recognises its servers, but takes no clone for one of them', () => {
  const lost = new Membership(nodesAt('one', 'two'), {});
  assert.equal(lost.standingOf(at('one'), marked), 'member');
  assert.equal(`${lost.markOf('a', marked.masterauth)}secret`, marked.masterauth);
  assert.equal(new Membership(nodesAt('clone', 'two'), {}).standingOf(at('clone'), marked), 'foreign');
});

test('a pod without a mark is known by the name that it announces', () => {
  const host = 'redis-0.redis-pods.shop.svc';
  const standing = (announced: string) =>
    new Membership(nodesAt(host, 'two'), own).standingOf(at(host), { masterauth: '', announced });
  assert.deepEqual(
    [`${host}.cluster.local`, host.replace('shop', 'blog'), host.replace('-0', '-1'), '192.0.2.7'].map(
      standing,
    ),
    ['member', 'foreign', 'foreign', 'unproved'],
  );
});

test('an IP address stands for the other node that has had it last', () => {
  const had = (name: string, host: string, ...ips: string[]) => ({
    name,
    role: 'replica' as const,
    reachable: true,
    addresses: { host, ips },
  });
  const nodes = [had('a', 'one', '192.0.2.1', '192.0.2.2'), had('b', 'two', '192.0.2.2')];
  const membership = new Membership(nodesAt('one', 'two', 'three'), { nodes });
  assert.deepEqual(membership.endpointOfIp('c', at('192.0.2.2')), at('two'));
  assert.deepEqual(membership.endpointOfIp('b', at('192.0.2.2')), at('one'));
  assert.equal(membership.endpointOfIp('b', at('192.0.2.9')), undefined);
  assert.equal(membership.endpointOfIp('b', { host: '192.0.2.1', port: 7000 }), undefined);
});
