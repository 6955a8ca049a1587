import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { FenceSpec } from '../../../crd/spec/fence-spec.ts';
import type { Overrides } from '../../../reconcilers/facts/situation.ts';
import { changedFields } from '../../../reconcilers/preview/changed-fields.ts';
import { preview } from '../../../reconcilers/preview/preview.ts';
import { agentFence, fencedNodes, sshFence } from '../../controller/commands/cli/fenced-view.ts';
import {
  groupView,
  healthyNodes,
  settledStatus,
  type ViewOptions,
} from '../../controller/commands/cli/view-fixture.ts';

interface Case {
  readonly live?: ViewOptions;
  readonly spec?: Partial<FailoverGroupSpec>;
  readonly overrides?: Overrides;
}

function previewOf({ live, spec, overrides = {} }: Case) {
  const { situation } = groupView(live);
  return preview(situation, { spec: { ...situation.spec, ...spec }, overrides });
}

const kindsOf = (one: Case): string =>
  previewOf(one)
    .disruptions.map(({ kind, when }) => `${kind} ${when}`)
    .join(', ');

const { nodes, units, failback, redis } = groupView().situation.spec;
const replaced = (name: string) =>
  nodes.map((node) => (node.name === name ? { name: 'other', redis: { host: 'other', port: 6379 } } : node));
const pending = { spec: { primary: 'ct101', paused: true } };
const failedOver = {
  spec: { primary: 'ct101' },
  status: { ...settledStatus, lastRequestedPrimary: 'ct101' },
};
const moves = 'move now, stop now';
const { spec: liveSpec, now } = groupView().situation;
const hour = (ahead: number): string => new Date(now + ahead * 3_600_000).toISOString().slice(11, 16);
const switchover = { ...liveSpec.switchover, window: { from: hour(2), to: hour(3) } };

const cases: Readonly<Record<string, readonly [Case, string]>> = {
  'another primary': [{ spec: { primary: 'ct101' } }, moves],
  'another primary outside the window': [{ spec: { primary: 'ct101', switchover } }, 'move later'],
  'a hold of all programs': [{ overrides: { holds: [{ unit: 'all' }] } }, 'stop now'],
  'a drained primary': [{ overrides: { drains: [{ node: 'ct100' }] } }, moves],
  'a drained standby': [{ overrides: { drains: [{ node: 'ct101' }] } }, ''],
  'a hold': [{ overrides: { holds: [{ unit: 'equity.service' }] } }, 'stop now'],
  'an expired hold': [{ overrides: { holds: [{ unit: 'equity.service', until: 1 }] } }, ''],
  'a removed program': [{ spec: { units: units.slice(1) } }, 'stop now'],
  'an added program': [{ spec: { units: [...units, { name: 'new.service' }] } }, ''],
  'a removed standby': [{ spec: { nodes: replaced('ct101') } }, 'standby now'],
  'a removed primary whose address is not on record': [
    { spec: { nodes: replaced('ct100'), primary: 'ct101' } },
    'move now, primary now, unmanaged now',
  ],
  'a move in a paused group': [pending, 'move later, stop later'],
  'resuming with a pending move': [{ live: pending, spec: { paused: false } }, moves],
  'leaving a pending move paused': [{ live: pending }, ''],
  'the old primary in the spec after a failover': [{ live: failedOver }, ''],
  'naming the new primary after a failover': [{ live: failedOver, spec: { primary: 'ct100' } }, ''],
  'a requested failback': [{ live: failedOver, overrides: { failbackEpoch: 7 } }, moves],
  'an automatic failback': [
    { live: failedOver, spec: { failback: { ...failback, policy: 'Automatic' } } },
    'move later',
  ],
  'a requested rollout': [{ overrides: { rollout: { request: 'r', at: 1 } } }, 'request later'],
};

for (const [name, [one, expected]] of Object.entries(cases))
  test(`${name} gives ${expected || 'no disruption'}, from a probe and from the record`, () => {
    assert.equal(kindsOf(one), expected);
    assert.equal(kindsOf({ ...one, live: { ...one.live, nodes: [] } }), expected);
  });

test('a move to a standby that is down is refused, and stops nothing', () => {
  const down = healthyNodes.map((node, at) =>
    at === 1 ? { ...node, redis: { state: 'refused' as const } } : node,
  );
  const one = { live: { nodes: down }, spec: { primary: 'ct101' } };
  assert.equal(kindsOf(one), 'move later');
  assert.ok(previewOf(one).disruptions[0]?.reason);
});

test('the plan has the programs and settings that the probe did not know', () => {
  const spec = { units: [...units, { name: 'new.service' }], redis: { ...redis, config: { hz: '20' } } };
  for (const action of [
    { kind: 'startUnits', units: ['new.service'] },
    { kind: 'applyConfig', settings: { hz: '20' } },
  ])
    assert.partialDeepStrictEqual(previewOf({ spec }).decision?.actions, [action]);
});

test('an edit that ends persistence names its cost, and a value that stays does not', () => {
  const withAof = (appendonly: string) => ({ spec: { redis: { ...redis, config: { appendonly } } } });
  assert.deepEqual(previewOf({ live: withAof('yes'), ...withAof('no') }).disruptions, [
    {
      kind: 'setting',
      when: 'now',
      message: 'With appendonly "no", Redis on ct100 and ct101 would stop its append-only file.',
    },
  ]);
  assert.equal(kindsOf({ live: withAof('no'), ...withAof('no') }), '');
  assert.equal(kindsOf({ live: withAof('no'), ...withAof('yes') }), '');
});

test('a maxmemory below what the primary uses is a disruption', () => {
  const kinds = ['1kb', '100gb', '0'].map((maxmemory) =>
    kindsOf({ spec: { redis: { ...redis, config: { maxmemory } } } }),
  );
  assert.deepEqual(kinds, ['memory now', '', '']);
});

test('a changed fence is noted as untried, and a copied one as unused', () => {
  const notesOf = (plugOf: (id: string) => string): string =>
    previewOf({
      live: { spec: { nodes: fencedNodes() } },
      spec: { nodes: fencedNodes((id) => agentFence(plugOf(id))) },
    }).notes.join('\n');
  assert.equal(
    notesOf((id) => id),
    '',
  );
  assert.match(
    notesOf((id) => id.replace('101', '102')),
    /^The changed fence of ct101 was not tried[^\n]*$/,
  );
  assert.match(
    notesOf(() => '100'),
    /^The fence of ct101 would not be used/,
  );
});

test("an agent's powerOn is shown, but not the arguments of a command", () => {
  const changes = (from: FenceSpec, to: FenceSpec): unknown[] => {
    const groupWith = (fence: FenceSpec) =>
      groupView({ spec: { nodes: fencedNodes(() => fence) } }).document.group;
    return changedFields(groupWith(from), groupWith(to)).map((change) => change.to);
  };
  const agent = { name: 'fence_pve' };
  assert.deepEqual(changes({ agent }, { agent: { ...agent, powerOn: true } }), [true, true]);
  assert.deepEqual(changes(sshFence('1'), { ...sshFence('1'), powerOn: ['on', '-P', 'hunter'] }), [
    '[redacted]',
    '[redacted]',
  ]);
});
