import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationAddresses } from '../../../crd/status/internal-status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { GroupFacts } from '../../../reconcilers/facts/group-facts.ts';
import type { PrimaryView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import {
  addressText,
  replicationAddresses,
} from '../../../reconcilers/facts/replication/replication-addresses.ts';
import { makeReplicas } from '../../../reconcilers/plan/followers.ts';
import { pinLinks } from '../../../reconcilers/plan/pinned-links.ts';
import { groupOf, primaryView, replicaOf } from '../group-of.ts';

const at = (host: string) => ({ host, port: 6379 });
const guard = { isOn: true, admitted: ['ct100', 'ct101'] };
const entry = (...hosts: string[]): ReplicationAddresses => ({
  replica: 'ct101',
  primary: 'ct100',
  inSpec: at('ct100'),
  addresses: hosts.map(at),
});

const groupWith = (
  primary: Partial<PrimaryView>,
  replica: Partial<ReplicaView>,
  ...known: ReplicationAddresses[]
) =>
  groupOf({
    nodes: {
      ct100: { redis: primaryView({ guard, ...primary }) },
      ct101: { redis: replicaOf('ct100', { guard, ...replica }) },
    },
    status: { internal: { replicationAddresses: known } },
  });

const firstAddresses = (group: GroupFacts): string[] =>
  replicationAddresses(group).map(
    ({ replica, addresses }) => `${replica} at ${addresses.map(addressText)[0]}`,
  );

test('nothing is guessed for servers behind tunnels, however long their link is down', () => {
  const group = groupWith({ ownAddress: at('192.0.2.1') }, { ownAddress: at('192.0.2.2'), link: 'down' });
  assert.deepEqual(firstAddresses(group), []);
});

test("containers that are published on the controller's loopback get each other's own address, if guarded", () => {
  const published = (host: string) => ({ ip: '127.0.0.1', ownAddress: at(host) });
  const replica = { ...published('192.0.2.2'), link: 'down' } as const;
  const guesses = ['ct100 at 192.0.2.2:6379', 'ct101 at 192.0.2.1:6379'];
  assert.deepEqual(firstAddresses(groupWith(published('192.0.2.1'), replica)), guesses);
  const unguarded = groupWith(published('192.0.2.1'), { ...replica, guard: { isOn: false } });
  assert.deepEqual(firstAddresses(unguarded), guesses.slice(0, 1));
});

test('the way back is guessed from the address under which the primary lists its replica', () => {
  const replicas = [{ ...at('192.0.2.2'), state: 'online', offset: 0, lagSeconds: 0 } as const];
  const group = groupWith({ replicas }, { of: at('inner') }, entry('inner', 'ct100'));
  assert.equal(nodeOf(group, 'ct101').follows, 'ct100');
  assert.deepEqual(firstAddresses(group), ['ct100 at 192.0.2.2:6379', 'ct101 at inner:6379']);
});

test('an address that has gone to another container is forgotten', () => {
  const replica = { ownAddress: at('192.0.2.1'), of: at('192.0.2.1'), link: 'down' } as const;
  const group = groupWith({ ownAddress: at('192.0.2.2') }, replica, entry('192.0.2.1', 'ct100'));
  assert.deepEqual(firstAddresses(group), ['ct101 at 192.0.2.2:6379']);
});

test('a full resync by an unknown address may finish, but only while the primary serves one', () => {
  const plan = (state: 'syncing' | 'online') => {
    const replicas = [{ ...at('192.0.2.2'), state, offset: 0, lagSeconds: 0 }];
    const group = groupWith({ replicas }, { of: at('inner'), link: 'syncing' });
    return makeReplicas(group, nodeOf(group, 'ct100')).actions.map(({ kind }) => kind);
  };
  assert.deepEqual([plan('syncing'), plan('online')], [[], ['repoint']]);
});

const triedHosts = (group: GroupFacts): string[] =>
  pinLinks(group, nodeOf(group, 'ct100')).map(({ host }) => host);

test("a replica tries the spec's address again once that is edited", () => {
  const tried = (inSpec: string) =>
    triedHosts(groupWith({}, { of: at('inner') }, { ...entry('inner', inSpec), inSpec: at(inSpec) }));
  assert.deepEqual([tried('ct100'), tried('former')], [[], ['ct100']]);
});

test("an unknown address is not recorded until the replica is admitted, and can try the spec's", () => {
  const outcome = (...admitted: string[]) => {
    const group = groupWith({ guard: { isOn: true, admitted } }, { of: at('inner') });
    return [triedHosts(group), firstAddresses(group)];
  };
  assert.deepEqual(outcome(), [[], []]);
  assert.deepEqual(outcome('ct101'), [['ct100'], ['ct101 at inner:6379']]);
});

test('an unknown address is not recorded while the primary would refuse a new connection', () => {
  const groups = [
    groupWith({ diskFailing: true }, { of: at('inner') }),
    groupWith({}, { of: at('inner'), replicationLogin: 'wrong' }),
  ];
  for (const group of groups) assert.deepEqual([triedHosts(group), firstAddresses(group)], [[], []]);
});
