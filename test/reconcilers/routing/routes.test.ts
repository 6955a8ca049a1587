import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressUnit } from '../../../crd/spec/address-spec.ts';
import type { Status } from '../../../crd/status.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { unconnectedStatus } from '../../../reconcilers/report/unconnected.ts';
import type { Knowledge } from '../../../reconcilers/routing/node-roles.ts';
import {
  areSameRoutes,
  offeredReplicas,
  promotedRoutes,
  type Routes,
  routesOf,
} from '../../../reconcilers/routing/routes.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import {
  crashed,
  type GroupOptions,
  groupOf,
  machine,
  now,
  openSwitchover,
  primaryView,
  replicaOf,
} from '../group-of.ts';

function pass(options: GroupOptions) {
  const { nodes, spec, generation, overrides, status: before, memory } = groupOf(options);
  const observation = { nodes: nodes.map(({ name, redis, host }) => ({ name, redis, host })) };
  const { status, actions } = reconcile({
    spec,
    generation,
    overrides,
    status: before,
    memory,
    now,
    wall: agreedWall,
    observation,
  });
  return { known: { spec, status, probe: nodes }, actions };
}
const seeing = (ct100: RedisView, ct101: RedisView, more: GroupOptions = {}): GroupOptions => ({
  ...more,
  nodes: { ct100: { redis: ct100 }, ct101: { redis: ct101 } },
});
/** A controller that does not lead, with the status of a healthy group. */
const follower = (
  ct100: RedisView,
  ct101: RedisView,
  more: Partial<Knowledge> = { isStale: true },
): Knowledge => {
  const { spec, status, nodes } = groupOf(seeing(ct100, ct101));
  return { spec, status, probe: nodes, ...more };
};
const inTurn = (...steps: readonly Knowledge[]): Routes | undefined =>
  steps.reduce<Routes | undefined>((before, known) => routesOf(known, before), undefined);

const unreachable = { state: 'silent' } as const;
const refused = { state: 'refused' } as const;
const standby = replicaOf('ct100');
const fenced = primaryView({ config: { 'min-replicas-to-write': fenceValues.fenced } });
const healthy = pass({}).known;
const withoutProbe = ({ spec, status }: Knowledge): Knowledge => ({ spec, status });

const annoyances: Readonly<Record<string, RedisView>> = {
  'cannot save': primaryView({ diskFailing: true }),
  'is out of memory': primaryView({ writeBlock: 'memory' }),
  'waits for its standby': { ...fenced, writeBlock: 'replicas' },
  'misses a probe': unreachable,
  'runs a long script': { state: 'busy' },
  'refuses only the controller': refused,
  'rejects the password': { state: 'unauthorised', detail: 'WRONGPASS' },
  'has reached maxclients': { state: 'unusable', detail: 'max number of clients reached' },
};

for (const [what, redis, link, obstacle] of [
  ['is healthy', primaryView(), standby, undefined],
  ['has just missed a probe', unreachable, standby, 'unavailable'],
  ['has lost its standby', primaryView(), refused, undefined],
  ['cannot save, but takes writes', primaryView({ diskFailing: true }), standby, undefined],
  ['answers MISCONF', primaryView({ diskFailing: true, writeBlock: 'disk' }), standby, 'disk'],
  ['answers OOM', primaryView({ writeBlock: 'memory' }), standby, 'memory'],
  ['is paused', primaryView({ writeBlock: 'pause' }), standby, 'pause'],
  ['is fenced, before any trial write', { ...fenced, replicas: [] }, refused, 'replicas'],
  ['runs a long script', { state: 'busy' }, standby, 'unavailable'],
  ['is dead, with no successor', refused, refused, 'unavailable'],
] as const)
  test(`a primary that ${what} is named, and ${obstacle === undefined ? 'is' : 'is not'} writable`, () => {
    const routes = routesOf(pass(seeing(redis, link)).known);
    assert.deepEqual([routes.primary, routes.writeObstacle], ['ct100', obstacle]);
  });

test('a primary that is cut off only from the controller is writable', () => {
  const conditions = healthy.status.conditions?.map((one) =>
    one.type === 'PrimaryAvailable' ? { ...one, status: 'Unknown' as const } : one,
  );
  const status = { ...healthy.status, conditions };
  assert.equal(routesOf(follower(unreachable, standby, { status })).writeObstacle, undefined);
});

test('a controller that does not lead takes from status whether the primary is writable', () => {
  const time = new Date(now).toISOString();
  const outage = { cause: Reason.PrimaryRefusesWrites, startTime: time, writesStopTime: time };
  const isWritable = (more: Status): boolean =>
    routesOf({ spec: healthy.spec, status: { ...healthy.status, ...more } }).writeObstacle === undefined;
  assert.equal(isWritable({}), true);
  assert.equal(isWritable({ outage }), false);
  assert.equal(isWritable({ outage: { ...outage, writesResumeTime: time } }), true);
  assert.equal(routesOf(withoutProbe(pass(seeing(refused, refused)).known)).writeObstacle, 'unavailable');
});

for (const [what, redis] of Object.entries(annoyances)) {
  test(`a primary that ${what} stays named by every controller, without a wait`, () => {
    const { known } = pass(seeing(redis, standby));
    for (const one of [
      known,
      withoutProbe(known),
      { ...withoutProbe(known), isStale: true },
      follower(redis, standby),
    ]) {
      const { primary, isInDoubt } = routesOf(one);
      assert.deepEqual({ primary, isInDoubt }, { primary: 'ct100', isInDoubt: false });
    }
    assert.equal(routesOf(pass(seeing(redis, refused)).known).primary, 'ct100');
    assert.equal(routesOf(follower(redis, refused)).primary, 'ct100');
  });

  test(`a primary that ${what} keeps the virtual IP`, () => {
    const name = addressUnit({ ip: '10.0.0.9/32' });
    const host = (state: 'running' | 'stopped') => machine(state, { units: [plainUnit(name, state)] });
    const spec = { units: healthy.spec.units.slice(0, 1).map((unit) => ({ ...unit, name })) };
    const { actions } = pass({
      spec,
      nodes: { ct100: { redis, host: host('running') }, ct101: { host: host('stopped') } },
    });
    assert.deepEqual(
      actions.filter((action) => 'units' in action && action.units?.includes(name)),
      [],
    );
  });
}

test('once a failover is decided the old primary is only the outgoing one, until the promotion', () => {
  const { known } = pass({
    nodes: { ct100: crashed, ct101: { redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 0 }) } },
  });
  assert.equal(known.status.transition?.kind, 'Failover');
  const decided = inTurn(healthy, known);
  assert.ok(decided);
  assert.equal(decided.primary, undefined);
  assert.equal(routesOf(withoutProbe(known)).primary, undefined);
  for (const routes of [decided, routesOf(known), routesOf(withoutProbe(known))])
    assert.equal(routes.outgoing, 'ct100');
  const alone = replicaOf('ct100', { link: 'down' });
  const outgoing = (redis: RedisView) => routesOf(follower(redis, alone, { status: known.status })).outgoing;
  assert.equal(outgoing(unreachable), 'ct100');
  for (const unsafe of [
    primaryView(),
    fenced,
    replicaOf('ct100'),
    { ...unreachable, isForeign: true },
  ] as const)
    assert.equal(outgoing(unsafe), undefined);
  const promoted = promotedRoutes(decided, 'ct101', known.status.epoch ?? 0);
  assert.deepEqual(
    [promoted.primary, promoted.outgoing, offeredReplicas(promoted)],
    ['ct101', undefined, []],
  );
  assert.equal(routesOf(known, promoted).primary, 'ct101');
  assert.equal(routesOf(follower(refused, primaryView(), { status: known.status })).primary, 'ct101');
});

test('a crashed primary that has no successor yet is named, after a wait', () => {
  const { known } = pass({ nodes: { ct100: crashed, ct101: crashed } });
  const { primary, isInDoubt } = routesOf(known);
  assert.deepEqual({ primary, isInDoubt }, { primary: 'ct100', isInDoubt: true });
});

const moving: Status = { ...healthy.status, ...openSwitchover() };

test('in a switchover the old primary is named until it has handed over', () => {
  const named = (ct100: RedisView, ct101: RedisView) =>
    routesOf(follower(ct100, ct101, { status: moving })).primary;
  assert.equal(named(primaryView(), standby), 'ct100');
  assert.equal(named(primaryView(), primaryView()), 'ct100');
  assert.equal(named(replicaOf('ct101'), standby), undefined);
  assert.equal(named(replicaOf('ct101'), primaryView()), 'ct101');
  const { primary, isInDoubt } = routesOf({ spec: healthy.spec, status: moving });
  assert.deepEqual({ primary, isInDoubt }, { primary: 'ct100', isInDoubt: true });
});

test('a promotion stands until the record follows, and falls with its transition', () => {
  const known = { spec: healthy.spec, status: moving };
  const promoted = promotedRoutes(routesOf(known), 'ct101', 4);
  assert.equal(routesOf(known, promoted).primary, 'ct101');
  assert.equal(routesOf({ ...known, status: { ...healthy.status, epoch: 4 } }, promoted).primary, 'ct100');
  assert.equal(
    routesOf(known, { ...promoted, epoch: 3 }).primary,
    'ct100',
    'that promotion was an earlier one',
  );
});

test('without the store, a controller follows a change that it sees, and does not go back', () => {
  const replaced = [follower(primaryView(), standby), follower(unreachable, primaryView())];
  assert.equal(inTurn(...replaced)?.primary, 'ct101');
  assert.equal(inTurn(...replaced, follower(unreachable, unreachable))?.primary, 'ct101');
  assert.equal(inTurn(...replaced, follower(primaryView(), primaryView()))?.primary, 'ct101');
});

test('without the store, a controller does not speak for a fenced primary that may have been replaced', () => {
  for (const other of [unreachable, primaryView()]) {
    const { primary, isKnown } = routesOf(follower(fenced, other));
    assert.deepEqual({ primary, isKnown }, { primary: undefined, isKnown: false });
  }
  assert.equal(routesOf(follower(primaryView(), unreachable)).primary, 'ct100');
});

const paused = (ct100: RedisView, ct101: RedisView): Knowledge =>
  pass(seeing(ct100, ct101, { spec: { paused: true } })).known;

test('in a paused group, clients follow a change by hand, also once the old primary is off', () => {
  assert.equal(
    inTurn(healthy, paused(replicaOf('ct101'), primaryView()), paused(unreachable, unreachable))?.primary,
    'ct101',
  );
  assert.equal(inTurn(healthy, paused(unreachable, primaryView()))?.primary, 'ct101');
});

test('a standby that was promoted beside a working primary gets no clients when that one misses probes', () => {
  const missed = paused(unreachable, primaryView());
  assert.equal(inTurn(paused(primaryView(), primaryView()), missed, missed)?.primary, 'ct100');
});

test('a controller that waits for another goes by its own probe, since its record may be outdated', () => {
  const rival = { reason: Reason.OtherController, message: '' };
  const status = unconnectedStatus(healthy.status, rival, { generation: 1, now, wall: agreedWall });
  assert.equal(routesOf({ spec: healthy.spec, status }).isKnown, false);
  assert.equal(routesOf(follower(primaryView(), standby, { status })).primary, 'ct100');
  assert.equal(routesOf(follower(refused, primaryView(), { status })).primary, 'ct101');
});

test('without a record, the only primary is named', () => {
  assert.equal(routesOf(follower(primaryView(), refused, { status: {} })).primary, 'ct100');
  assert.equal(routesOf(follower(unreachable, standby, { status: {} })).primary, 'ct100');
  assert.equal(routesOf(follower(primaryView(), primaryView(), { status: {} })).primary, undefined);
});

const unlinked = replicaOf('ct100', { link: 'down', linkDownSeconds: 600 });
const attached = { host: 'ct101', port: 6379, state: 'online', offset: 5_000, lagSeconds: 0 } as const;
const readers: readonly (readonly [string, boolean, RedisView, RedisView?])[] = [
  ['is in sync', true, standby],
  ['lags behind a busy primary', true, standby, primaryView({ offset: 9_000_000 })],
  ['lost its link just now', true, { ...unlinked, linkDownSeconds: 0 }],
  ['outlives its primary', true, unlinked, refused],
  ['answers its primary, but not the controller', true, unreachable, primaryView({ replicas: [attached] })],
  ['answers nobody', false, unreachable],
  ['lost its link long ago', false, unlinked],
  ['has restarted', false, replicaOf('ct100', { link: 'down', keys: 0 })],
  ['has restarted while the primary is down', false, replicaOf('ct100', { link: 'down', keys: 0 }), refused],
  ['waits for a full resync', false, replicaOf('ct100', { link: 'syncing', keys: 0 })],
  ['loads its data', false, { state: 'loading' }],
  ['replicates from another server', false, replicaOf('other', { replicationId: 'id-9' })],
  ['is a second primary', false, primaryView()],
  ['has replica-announced no', false, replicaOf('ct100', { isUnannounced: true })],
];

for (const [what, isOffered, redis, primary = primaryView()] of readers)
  test(`a standby that ${what} is ${isOffered ? 'offered' : 'not offered'} to readers`, () => {
    const { known } = pass(seeing(primary, redis, { failover: { mode: 'Manual' } }));
    assert.deepEqual(offeredReplicas(routesOf(known, routesOf(healthy))), isOffered ? ['ct101'] : []);
    if (!isOffered) assert.deepEqual(offeredReplicas(routesOf(withoutProbe(known))), []);
  });

test('replica-priority and replica-announced reach controllers that do not lead, also while the node is down', () => {
  const { known } = pass(seeing(primaryView(), replicaOf('ct100', { priority: 0, isUnannounced: true })));
  const down = pass(seeing(primaryView(), refused, { status: known.status })).known;
  for (const one of [known, withoutProbe(known), down])
    assert.deepEqual(
      routesOf(one).readers.map(({ priority, isAnnounced }) => [priority, isAnnounced]),
      [[0, false]],
    );
});

test('routes are the same whatever their epoch', () => {
  const routes = routesOf(healthy);
  assert.equal(areSameRoutes(routes, { ...routes, epoch: 9 }), true);
  assert.equal(areSameRoutes(routes, promotedRoutes(routes, 'ct101', 5)), false);
  assert.equal(areSameRoutes(routes, { ...routes, readers: [] }), false);
  assert.equal(areSameRoutes(routes, { ...routes, spec: { ...routes.spec } }), false);
});

test('no client is sent to an address at which another group has its server', () => {
  const foreign = { state: 'silent', isForeign: true } as const;
  const { known } = pass(seeing(foreign, replicaOf('ct100', { link: 'down' })));
  assert.equal(routesOf(known).primary, undefined);
  assert.equal(routesOf({ ...known, probe: undefined }).primary, undefined);
  assert.deepEqual(routesOf(pass(seeing(primaryView(), foreign)).known).readers, []);
});

test('no client is sent to a remembered address whose server has not identified itself', () => {
  const { known } = pass(seeing({ state: 'silent', isUnproved: true }, replicaOf('ct100', { link: 'down' })));
  assert.equal(routesOf(known).primary, undefined);
});

test("a primary that still has its replica stays named, wherever the controller's DNS leads", () => {
  const { known } = pass(seeing({ state: 'silent', isForeign: true }, replicaOf('ct100')));
  assert.equal(routesOf(known).primary, 'ct100');
});
