import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDown } from '../../../controller/commands/cli/hold/hold-command.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { proofOfStop } from '../../../reconcilers/fencing/proofs.ts';
import { nodeStatuses } from '../../../reconcilers/report/status-report.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';
import type { GroupOptions, NodeOptions } from '../group-of.ts';
import { cutOff, groupOf, machine, now, openSwitchover, primaryView } from '../group-of.ts';

const noWatchdog = { lease: { state: 'absent' } } as const;
const leaving = { ...noWatchdog, leaving: 'goes' } as const;
const idle: NodeOptions = { host: machine('stopped', leaving) };
const neverArmed = { recorded: { lease: { state: 'absent', seconds: 15 } } } as const;
const withoutRedis: NodeOptions = {
  redis: { state: 'refused' },
  host: machine('stopped', { ...noWatchdog, redisUnit: plainUnit('redis-server.service', 'stopped') }),
};

/** The proof for ct101 a minute after this last probe, from its record alone. */
function proofAfter(ct101: NodeOptions, options: GroupOptions = {}) {
  const [, recorded = {}] = nodeStatuses(groupOf({ ...options, nodes: { ct101 } }), 'ct100');
  const unreachable = cutOff(60);
  const contact = { ct100: { until: now - 60_000, isOver: true } };
  const memory = { ...unreachable.memory, replicaContact: contact, reception: contact };
  const group = groupOf({ nodes: { ct101: { ...unreachable, memory, recorded } } });
  return proofOfStop(nodeOf(group, 'ct101'), group);
}

test('a standby whose shutdown has stopped its watchdog is proved free of programs', () => {
  for (const node of [idle, { ...idle, ...neverArmed }, withoutRedis])
    assert.equal(proofAfter(node), 'LeaseExpired');
});

const unproved: readonly (readonly [string, NodeOptions, GroupOptions?])[] = [
  ['its program was still stopping', { host: machine('stopping', leaving) }],
  ['it was not going down', { host: machine('stopped', noWatchdog) }],
  ['it never had one, and only its Redis was down', { ...withoutRedis, ...neverArmed }],
  ['its Redis was a primary', { ...idle, redis: primaryView() }],
  ['it is the primary on record', withoutRedis, { status: { currentPrimary: 'ct101' } }],
  ['it was being promoted', idle, { status: openSwitchover() }],
  ['the group was paused', idle, { spec: { paused: true } }],
];
for (const [when, node, options] of unproved)
  test(`a node without a watchdog is not proved free of programs if ${when}`, () => {
    assert.equal(proofAfter(node, options), undefined);
  });

test('a hold is complete once the lease of a node that is off has expired', async () => {
  const group = await settledGroup(['a', 'b'], 5);
  group.world.power('b', false);
  group.edit({ units: group.spec.units.map((unit) => ({ ...unit, hold: true })) });
  await runLoop(group, 4);
  assert.equal(isDown(group.status, 'bot-a.service'), false);
  await runLoop(group, 15);
  assert.equal(isDown(group.status, 'bot-a.service'), true);
});
