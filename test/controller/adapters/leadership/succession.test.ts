import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Reach } from '../../../../controller/adapters/leadership/succession.ts';
import { reachOf, Succession } from '../../../../controller/adapters/leadership/succession.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Observation } from '../../../../reconcilers/facts/observation.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

/** The nodes whose Redis, and whose host, answer: one letter for each. */
const reach = (redis: string, hosts = redis): Reach => ({ redis: [...redis], hosts: [...hosts] });

interface Case {
  /** The leader's node. The peer runs on the other one, and a is the primary. */
  readonly on: 'a' | 'b';
  readonly own?: Reach;
  readonly peer?: Reach;
  readonly status?: object;
  /** When (ms) the peer last reported, as seen at `now`. */
  readonly heardAt?: (now: number) => number;
}

/** After how many seconds the leader hands over, if it does within a minute. */
function secondsUntilHandOver(caseAt: (now: number) => Case): number | undefined {
  const succession = new Succession();
  const healthy = { currentPrimary: 'a', conditions: [{ type: 'ReplicaInSync', status: 'True' }] };
  for (let now = 0; now <= 60_000; now += 250) {
    const { on, own = reach('ab'), peer = reach('ab'), status, heardAt = () => now } = caseAt(now);
    const handOver = succession.decide({
      own: { identity: 'leader', node: on, reach: own },
      peers: [{ identity: 'peer', node: on === 'a' ? 'b' : 'a', reach: peer, heardAt: heardAt(now) }],
      spec: simSpec(['a', 'b']),
      status: { ...healthy, ...status } as Status,
      now,
    });
    if (handOver !== undefined) return now / 1000;
  }
  return undefined;
}

const partition = { on: 'b', own: reach('b'), peer: reach('a') } as const;

const cases: readonly [name: string, given: Case, seconds: number | undefined][] = [
  ["a leader on the standby's machine stays", { on: 'b' }, undefined],
  ["a leader on the primary's machine hands over", { on: 'a' }, 10],
  ['it stays while the replica is out of sync', { on: 'a', status: { conditions: [] } }, undefined],
  ['it stays during a change of primary', { on: 'a', status: { transition: { to: 'a' } } }, undefined],
  ['it stays during a password rotation', { on: 'a', status: { passwordRotation: {} } }, undefined],
  ['it stays during a restore', { on: 'a', status: { restores: { open: {} } } }, undefined],
  ['it stays while a task runs', { on: 'a', status: { tasks: [{}] } }, undefined],
  ['a finished task does not keep it', { on: 'a', status: { tasks: [{ endTime: 'then' }] } }, 10],
  ['it stays if the peer reaches less', { on: 'a', peer: reach('ab', 'b') }, undefined],
  ["in a partition, the lease goes to the primary's side", partition, 1],
  [
    "in a partition, the lease stays on the primary's side",
    { on: 'a', own: reach('a'), peer: reach('b') },
    undefined,
  ],
  [
    'a change of primary first gets time to roll back',
    { ...partition, status: { transition: { to: 'a' } } },
    15,
  ],
  [
    'a failover to its own side keeps the leader',
    { ...partition, status: { transition: { to: 'b' } } },
    undefined,
  ],
  ["a peer that misses the primary's host gets no lease", { ...partition, peer: reach('a', '') }, undefined],
  ['a primary that is down for both moves no lease', { ...partition, peer: reach('', 'a') }, undefined],
  ['a peer that reaches more gets the lease', { on: 'b', own: reach('ab', 'b') }, 10],
  ['a peer that has stopped reporting gets no lease', { ...partition, heardAt: () => 0 }, undefined],
  ['the peer must report after the wait', { ...partition, heardAt: (now) => now - (now % 3_000) }, 3],
];

for (const [name, given, seconds] of cases)
  test(name, () =>
    assert.equal(
      secondsUntilHandOver(() => given),
      seconds,
    ),
  );

test('the wait begins again when its reason is interrupted', () => {
  assert.equal(
    secondsUntilHandOver((now) => ({ on: now === 5_000 ? 'b' : 'a' })),
    15.25,
  );
});

test('a loading or busy Redis is within reach, and a node without a host counts by its Redis', () => {
  const nodes = [
    ['a', 'loading', 'silent'],
    ['b', 'busy', 'none'],
    ['c', 'refused', 'answers'],
    ['d', 'silent', 'none'],
  ].map(([name, redis, host]) => ({ name, redis: { state: redis }, host: { state: host } }));
  assert.deepEqual(reachOf({ nodes } as unknown as Observation), reach('ab', 'bc'));
});
