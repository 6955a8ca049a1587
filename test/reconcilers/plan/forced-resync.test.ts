import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { PrimaryView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { changeIntegrity } from '../../support/node/sim-integrity.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import {
  type GroupOptions,
  groupOf,
  machine,
  type NodeOptions,
  primaryView,
  replicaOf,
} from '../group-of.ts';

interface Case extends Pick<GroupOptions, 'spec'> {
  readonly primary?: Partial<PrimaryView>;
  readonly replica?: Partial<ReplicaView>;
  readonly ct100?: NodeOptions;
  readonly ct102?: NodeOptions;
}

const version = 'Redis 8.0.2';
const online = { host: 'ct101', port: 6379, state: 'online', offset: 5_000, lagSeconds: 0 } as const;

/** ct101 has rejected a write, and could be resynced but for what the case says. */
function actionsOf({ primary, replica, ct100, ct102, ...options }: Case) {
  const nodes = {
    ct100: { redis: primaryView({ version, replicas: [online], ...primary }), ...ct100 },
    ct101: { redis: replicaOf('ct100', { version, errorReplies: 1, ...replica }) },
    ...(ct102 && { ct102 }),
  };
  const group = groupOf({ ...options, nodes });
  return planFor(group, decidePrimary(group)).actions;
}

const resyncs = (options: Case) => actionsOf(options).filter(({ kind }) => kind === 'resyncReplica');

test('a standby that has rejected a write is resynced', () => {
  assert.deepEqual(resyncs({}), [
    { kind: 'resyncReplica', node: 'ct101', to: 'ct100', replicationId: 'id-1' },
  ]);
});

const fenced = { config: { 'min-replicas-to-write': fenceValues.fenced } };

const leftAlone: Readonly<Record<string, Case>> = {
  'it has rejected nothing': { replica: { errorReplies: 0 } },
  'it is still older': { replica: { version: 'Redis 7.0.15' } },
  'it still lacks a module': { primary: { modules: ['ReJSON'] } },
  'it has fewer databases': {
    primary: { config: { databases: '32' } },
    replica: { config: { databases: '16' } },
  },
  'it still lacks a command': { primary: { commands: 240 }, replica: { commands: 239 } },
  'it still evicts': { replica: { errorReplies: 0, evictedKeys: 1, evictsAsReplica: true } },
  'its link is down': { replica: { link: 'down' } },
  'it has another history than the primary': { replica: { replicationId: 'id-0' } },
  'it may not change its role': { replica: { deniedCommands: ['replicaof'] } },
  'the primary would refuse writes without it': { primary: fenced },
  'the primary cannot save': { primary: { diskFailing: true } },
  'the snapshot would fill the disk of the primary': {
    primary: { syncsViaDisk: true },
    ct100: { host: machine('running', { freeDiskBytes: 0 }) },
  },
  'another standby is in a full resync': { ct102: { redis: replicaOf('ct100', { link: 'syncing' }) } },
  'the repair is off': { spec: { repair: { incompleteData: false } } },
  'the group is paused': { spec: { paused: true } },
};

for (const [when, options] of Object.entries(leftAlone))
  test(`a standby is not resynced when ${when}`, () => assert.deepEqual(resyncs(options), []));

test('the write fence stays for a resync while another standby acknowledges', () => {
  const options = { primary: { ...fenced, replicas: [online, online] }, ct102: {} };
  assert.equal(resyncs(options).length, 1);
});

/** Runs a pass each second, and counts the forced resyncs. */
async function run(group: SimGroup, seconds: number): Promise<number> {
  let forced = 0;
  for (let second = 0; second < seconds; second += 1) {
    await group.pass();
    forced += group.events.filter(
      (event) => event.kind === 'acted' && event.action.kind === 'resyncReplica',
    ).length;
    group.world.write();
    group.world.advance(1_000);
  }
  return forced;
}

/** `b` is older than its primary, and drops writes that no probe sees before it is upgraded. */
async function upgradedUnseen(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const b = world.get('b');
  changeIntegrity(world.get('a'), { version });
  changeIntegrity(b, { version: 'Redis 7.0.15' });
  await run(group, 3);
  changeIntegrity(b, { rejectsWrites: true });
  world.write();
  world.advance(1_000);
  endProcess(b, 'stopped', world.now);
  changeIntegrity(b, { version, rejectsWrites: false });
  startProcess(b, world.now);
  world.advance(1_000);
  group.restart();
  assert.deepEqual([b.link, b.integrity.damage, b.integrity.errorReplies], ['up', 'droppedWrites', 0]);
  return group;
}

test('a switchover to an upgraded standby waits for one full resync', async () => {
  const group = await upgradedUnseen();
  group.edit({ primary: 'b' });
  assert.equal(await run(group, 60), 1);
  assert.equal(group.status.currentPrimary, 'b');
  assert.equal(group.world.get('b').integrity.damage, 'none');
});

test('an upgraded standby does not replace a primary that crashes before the resync', async () => {
  const group = await upgradedUnseen();
  endProcess(group.world.get('a'), 'stopped', group.world.now);
  await run(group, 120);
  assert.equal(group.world.get('b').role, 'replica');
  assert.match(group.condition('Ready')?.message ?? '', /b may lack data.*accept-data-of b/);
});

test('a standby that keeps rejecting writes is resynced three times, also by several controllers', async () => {
  const group = await settledGroup(['a', 'b']);
  changeIntegrity(group.world.get('b'), { rejectsWrites: true });
  const forced = await run(group, 120);
  group.restart();
  assert.equal(forced + (await run(group, 800)), 3);
  assert.match(group.condition('FailoverReady')?.message ?? '', /Fix the cause/);
});
