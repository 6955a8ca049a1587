import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeStatus } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { NodeMemory } from '../../../reconcilers/facts/memory.ts';
import {
  leaseSentNow,
  mayLackWatchdogNow,
  refusesWritesInMs,
  renewals,
  unitsEndedInMs,
} from '../../../reconcilers/fencing/lease.ts';
import type { GroupOptions } from '../group-of.ts';
import { groupOf, now, primaryView, unreachableFor } from '../group-of.ts';

const before = (seconds: number): number => now - seconds * 1000;

interface Outage {
  /** For how long (s) its host has been unreachable, */
  readonly host: number;
  /** its Redis, */
  readonly redis?: number;
  /** and since when the last replica may have acknowledged to it. */
  readonly replica?: number;
  readonly recorded?: Partial<NodeStatus>;
  readonly memory?: NodeMemory;
}

function unreachableNode({ host, redis = host, replica, recorded = {}, ...rest }: Outage) {
  const contact = replica === undefined ? 0 : replica;
  const memory: NodeMemory = {
    hostUnreachableSince: before(host),
    redisDownSince: before(redis),
    replicaContact: { ct101: { until: before(contact), isOver: true } },
    reception: { ct101: { until: before(contact) } },
    ...(replica === undefined ? {} : { aloneSince: before(replica) }),
    ...rest.memory,
  };
  return nodeOf(groupOf({ nodes: { ct100: { ...unreachableFor(host), memory, recorded } } }), 'ct100');
}

const armed = { state: 'armed', seconds: 15, killAfterSeconds: 3 } as const;
const fast = { lease: { ...armed, seconds: 5, killAfterSeconds: 2 } };
const promotedNow = { aloneSince: now };
const sent = (seconds: number, killAfterSeconds: number) => ({
  lastRenewal: { at: before(1), seconds, killAfterSeconds },
});

/** The lease lasts 15 s. Then: seconds until ct100 surely refuses writes, and until no program can run there. */
const ends: readonly (readonly [string, Outage, number | undefined, number | undefined])[] = [
  ['it fell silent just now', { host: 0, replica: 0 }, 20, 20],
  ['it has been silent for 10 s', { host: 10, replica: 10 }, 10, 10],
  ['its lease is over', { host: 30, replica: 30 }, 0, 0],
  ['its lease is over, and its last replica left it just now', { host: 30, replica: 0 }, 20, 20],
  ['its lease is over, and a replica may still be attached', { host: 30 }, 20, undefined],
  [
    'its lease is over, and its Redis answered until a second ago',
    { host: 30, redis: 1, replica: 30 },
    11.5,
    0,
  ],
  [
    'its lease was longer when it fell silent',
    { host: 0, replica: 0, recorded: { lease: { ...armed, seconds: 60 } } },
    65,
    65,
  ],
  [
    'no watch ran there',
    { host: 60, replica: 60, recorded: { lease: { state: 'absent', seconds: 0 } } },
    undefined,
    undefined,
  ],
  [
    'its node script is unsupported',
    { host: 60, replica: 60, recorded: { lease: { state: 'armed', seconds: 15, refusesAll: true } } },
    undefined,
    undefined,
  ],
  [
    'a replica outside the group acknowledges, and its watch refuses all writes',
    { host: 60, replica: 60, recorded: { outsideReplica: true } },
    0,
    0,
  ],
  ['it fell silent just now, with a short lease', { host: 0, replica: 0, recorded: fast }, 11.5, 9],
  [
    'its replica last received something 5 s ago, and was promoted just now',
    { host: 5, replica: 5, recorded: fast, memory: promotedNow },
    6.5,
    4,
  ],
  [
    'its replica seemed idle, but its offset moved just before the promotion',
    {
      host: 30,
      replica: 30,
      recorded: fast,
      memory: { ...promotedNow, reception: { ct101: { until: now } } },
    },
    9,
    9,
  ],
  [
    'the last renewal was sent a second before the probe timed out',
    { host: 0, replica: 30, redis: 30, recorded: fast, memory: sent(5, 2) },
    8,
    8,
  ],
  [
    'longer terms were sent to it, and the answer was lost',
    { host: 0, replica: 30, redis: 30, recorded: fast, memory: sent(15, 3) },
    19,
    19,
  ],
];

const inSeconds = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1000);
const textOf = (seconds: number | undefined): string => (seconds === undefined ? 'never' : `in ${seconds} s`);

for (const [what, outage, writes, programs] of ends)
  test(`when ${what}, its writes end ${textOf(writes)} and its programs ${textOf(programs)}`, () => {
    const node = unreachableNode(outage);
    assert.equal(inSeconds(refusesWritesInMs(node, now)), writes);
    assert.equal(inSeconds(unitsEndedInMs(node, now)), programs);
  });

test('a replica that left before the lease can have run out keeps nothing going for longer', () => {
  const endsIn = (heardAgo: number) => {
    const sent = { hostHeardAt: before(heardAgo), leaseSent: 15 };
    const heard = { until: before(10) };
    const replica = { replicaContact: { ct101: { ...heard, isOver: true } }, reception: { ct101: heard } };
    const memory = { hostUnreachableSince: before(20), aloneSince: before(10), ...replica, ...sent };
    return unitsEndedInMs(
      nodeOf(groupOf({ nodes: { ct100: { ...unreachableFor(20), memory } } }), 'ct100'),
      now,
    );
  };
  assert.deepEqual([endsIn(21), endsIn(25)], [2_000, 10_000]);
});

test('of a host that answers, no lease is counted: it can be asked itself', () => {
  const node = nodeOf(
    groupOf({ nodes: { ct100: { memory: { hostUnreachableSince: before(60) } } } }),
    'ct100',
  );
  assert.deepEqual([refusesWritesInMs(node, now), unitsEndedInMs(node, now)], [undefined, undefined]);
});

/** Which run of ct100's Redis answered while its host did not, and whether its watchdog is relied on to end its writes. */
const runs: readonly (readonly [
  string,
  { beside?: string; mayLackWatchdog?: true },
  string | undefined,
  boolean,
])[] = [
  ['the same Redis answers as when the host last did', { beside: 'run-1' }, 'run-1', true],
  ['its Redis started since the host last answered (seed 340063)', { beside: 'run-1' }, 'run-2', false],
  ['it did, and is out of reach by now', { beside: 'run-1', mayLackWatchdog: true }, undefined, false],
  ['its Redis fell silent together with the host', { beside: 'run-1' }, undefined, true],
  ['no run is on record, and only its Redis answers', {}, 'run-1', false],
  ['no run is on record, and neither answers', {}, undefined, true],
];

for (const [what, { beside, ...known }, runId, isRelied] of runs)
  test(`a watch ${isRelied ? 'ends' : 'may not end'} the writes of a node when ${what}`, () => {
    const redis = runId === undefined ? ({ state: 'silent' } as const) : primaryView({ runId });
    const last = { ct101: { until: before(60), isOver: true } };
    const alone = { aloneSince: before(60), replicaContact: last, reception: last };
    const memory = { ...known, hostUnreachableSince: before(60), ...alone };
    const recorded = { lease: { ...armed, runId: beside } } as const;
    const probe = { redis, host: { state: 'silent' }, memory, recorded } as const;
    const node = nodeOf(groupOf({ nodes: { ct100: probe } }), 'ct100');
    const after = { ...node, memory: { ...memory, mayLackWatchdog: mayLackWatchdogNow(node) } };
    assert.equal(refusesWritesInMs(after, now) !== undefined, isRelied);
    // Its programs have ended with the machine, if that was restarted.
    assert.equal(unitsEndedInMs(after, now), 0);
  });

const heard: NodeMemory = { hostAnswers: true };
const standby: NodeMemory = { ...heard, knownRole: 'replica of ct100' };
const replaced: NodeMemory = { ...heard, knownRole: 'primary' };
const both = { ct100: { memory: heard }, ct101: { memory: standby } };
const beside = (memory: NodeMemory) => ({ ...both, ct101: { memory } });
const failedOver = { history: [{ from: 'ct101', to: 'ct100' } as never] };
const noWatchdog = { lease: { state: 'absent', seconds: 0 } } as const;
const neverArmed = {
  ct100: { memory: heard, recorded: noWatchdog },
  ct101: { memory: standby, recorded: noWatchdog },
};
const withSentinel = {
  memory: { ...heard, previousView: primaryView({ otherAgent: true }) },
  recorded: noWatchdog,
};

/** How long (s) the lease is that the next probe gives each node. 0 ends the watchdog. */
const renewed: readonly (readonly [string, GroupOptions, object])[] = [
  ['all is well', { nodes: both }, { ct100: 15, ct101: 15 }],
  ['ct101’s host did not answer', { nodes: { ct100: { memory: heard } } }, { ct100: 15 }],
  ['ct101 was last seen as a primary', { nodes: beside(replaced) }, { ct100: 15 }],
  ['this controller has never seen the role of ct101', { nodes: beside(heard) }, { ct100: 15, ct101: 15 }],
  [
    'an earlier controller has failed over from ct101',
    { nodes: { ...both, ct101: { memory: heard, recorded: { inSync: undefined } } }, status: failedOver },
    { ct100: 15 },
  ],
  [
    'ct101 has been in sync since that failover',
    { nodes: beside(heard), status: failedOver },
    { ct100: 15, ct101: 15 },
  ],
  [
    'the Redis of the former primary ct101 has crashed, and its programs may still be stopping',
    { nodes: beside({ ...replaced, redisProcess: { says: 'crashed', since: 0 } }) },
    { ct100: 15, ct101: 15 },
  ],
  [
    'an operator has promoted ct101 in a paused group',
    { nodes: beside(replaced), spec: { paused: true } },
    { ct100: 15, ct101: 15 },
  ],
  ['no watch runs yet', { nodes: neverArmed }, { ct100: 15, ct101: 15 }],
  ['the group is paused', { nodes: both, spec: { paused: true } }, { ct100: 15, ct101: 15 }],
  ['the group is paused, and no watch runs', { nodes: neverArmed, spec: { paused: true } }, {}],
  ['a Sentinel watches, too, and no watch runs', { nodes: { ...neverArmed, ct100: withSentinel } }, {}],
  ['leaseSeconds was set to 0', { nodes: both, failover: { leaseSeconds: 0 } }, { ct100: 0, ct101: 0 }],
  [
    'the last program was taken out of the spec',
    { nodes: both, spec: { units: [] } },
    { ct100: 0, ct101: 0 },
  ],
  ['there never was a program', { nodes: neverArmed, spec: { units: [] } }, {}],
];

for (const [what, options, expected] of renewed)
  test(`leases that are renewed when ${what}: ${JSON.stringify(expected)}`, () => {
    const { spec, status, memory } = groupOf(options);
    const due = [...renewals(spec, status, memory)];
    assert.deepEqual(Object.fromEntries(due.map(([name, { seconds }]) => [name, seconds])), expected);
    assert.ok(due.every(([, { epoch }]) => epoch === 3));
  });

test('no lease is counted from a probe that did not renew it', () => {
  const sent = (memory: NodeMemory) => {
    const group = groupOf({ nodes: beside({ ...memory, leaseSent: 15 }) });
    return leaseSentNow(group, nodeOf(group, 'ct101'));
  };
  assert.equal(sent(standby), 15);
  assert.equal(sent(replaced), undefined);
});
