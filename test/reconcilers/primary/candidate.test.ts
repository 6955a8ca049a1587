import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Fence, LastSeen } from '../../../crd/status.ts';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { emptyMemory, type Memory, type NodeMemory } from '../../../reconcilers/facts/memory.ts';
import type {
  HostView,
  NodeObservation,
  PrimaryView,
  RedisView,
  ReplicaView,
} from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { whyNotTakeOver } from '../../../reconcilers/primary/candidate.ts';
import { chooseSuccessor } from '../../../reconcilers/primary/choose-successor.ts';
import type { Finding } from '../../../reconcilers/reasons.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { serverView } from '../../support/world/server-view.ts';
import { simSpec, units } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { crashed, groupOf, now, openSwitchover, replicaOf, unreachableFor } from '../group-of.ts';
import { withRedis } from '../with-redis.ts';

const host: HostView = {
  state: 'answers',
  bootId: 'boot',
  epoch: 1,
  units: units.map((name) => plainUnit(name, 'stopped')),
};

const replica: ReplicaView = {
  ...serverView,
  role: 'replica',
  replicationId: 'old',
  offset: 1_000_000,
  of: { host: 'a', port: 6379 },
  link: 'down',
  linkDownSeconds: 1,
};

/** The primary as it was seen so long before `now` (ms). */
const seen = (msAgo: number): LastSeen => ({
  replicationId: 'old',
  offset: 1_000_500,
  time: isoTime(0 - msAgo),
});

/** ct `a` died; `b` (and `c`, when given) were its replicas in sync. */
function situation(
  b: Partial<ReplicaView>,
  change: Partial<Situation> = {},
  c?: Partial<ReplicaView>,
): Situation {
  const names = c === undefined ? ['a', 'b'] : ['a', 'b', 'c'];
  const dead: NodeObservation = { name: 'a', redis: { state: 'refused' }, host };
  const alive = (name: string, view: Partial<ReplicaView>): NodeObservation => ({
    name,
    redis: { ...replica, ...view },
    host,
  });
  return {
    spec: simSpec(names),
    generation: 1,
    overrides: {},
    status: {
      epoch: 3,
      currentPrimary: 'a',
      nodes: names.map((name) => ({
        name,
        role: 'unknown',
        reachable: true,
        ...(name === 'a' ? {} : { inSync: true }),
      })),
    },
    observation: { nodes: [dead, alive('b', b), ...(c === undefined ? [] : [alive('c', c)])] },
    memory: {
      ...emptyMemory,
      nodes: { a: { lastSeen: seen(1_000) } },
    },
    now: 0,
    wall: agreedWall,
    ...change,
  };
}

/** Why `name` may not take over from `from`. */
function refusal(of: Situation, name: string, from: string, planned: boolean): Finding | undefined {
  const group = derive(of);
  return whyNotTakeOver({ group, node: nodeOf(group, name), from: nodeOf(group, from), planned });
}

function successor(of: Situation, from: string, asked?: string): ReturnType<typeof chooseSuccessor> {
  const group = derive(of);
  return chooseSuccessor(group, nodeOf(group, from), asked);
}

const reason = (of: Situation): string | undefined => refusal(of, 'b', 'a', false)?.reason;

test('a replica that was in sync and is close behind may take over', () => {
  assert.equal(reason(situation({})), undefined);
});

test('a replica that lacks more than maxLagBytes of what the primary was seen with may not', () => {
  assert.equal(reason(situation({ offset: 400 })), 'CandidateTooFarBehind');
});

/** A new controller: all it knows of `a` is the position in status. */
const onRecord = (lastSeen: LastSeen, b: Partial<ReplicaView>): Situation => {
  const bare = situation(b, { memory: emptyMemory });
  const primaryReplicationId = lastSeen.replicationId;
  return { ...bare, status: { ...bare.status, primaryReplicationId, primaryLastSeen: lastSeen } };
};

test('a new controller measures the lag against the position in status', () => {
  assert.equal(reason(onRecord(seen(1_000), { offset: 400 })), 'CandidateTooFarBehind');
  assert.equal(reason(onRecord(seen(1_000), {})), undefined);
});

test('a position in status from before an unobserved restart does not rule a replica out', () => {
  assert.equal(reason(onRecord({ ...seen(3_600_000), replicationId: 'older' }, {})), undefined);
});

test('a replica that lacks writes from long before its link closed did not hear the primary to its end', () => {
  assert.equal(reason(onRecord(seen(40_000), {})), 'CandidateStalenessUnknown');
  assert.equal(reason(onRecord(seen(40_000), { offset: 1_000_500 })), undefined);
});

test('a replica that copies the data set may not', () => {
  assert.equal(reason(situation({ link: 'syncing' })), 'CandidateSyncing');
});

test('a replica that was never seen in sync may not, unless its history shows that it has copied the primary', () => {
  const unseen = { status: { epoch: 3, currentPrimary: 'a' } };
  assert.equal(reason(situation({ replicationId: 'its own' }, unseen)), 'CandidateNeverInSync');
  assert.equal(reason(situation({}, unseen)), undefined);
});

test('data of an unknown history is not said to be foreign, since it may be an older copy', () => {
  const group = derive(situation({ replicationId: 'other' }));
  const finding = whyNotTakeOver({
    group,
    node: nodeOf(group, 'b'),
    from: nodeOf(group, 'a'),
    planned: false,
  });
  assert.match(
    finding?.message ?? '',
    /^Nothing shows that b has the writes of a\. Its data may be an older copy/,
  );
});

test('a replica of something else may not, nor one of another history', () => {
  assert.equal(
    reason(situation({ of: { host: 'z', port: 1 }, replicationId: 'other' })),
    'CandidateNotReplica',
  );
  assert.equal(reason(situation({ replicationId: 'other' })), 'CandidateHistoryUnknown');
});

test('a new primary that restarted as a replica leads again with the history that it began (simulator, seed 30)', () => {
  const { status } = situation({});
  const startTime = isoTime(-20_000);
  const change = { kind: 'Failover', from: 'a', to: 'b', epoch: 3, fromEpoch: 2, step: 'Fence' } as const;
  const transition = { ...change, cause: 'PrimaryHung', startTime };
  const ledger = [
    { replicationId: 'its own', node: 'b', parent: { replicationId: 'old', offset: 1_000_000 } },
  ];
  const progress = { epoch: 3, handedOver: false, persisted: [], decidedAt: 0, unknowns: 0 };
  const memory: Memory = { ...emptyMemory, nodes: { a: { lastSeen: seen(1_000) } }, progress, ledger };
  const open = { status: { ...status, transition }, memory };
  assert.equal(reason(situation({ replicationId: 'its own', offset: 1_200_000 }, open)), undefined);
  const less = situation({ replicationId: 'another', offset: 900_000 }, open);
  assert.equal(reason(less), 'CandidateHistoryUnknown');
});

/** simSpec: 5 s until a primary counts as unreachable, no lease; 30 s on top of that. */
const tolerated = 35;

test('a replica whose age nobody can tell may not, until an operator accepts its data for this epoch', () => {
  const unobserved = { memory: emptyMemory };
  const heard = (seconds: number): Partial<ReplicaView> => ({ link: 'up', lastIoSeconds: seconds });
  assert.equal(reason(situation(heard(tolerated + 1), unobserved)), 'CandidateStalenessUnknown');
  assert.equal(reason(situation(heard(tolerated), unobserved)), undefined);
  const accepted = { ...unobserved, overrides: { acceptDataOf: { node: 'b', epoch: 3 } } };
  assert.equal(reason(situation(heard(tolerated + 1), accepted)), undefined);
  const stale = { ...unobserved, overrides: { acceptDataOf: { node: 'b', epoch: 2 } } };
  assert.equal(reason(situation(heard(tolerated + 1), stale)), 'CandidateStalenessUnknown');
});

test('a link that went down while nobody looked may have been silent for repl-timeout before', () => {
  const at = (redis: RedisView, memory: Memory, config = {}) => {
    const bare = situation({ linkDownSeconds: 1, config }, { memory });
    const nodes = bare.observation.nodes.map((node) => (node.name === 'a' ? { ...node, redis } : node));
    return reason({ ...bare, observation: { nodes } });
  };
  const observed = (of: string, ago = 2_000): Memory => ({
    ...emptyMemory,
    nodes: { b: { heard: { of, at: -ago } } },
  });
  const unreachable: RedisView = { state: 'silent' };
  assert.equal(at(unreachable, emptyMemory), 'CandidateStalenessUnknown');
  assert.equal(at(unreachable, observed('a:6379')), undefined);
  assert.equal(at(unreachable, observed('z:1')), 'CandidateStalenessUnknown');
  assert.equal(at(unreachable, emptyMemory, { 'repl-timeout': '10' }), undefined);
  // A process that is gone took the link with it: also where there is no host to report when it exited.
  const refused: RedisView = { state: 'refused' };
  assert.equal(at(refused, emptyMemory), undefined);
  assert.equal(at(refused, observed('a:6379', 60_000)), 'CandidateStalenessUnknown');
});

test('a link that went down when the process ended had heard it to its end, however long ago', () => {
  const ended = (endedSeconds: number, linkDownSeconds: number) => {
    const redisUnit = { ...plainUnit('redis-server.service', 'failed'), endedSeconds } as const;
    const bare = situation({ linkDownSeconds }, { memory: emptyMemory });
    const nodes = bare.observation.nodes.map((node) =>
      node.name === 'a' ? { ...node, host: { ...host, redisUnit } as HostView } : node,
    );
    return reason({ ...bare, observation: { nodes } });
  };
  assert.equal(ended(600, 601), undefined);
  assert.equal(ended(600, 700), 'CandidateStalenessUnknown');
  // It found out long after: it hung, or was cut off, and who knows since when.
  assert.equal(ended(600, 594), 'CandidateStalenessUnknown');
});

test('a primary that loads its data takes no writes, however long that lasts (seed 3271)', () => {
  const loads = (nodes: Memory['nodes']) => {
    const bare = situation({ linkDownSeconds: 600 }, { memory: { ...emptyMemory, nodes } });
    const observed = bare.observation.nodes.map(
      (node): NodeObservation => (node.name === 'a' ? { ...node, redis: { state: 'loading' } } : node),
    );
    return reason({ ...bare, observation: { nodes: observed } });
  };
  const b = { heard: { of: 'a:6379', at: -600_000 } };
  assert.equal(loads({ a: { loadingSince: -590_000 }, b }), undefined);
  assert.equal(loads({ b }), 'CandidateStalenessUnknown');
});

/** `a` answers as a replica of `b`. */
function demoted(
  a: Partial<ReplicaView>,
  change: Partial<Situation> = {},
  b: Partial<ReplicaView> = {},
): Situation {
  const bare = situation(b, change);
  const of = { host: 'b', port: 6379 };
  const nodes = bare.observation.nodes.map((node) =>
    node.name === 'a' ? { ...node, redis: { ...replica, of, ...a } } : node,
  );
  return { ...bare, observation: { nodes } };
}

test('a link that was found lost by a replica that may have hung until then tells nothing of how long it was silent (seed 1379)', () => {
  const unreachable = (linkDownSeconds: number, redisUnreachableAt?: number) => {
    const redisUnit = { ...plainUnit('redis-server.service', 'stopped'), endedSeconds: 50 } as const;
    const b: NodeMemory = redisUnreachableAt === undefined ? {} : { redisUnreachableAt };
    const bare = situation({ linkDownSeconds }, { memory: { ...emptyMemory, nodes: { b } } });
    const nodes = bare.observation.nodes.map((node) =>
      node.name === 'a' ? { ...node, host: { ...host, redisUnit } as HostView } : node,
    );
    return reason({ ...bare, observation: { nodes } });
  };
  assert.equal(unreachable(0), undefined);
  assert.equal(unreachable(0, -1_000), 'CandidateStalenessUnknown');
  // It was unreachable for the controller, and noticed the lost link meanwhile.
  assert.equal(unreachable(20, -1_000), undefined);
});

test('a demoted primary that came back without what it was seen to hold does not lead again unasked (seed 1931)', () => {
  const back = (offset: number, change: Partial<Situation> = {}) =>
    refusal(demoted({ offset }, change), 'a', 'a', false)?.reason;
  assert.equal(back(1_000_500), undefined);
  assert.equal(back(400), 'CandidateTooFarBehind');
  assert.equal(back(400, { overrides: { acceptDataOf: { node: 'a', epoch: 3 } } }), undefined);
  assert.equal(back(400, { memory: emptyMemory }), undefined);
});

test('a demoted primary that came back with other data is no measure of who is close behind, nor does it lead (seed 3698)', () => {
  const { linkDownSeconds: _never, ...unlinked } = { ...replica, replicationId: 'new', offset: 0, keys: 0 };
  const back = (change: Partial<ReplicaView>) => {
    const of = demoted(unlinked, {}, { replicationId: 'older', offset: 900 });
    const nodes = of.observation.nodes.map((node) =>
      node.name === 'a' ? { ...node, redis: { ...unlinked, ...change } } : node,
    );
    const again = { ...of, observation: { nodes } };
    return ['a', 'b'].map((name) => refusal(again, name, 'a', false)?.reason);
  };
  assert.deepEqual(back({}), ['CandidateHistoryUnknown', 'CandidateHistoryUnknown']);
  // Demoted by hand, it copied what the other one wrote.
  assert.deepEqual(back({ linkDownSeconds: 1 }), [undefined, undefined]);
});

test('a recorded primary that came back empty does not replace the node that it follows (seed 300326)', () => {
  // With an append-only file, the record may be from a time when that was empty, too.
  for (const file of [{}, { aofBytes: 0 }]) {
    const redis: Partial<ReplicaView> = { replicationId: 'id-2', offset: 0, keys: 0, link: 'down', ...file };
    const lastSeen = { replicationId: 'id-1', offset: 4_000, time: isoTime(now - 900_000), ...file };
    const ct100 = { redis: replicaOf('ct101', redis), memory: { lastSeen } };
    const group = groupOf({ nodes: { ct100, ct101: unreachableFor(100) } });
    const [node, from] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
    const finding = whyNotTakeOver({ group, node, from, planned: false });
    assert.deepEqual([finding?.reason, finding?.asksForData], ['CandidateHistoryUnknown', true]);
  }
});

/** Both saw the last of `a` ten minutes ago. */
const longAgo = -600_000;
const unheardFor = (a: Partial<NodeMemory> & { lastSeen: LastSeen }, change: Partial<Situation> = {}) =>
  reason(
    situation(
      { linkDownSeconds: 540 },
      {
        memory: {
          ...emptyMemory,
          nodes: { a, b: { heard: { of: 'a:6379', at: longAgo } } },
        },
        ...change,
      },
    ),
  );

test('a replica that was close behind long ago may not, where the primary may have gone on taking writes', () => {
  const refusing: LastSeen = { ...seen(600_000), refusesAlone: true };
  const alone = { b: { until: longAgo, isOver: true } };
  assert.equal(unheardFor({ lastSeen: seen(600_000), replicaContact: alone }), 'CandidateStalenessUnknown');
  assert.equal(unheardFor({ lastSeen: refusing, replicaContact: alone }), undefined);
  // Another replica, unreachable as well, may have acknowledged all the while.
  const beside = { ...alone, c: { until: 0, isOver: false } };
  assert.equal(unheardFor({ lastSeen: refusing, replicaContact: beside }), 'CandidateStalenessUnknown');
  assert.equal(unheardFor({ lastSeen: seen(30_000), replicaContact: beside }), undefined);
});

test('a primary that was off long ago has taken nothing since', () => {
  const a: NodeObservation = { name: 'a', redis: { state: 'silent' }, host: { state: 'silent' } };
  const nodes = [a, ...situation({ linkDownSeconds: 540 }).observation.nodes.slice(1)];
  const fence: Fence = { node: 'a', proof: 'PoweredOff', epoch: 3, time: isoTime(longAgo + 20_000) };
  const lastSeen = seen(600_000);
  const off = (time: number) => {
    const { status } = situation({});
    const fences = [{ ...fence, time: isoTime(time) }];
    return unheardFor({ lastSeen }, { observation: { nodes }, status: { ...status, fences } });
  };
  assert.equal(off(longAgo + 20_000), undefined);
  assert.equal(off(longAgo + 60_000), 'CandidateStalenessUnknown');
});

test('of a replica that was far behind, only what the primary was seen with tells how far', () => {
  const { status } = situation({});
  const nodes = status.nodes?.map((node) =>
    node.name === 'b' ? { ...node, inSync: false, lagBytes: 5_000_000 } : node,
  );
  const behind = (memory: Memory) =>
    reason(situation({ link: 'up', lastIoSeconds: 0 }, { memory, status: { ...status, nodes } }));
  assert.equal(behind(emptyMemory), 'CandidateStalenessUnknown');
  assert.equal(behind({ ...emptyMemory, nodes: { a: { lastSeen: seen(10_000) } } }), undefined);
  assert.equal(
    behind({ ...emptyMemory, nodes: { a: { lastSeen: seen(60_000) } } }),
    'CandidateStalenessUnknown',
  );
});

test('a replica that was restarted and had no link since may not, when nobody watched the primary', () => {
  const { linkDownSeconds: _never, ...restarted } = replica;
  const nodes = (link: ReplicaView['link']): NodeObservation[] => [
    { name: 'a', redis: { state: 'refused' }, host },
    { name: 'b', redis: { ...restarted, link }, host },
  ];
  const unobserved = (link: ReplicaView['link']) =>
    situation({}, { memory: emptyMemory, observation: { nodes: nodes(link) } });
  assert.equal(reason(unobserved('down')), 'CandidateStalenessUnknown');
  // Up though the primary is gone: it heard it a moment ago.
  assert.equal(reason(unobserved('up')), undefined);
});

test('a replica that Redis itself bars may not', () => {
  assert.equal(reason(situation({ priority: 0 })), 'CandidatePriorityZero');
});

test('a replica with a failing disk takes over when nobody better is there, and never by a planned change', () => {
  const failing = { diskFailing: true, offset: 1_000_000 };
  assert.deepEqual(successor(situation(failing), 'a'), { name: 'b' });
  assert.deepEqual(successor(situation(failing, {}, { offset: 900_000 }), 'a'), { name: 'b' });
  assert.deepEqual(successor(situation(failing, {}, { offset: 1_000_000 }), 'a'), { name: 'c' });
  const planned = refusal(situation({ ...failing, link: 'up' }), 'b', 'a', true);
  assert.equal(planned?.reason, 'CandidateDiskFailing');
});

test('for a switchover the link must be up and the units known there', () => {
  const planned = (of: Situation) => refusal(of, 'b', 'a', true)?.reason;
  assert.equal(planned(situation({ link: 'down' })), 'CandidateLinkDown');
  const bare = situation({ link: 'up' });
  const nodes = bare.observation.nodes.map((node) =>
    node.name === 'b' ? { ...node, host: { ...host, units: [] } as HostView } : node,
  );
  assert.equal(planned({ ...bare, observation: { nodes } }), 'CandidateUnitMissing');
  const mute = bare.observation.nodes.map((node) =>
    node.name === 'b' ? { ...node, host: { state: 'silent' } as HostView } : node,
  );
  assert.equal(planned({ ...bare, observation: { nodes: mute } }), 'CandidateHostSilent');
});

test('of several the one with the most data takes over, and the requested one when they hold the same', () => {
  const chosen = (of: Situation) => successor(of, 'a');
  assert.deepEqual(chosen(situation({ offset: 999_000 }, {}, { offset: 999_999 })), { name: 'c' });
  const requested = situation({}, {}, {});
  assert.deepEqual(chosen({ ...requested, spec: { ...requested.spec, primary: 'c' } }), { name: 'c' });
});

/** `a` came back with an older snapshot, and went on from there in a history of its own. */
function returned(b: Partial<ReplicaView>, c: Partial<ReplicaView>): Situation {
  const { of: _of, link: _link, linkDownSeconds: _down, ...server } = replica;
  const a: PrimaryView = {
    ...server,
    role: 'primary',
    runId: 'next run',
    replicationId: 'next life',
    offset: 9_500_000,
    previousReplicationId: 'older',
    previousEndOffset: 400_001,
    replicas: [],
  };
  const bare = situation(b, {}, c);
  const nodes = bare.observation.nodes.map((node) => (node.name === 'a' ? { ...node, redis: a } : node));
  return {
    ...bare,
    spec: { ...bare.spec, failover: { ...bare.spec.failover, maxLagBytes: 1_000 } },
    status: { ...bare.status, primaryReplicationId: 'old' },
    observation: { nodes },
  };
}

test('what a primary that came back with less wrote since is no measure of who may lead in its place (seeds 492 and 565)', () => {
  // Both continue the history that the snapshot is of; what a wrote since would make c look far behind.
  const past = { previousReplicationId: 'older', previousEndOffset: 500_001 };
  const of = returned({ offset: 1_000_000 }, { offset: 3_000_000, ...past });
  assert.equal(refusal(of, 'c', 'a', false), undefined);
  assert.deepEqual(successor(of, 'a'), { name: 'c' });
});

test('a replica that nobody saw in sync takes over from a primary that came back with less than it holds (seeds 2022 and 3034)', () => {
  const of = returned({ offset: 1_000_000 }, { offset: 900_000 });
  const nodes = of.status.nodes?.map(({ inSync: _unseen, ...node }) => node) ?? [];
  const unseen = { ...of, status: { ...of.status, nodes } };
  assert.deepEqual(successor(unseen, 'a'), { name: 'b' });
});

test('who was asked for takes over from a dead primary, unless another one holds more (seed 776)', () => {
  const chosen = (asked: number, other: number) =>
    successor(returned({ offset: asked }, { offset: other }), 'a', 'b');
  assert.deepEqual(chosen(1_000_000, 1_000_000), { name: 'b' });
  assert.deepEqual(chosen(999_500, 1_000_000), { name: 'c' });
  // In a history that is not on record, it holds what was lost before.
  const elsewhere = returned({ replicationId: 'older', offset: 2_000_000 }, { offset: 1_000_000 });
  assert.deepEqual(successor(elsewhere, 'a', 'b'), { name: 'c' });
});

test('a replica of the old primary may take over from a node that was promoted with the same data and died at once (seed 130102)', () => {
  const whyNot = (replicationId: string): string | undefined => {
    const group = groupOf({
      nodes: {
        ct101: { redis: { state: 'loading' } },
        ct102: { redis: replicaOf('ct100', { link: 'down' }) },
      },
      status: openSwitchover({ kind: 'Failover', cause: 'PrimaryProcessDead' }),
      progress: { promotedAs: 'own' },
      ledger: [{ replicationId: 'own', node: 'ct101', parent: { replicationId, offset: 5_000 } }],
    });
    const [from, node] = [nodeOf(group, 'ct101'), nodeOf(group, 'ct102')];
    return whyNotTakeOver({ group, from, node, planned: false })?.reason;
  };
  assert.notEqual(whyNot('id-1'), 'CandidateNotReplica');
  assert.equal(whyNot('id-9'), 'CandidateNotReplica');
});

test('when a primary dies right after a handover, a replica of the former one may take over, if a person accepts what it may lack (seed 190045)', () => {
  const reasonWith = (handedOver: boolean) => {
    const lastSeen = { replicationId: 'id-1', offset: 5_000, time: isoTime(0) };
    const group = groupOf({
      nodes: { ct101: { redis: { state: 'loading' } }, ct102: { redis: replicaOf('ct100') } },
      status: openSwitchover({ lastSeen }),
      progress: { handedOver },
    });
    const [node, from] = [nodeOf(group, 'ct102'), nodeOf(group, 'ct101')];
    return whyNotTakeOver({ group, node, from, planned: false });
  };
  assert.equal(reasonWith(true)?.reason, 'CandidateStalenessUnknown');
  assert.equal(reasonWith(true)?.asksForData, true);
  assert.equal(reasonWith(false)?.reason, 'CandidateNotReplica');
});

test('a node that nobody ever saw in sync with the dead primary may take over, if a person accepts its data (seed 200528)', () => {
  const reason = (keys: number) => {
    const nodes = {
      ct100: crashed,
      ct101: { redis: replicaOf('ct100', { keys }), recorded: { inSync: undefined } },
    };
    const group = groupOf({ nodes });
    const [node, from] = [nodeOf(group, 'ct101'), nodeOf(group, 'ct100')];
    return whyNotTakeOver({ group, node, from, planned: false });
  };
  assert.equal(reason(1)?.reason, 'CandidateNeverInSync');
  assert.match(reason(1)?.message ?? '', /run: understudy accept-data-of ct101$/);
  assert.equal(reason(0)?.asksForData, undefined);
});

interface MemoryUse {
  readonly usedMemoryBytes: number;
  readonly maxMemoryBytes?: number;
}

/** A converged group whose primary is asked to move from a to b. */
async function asked(a: MemoryUse, b: MemoryUse): Promise<Situation> {
  const group = await settledGroup(['a', 'b']);
  group.edit({ primary: 'b' });
  const situation = await group.situation();
  return withRedis(situation, { a, b });
}

const planned = (situation: Situation) =>
  reconcile(situation).actions.some(({ kind }) => kind === 'handOver');
const readiness = (situation: Situation) =>
  reconcile(situation).status.conditions?.find(({ type }) => type === 'FailoverReady');

test('a switchover to a node whose memory is above its own, lower limit is refused, and a failover is not ready', async () => {
  const small = await asked(
    { usedMemoryBytes: 60, maxMemoryBytes: 100 },
    { usedMemoryBytes: 60, maxMemoryBytes: 50 },
  );
  assert.equal(planned(small), false);
  const ready = readiness(small);
  assert.deepEqual([ready?.status, ready?.reason], ['False', 'CandidateTooSmall']);
  assert.match(ready?.message ?? '', /set spec.redis.config.maxmemory to 100\./);
});

test('a primary without a limit is not moved to a node that has one below its data', async () => {
  assert.equal(
    planned(await asked({ usedMemoryBytes: 60 }, { usedMemoryBytes: 60, maxMemoryBytes: 50 })),
    false,
  );
});

test('a full cache with equal limits is switched over, and so is data that fits under a lower limit', async () => {
  const full = { usedMemoryBytes: 101, maxMemoryBytes: 100 };
  assert.equal(planned(await asked(full, full)), true);
  assert.equal(planned(await asked(full, { usedMemoryBytes: 40, maxMemoryBytes: 50 })), true);
});

test('use that goes up and down about the limit does not flip the condition', async () => {
  const limit = { maxMemoryBytes: 1000 };
  const above = await asked({ usedMemoryBytes: 1001 }, { usedMemoryBytes: 1001, ...limit });
  const { status } = reconcile(above);
  const below = withRedis({ ...above, status }, { b: { usedMemoryBytes: 999, ...limit } });
  assert.equal(readiness(below)?.status, 'False');
  const far = withRedis({ ...above, status }, { b: { usedMemoryBytes: 900, ...limit } });
  assert.equal(readiness(far)?.reason === 'CandidateTooSmall', false);
});
