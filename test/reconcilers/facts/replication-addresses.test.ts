import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationAddresses } from '../../../crd/status/internal-status.ts';
import { type Outcome, refused, unknown } from '../../../reconcilers/action.ts';
import {
  awakeFence,
  dormantFence,
  fenceOff,
  fenceSetting,
  fenceValues,
} from '../../../reconcilers/facts/closed-to-writes.ts';
import { nodeOf, withMemory } from '../../../reconcilers/facts/derive.ts';
import type { GroupFacts } from '../../../reconcilers/facts/group-facts.ts';
import { withNodeMemory } from '../../../reconcilers/facts/memory.ts';
import type { PrimaryView, RedisView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { diskTrialMs } from '../../../reconcilers/facts/replication/could-reconnect.ts';
import { replicationAddresses } from '../../../reconcilers/facts/replication/replication-addresses.ts';
import { noteOutcome } from '../../../reconcilers/note-outcome.ts';
import { makeReplicas } from '../../../reconcilers/plan/followers.ts';
import { notReturned, pinLinks } from '../../../reconcilers/plan/pinned-links.ts';
import { canBeReplaced } from '../../../reconcilers/plan/settings/write-fence.ts';
import { groupOf, primaryView, replicaOf } from '../group-of.ts';

const at = (host: string) => ({ host, port: 6379 });
const guard = { isOn: true, admitted: ['ct100', 'ct101'] };
const entry = (...hosts: string[]): ReplicationAddresses => ({
  replica: 'ct101',
  primary: 'ct100',
  inSpec: at('ct100'),
  addresses: hosts.map(at),
});
const failed = (...hosts: string[]): ReplicationAddresses => ({ ...entry(...hosts), hasSpecFailed: true });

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
    failover: { fencing: 'BestEffort' },
    status: { internal: { replicationAddresses: known } },
  });

const recorded = (group: GroupFacts): string[] =>
  replicationAddresses(group).map(
    ({ replica, addresses }) => `${replica} at ${addresses.map(({ host }) => host).join(' ')}`,
  );

test('nothing is guessed for servers behind tunnels, however long their link is down', () => {
  const group = groupWith({ ownAddress: at('192.0.2.1') }, { ownAddress: at('192.0.2.2'), link: 'down' });
  assert.deepEqual(recorded(group), []);
});

const published = (host: string) => ({ ip: '127.0.0.1', ownAddress: at(host) });

test("containers that are published on the controller's loopback get each other's own address, if guarded", () => {
  const replica = { ...published('192.0.2.2'), link: 'down' } as const;
  const guesses = ['ct100 at ct101 192.0.2.2', 'ct101 at ct100 192.0.2.1'];
  assert.deepEqual(recorded(groupWith(published('192.0.2.1'), replica)), guesses);
  const unguarded = groupWith(published('192.0.2.1'), { ...replica, guard: { isOn: false } });
  assert.deepEqual(recorded(unguarded), guesses.slice(0, 1));
});

test('the way back is guessed from the address under which the primary lists its replica', () => {
  const replicas = [{ ...at('192.0.2.2'), state: 'online', offset: 0, lagSeconds: 0 } as const];
  const group = groupWith({ replicas }, { of: at('inner') }, failed('inner', 'ct100'));
  assert.equal(nodeOf(group, 'ct101').follows, 'ct100');
  assert.deepEqual(recorded(group), ['ct100 at 192.0.2.2 ct101', 'ct101 at inner ct100']);
});

test('an address that has gone to another container is forgotten', () => {
  const replica = { ownAddress: at('192.0.2.1'), of: at('192.0.2.1'), link: 'down' } as const;
  const group = groupWith({ ownAddress: at('192.0.2.2') }, replica, entry('192.0.2.1', 'ct100'));
  assert.deepEqual(recorded(group), ['ct101 at 192.0.2.2 ct100']);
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
    triedHosts(groupWith({}, { of: at('inner') }, { ...failed('inner', inSpec), inSpec: at(inSpec) }));
  assert.deepEqual([tried('ct100'), tried('former')], [[], ['ct100']]);
});

test("a replica at an unknown address follows its primary, also while it cannot try the spec's", () => {
  const groups = [
    groupWith({ guard: { isOn: true, admitted: [] } }, { of: at('inner') }),
    groupWith({ diskFailing: true }, { of: at('inner') }),
    groupWith({}, { of: at('inner'), replicationLogin: 'wrong' }),
  ];
  for (const group of groups) {
    assert.equal(nodeOf(group, 'ct101').inSyncWith, 'ct100');
    assert.deepEqual([triedHosts(group), recorded(group)], [[], ['ct101 at ct100 inner']]);
  }
});

test("a try of the spec's address counts only once the replica has had to return", () => {
  const group = groupWith({}, { of: at('inner') }, entry('ct100', 'inner'));
  const [action = assert.fail()] = pinLinks(group, nodeOf(group, 'ct100'));
  const after = (outcome: Outcome) => {
    const noted = withMemory(group, noteOutcome(group.memory, action, outcome, { endedAt: 0, epoch: 1 }));
    return [triedHosts(noted), replicationAddresses(noted)];
  };
  assert.deepEqual(after(refused('NotConnected', '')), [['ct100'], [entry('ct100', 'inner')]]);
  assert.deepEqual(after(unknown('')), [['ct100'], [entry('ct100', 'inner')]]);
  const returned: Outcome = { kind: 'done', detail: { returnedTo: 'inner:6379' } };
  assert.deepEqual(after(returned), [[], [failed('inner', 'ct100')]]);
});

test("a replica that hung at the spec's name returns as soon as it answers, and does not try again", () => {
  const linked = groupWith({}, { of: at('inner') }, entry('ct100', 'inner'));
  const [action = assert.fail()] = pinLinks(linked, nodeOf(linked, 'ct100'));
  const outcome: Outcome = { kind: 'unknown', reason: notReturned, message: '' };
  const after = (group: GroupFacts) =>
    withMemory(group, noteOutcome(group.memory, action, outcome, { endedAt: 0, epoch: 1 }));
  const stranded = after(groupWith({}, { link: 'down' }, entry('ct100', 'inner')));
  assert.deepEqual(triedHosts(stranded), ['inner']);
  assert.deepEqual(replicationAddresses(stranded), [failed('inner', 'ct100')]);
  assert.deepEqual(triedHosts(after(linked)), []);
});

test('a primary whose saves fail lets its replica move once it has gone on accepting writes', () => {
  const tried = (primary: Partial<PrimaryView>) => {
    const group = groupWith({ diskFailing: true, ...primary }, { of: at('inner') });
    const diskFailingSince = group.now - diskTrialMs;
    return triedHosts(withMemory(group, withNodeMemory(group.memory, 'ct100', { diskFailingSince })));
  };
  assert.deepEqual([tried({}), tried({ writeBlock: 'disk' })], [['ct100'], []]);
});

test('a replica whose tunnel has the address that the spec gives to itself follows the primary', () => {
  assert.equal(nodeOf(groupWith({}, { of: at('ct101') }), 'ct101').inSyncWith, 'ct100');
});

test('a link that is down at an unknown address leads to the primary only if that is gone and had this ID', () => {
  const { replicationId } = primaryView();
  const follows = (redis: RedisView, replica: Partial<ReplicaView>) => {
    const standby = { redis: replicaOf('inner', { link: 'down', ...replica }) };
    const status = { currentPrimary: 'ct100', primaryReplicationId: replicationId };
    return nodeOf(groupOf({ nodes: { ct100: { redis }, ct101: standby }, status }), 'ct101').follows;
  };
  const [gone, lost] = [{ state: 'refused' } as const, { linkDownSeconds: 0 }];
  assert.equal(follows(gone, lost), 'ct100');
  assert.equal(follows(primaryView(), lost), undefined);
  assert.equal(follows(gone, { ...lost, replicationId: 'another' }), undefined);
  assert.equal(follows(gone, {}), undefined, 'it has never connected');
});

const wayBack = { replica: 'ct100', primary: 'ct101', inSpec: at('ct101') };

test("what 0.7.0 recorded keeps its order, and the spec's address gets one more try", () => {
  const back = { ...wayBack, addresses: [at('192.0.2.2'), at('ct101')] };
  const group = groupWith({}, { of: at('inner') }, back, entry('inner', 'ct100'));
  assert.deepEqual(replicationAddresses(group), [back, entry('inner', 'ct100')]);
  assert.deepEqual(triedHosts(group), ['ct100']);
  const down = groupWith({}, { of: at('inner'), link: 'down' }, entry('inner', 'ct100'));
  assert.equal(nodeOf(down, 'ct101').follows, 'ct100');
});

test('nothing is guessed beside a tunnel that works, and the guess of 0.7.0 is dropped', () => {
  const back = { ...wayBack, addresses: [at('192.0.2.2'), at('ct101')] };
  for (const known of [[], [back, entry('ct100')]])
    assert.deepEqual(recorded(groupWith(published('192.0.2.1'), published('192.0.2.2'), ...known)), []);
});

test('a working link moves only after the write fence has been lifted for it', () => {
  const step = (config: Record<string, string>, replica: Partial<ReplicaView> = { of: at('inner') }) => {
    const replicas = [{ ...at('ct101'), state: 'online', offset: 0, lagSeconds: 0 } as const];
    const group = groupWith({ config, replicas }, replica);
    const isFenceWanted = canBeReplaced(group, nodeOf(group, 'ct100'));
    return [isFenceWanted ? 'fence' : 'no fence', ...triedHosts(group)];
  };
  const fenced = { [fenceSetting]: fenceValues.fenced, ...awakeFence };
  assert.deepEqual(step(fenced), ['no fence']);
  assert.deepEqual(step({ ...fenced, ...fenceOff }), ['no fence', 'ct100']);
  assert.deepEqual(step({ ...fenced, ...fenceOff }, {}), ['fence']);
  assert.deepEqual(step({ ...fenced, ...dormantFence }), ['fence', 'ct100']);
});

test('the write fence stays if the controller may not run the commands of a move', () => {
  const replicas = [{ ...at('ct101'), state: 'online', offset: 0, lagSeconds: 0 } as const];
  const primary = { config: { [fenceSetting]: fenceValues.fenced, ...awakeFence }, replicas };
  const groups = [
    groupWith({ ...primary, deniedCommands: ['client|pause'] }, { of: at('inner') }),
    groupWith(primary, { of: at('inner'), renamedCommands: ['replicaof'] }),
  ];
  for (const group of groups) assert.ok(canBeReplaced(group, nodeOf(group, 'ct100')));
});
