import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import type { EffectOf } from '../../../../reconcilers/action.ts';
import { conditionOf } from '../../../../reconcilers/facts/condition-of.ts';
import { derive } from '../../../../reconcilers/facts/derive.ts';
import { emptyMemory, nodeMemory } from '../../../../reconcilers/facts/memory.ts';
import { noteOutcome } from '../../../../reconcilers/note-outcome.ts';
import { isAlarming } from '../../../../reconcilers/notices/alerts.ts';
import { noteRefusedConfig, refusedSetting } from '../../../../reconcilers/plan/settings/redis-config.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';
import { withRedis } from '../../with-redis.ts';

const writable = (config: object) => ({ config: { ...config, 'replica-read-only': 'no' } });

test('a switchover waits until the old primary shows that it will refuse writes as a replica', async () => {
  const group = await settledGroup(['a', 'b']);
  group.edit({ primary: 'b' });
  const { config } = group.world.get('a');
  const seen = withRedis(await group.situation(), { a: writable(config) });
  const first = reconcile(seen);
  const set = first.actions.find((action) => action.kind === 'applyConfig');
  assert.deepEqual(set?.settings, { 'replica-read-only': 'yes' });
  assert.equal(
    first.actions.some(({ kind }) => kind === 'handOver'),
    false,
  );
  const waits = first.status.conditions?.find(({ type }) => type === 'PrimaryAsRequested');
  assert.equal(waits?.reason, 'ReplicaWritable');
  // Redis took it, and the next probe shows it.
  let { memory } = first;
  for (const action of first.actions)
    memory = noteOutcome(memory, action, { kind: 'done' }, { endedAt: seen.now, epoch: 1 });
  const shown = { config: { ...config, 'replica-read-only': 'yes' } };
  const next = reconcile(withRedis({ ...seen, status: first.status, memory }, { a: shown }));
  assert.ok(next.actions.some(({ kind }) => kind === 'handOver'));
});

test('a handover that is tried again waits for that as well (seed 10113)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world, meddling } = group;
  const { config } = world.get('a');
  const shown: (string | undefined)[] = [];
  let isFirst = true;
  meddling.between = (command, node) => {
    if (node === 'a' && command === 'follow') shown.push(world.get('a').config['replica-read-only']);
    if (node !== 'a' || command !== 'pause' || !isFirst) return;
    isFirst = false;
    // The answer to the pause is lost, and somebody changes the setting just then.
    meddling.unknowns.push({ node, applied: false });
    world.get('a').config = { ...config, 'replica-read-only': 'no' };
  };
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  assert.deepEqual(shown, ['yes']);
});

test('what spec.redis.config says of a setting that is the controller’s own is not followed', async () => {
  const group = await settledGroup(['a', 'b']);
  const situation = withRedis(await group.situation(), { b: writable(group.world.get('b').config) });
  const redis = { unit: 'redis-server.service', config: { 'replica-read-only': 'no' } };
  const decision = reconcile({ ...situation, spec: { ...situation.spec, redis } });
  const set = decision.actions.find((action) => action.kind === 'applyConfig');
  assert.deepEqual([set?.node, set?.settings], ['b', { 'replica-read-only': 'yes' }]);
});

test('a primary lets its replicas wait before a full sync, unless the group asks for something else', async () => {
  // Killed, and back at once without its data, a primary that syncs immediately wipes the only copy within a second.
  const group = await settledGroup(['a', 'b']);
  const config = { ...group.world.get('a').config, 'repl-diskless-sync-delay': '0' };
  const situation = withRedis(await group.situation(), { a: { config } });
  const set = (seen: typeof situation) =>
    reconcile(seen).actions.flatMap((action) => (action.kind === 'applyConfig' ? [action.settings] : []));
  assert.deepEqual(set(situation), [{ 'repl-diskless-sync-delay': '5' }]);
  const redis = { unit: 'redis-server.service', config: { 'repl-diskless-sync-delay': '0' } };
  assert.deepEqual(set({ ...situation, spec: { ...situation.spec, redis } }), []);
});

/** What the controller sets on the nodes a and b of a group at rest that show `settings`. */
async function setOver(
  settings: Readonly<Record<string, string>>,
  redis: Partial<FailoverGroupSpec['redis']> = {},
): Promise<unknown> {
  const group = await settledGroup(['a', 'b']);
  const shown = (node: 'a' | 'b') => ({ config: { ...group.world.get(node).config, ...settings } });
  const seen = withRedis(await group.situation(), { a: shown('a'), b: shown('b') });
  const spec = { ...seen.spec, redis: { ...seen.spec.redis, ...redis } };
  return reconcile({ ...seen, spec }).actions.flatMap((action) =>
    action.kind === 'applyConfig' ? [[action.node, action.settings]] : [],
  );
}
const onBoth = (settings: Readonly<Record<string, string>>) => [
  ['a', settings],
  ['b', settings],
];

const forever = { 'repl-backlog-ttl': '2147483647' };

test("the user's tcp-keepalive is left alone", async () => {
  for (const value of ['300', '0', '3']) assert.deepEqual(await setOver({ 'tcp-keepalive': value }), []);
});

test('a primary keeps its history however long it has no replica: with another one it seems to have lost its data', async () => {
  assert.deepEqual(await setOver({ 'repl-backlog-ttl': '3600' }), onBoth(forever));
});

test('where the ports speak TLS, the replicas do, too', async () => {
  const plain = { 'tls-replication': 'no' };
  assert.deepEqual(await setOver(plain, { tls: {} }), onBoth({ 'tls-replication': 'yes' }));
  assert.deepEqual(await setOver(plain), []);
});

test('a refused setting is reported by who has not tried it, too, until the spec is edited', async () => {
  const group = await settledGroup(['a', 'b']);
  group.edit({ redis: { ...group.spec.redis, config: { maxmemory: '1gb' } } });
  const seen = await group.situation();
  const lacks = { config: { ...group.world.get('a').config, maxmemory: '0' } };
  const internal = { refusedSetting: 'a refuses maxmemory' };
  const status = { ...seen.status, internal, observedGeneration: seen.generation };
  const ready = (generation: number) => {
    const fresh = { ...seen, generation, status, memory: emptyMemory };
    const found = reconcile(withRedis(fresh, { a: lacks, b: lacks })).status.conditions;
    return found?.find(({ type }) => type === 'Ready')?.reason;
  };
  assert.equal(ready(seen.generation), 'SettingRefused');
  assert.notEqual(ready(seen.generation + 1), 'SettingRefused');
});

for (const [place, host, advice] of [
  ['a pod of the chart', 'redis-0.redis-pods.shop.svc', /only at start.*chart's value startConfig/],
  ['a machine', '10.0.0.1', /only at start.*config file of Redis/],
] as const)
  test(`a setting that Redis takes only at start is given its place on ${place}`, async () => {
    const group = derive(await (await settledGroup(['a', 'b'])).situation());
    const [node] = group.nodes;
    assert.ok(node?.spec);
    const spec = { ...node.spec, redis: { host, port: 6379 } };
    const said = (name: string, startOnly?: string[]): string => {
      const settings = { [name]: '32' };
      const action = { kind: 'applyConfig', node: 'a', settings } as EffectOf<'applyConfig'>;
      const refusal = {
        kind: 'refused',
        reason: 'InvalidSetting',
        message: 'ERR no',
        startOnly: startOnly ?? [],
      } as const;
      const memory = startOnly
        ? nodeMemory(noteRefusedConfig(emptyMemory, action, refusal, 0), 'a')
        : node.memory;
      const nodes = [{ ...node, spec, memory, host: { state: 'none' } as const }];
      const redis = { ...group.spec.redis, config: settings };
      return refusedSetting({ ...group, nodes, spec: { ...group.spec, redis } })?.message ?? '';
    };
    assert.match(said('databases', ['databases']), advice);
    assert.match(said('rename-command'), advice);
    assert.match(said('maxmemory', []), /Fix that value/);
    assert.match(said('maxmemmory'), /Fix that name/);
  });

async function withEditedSetting() {
  const group = await settledGroup(['a', 'b']);
  for (const node of ['a', 'b']) group.world.get(node).config.hz = '10';
  group.edit({ redis: { ...group.spec.redis, config: { hz: '20' } } });
  return group;
}

test('an edited setting delays Ready until Redis has accepted it, and alarms nobody', async () => {
  const group = await withEditedSetting();
  await group.pass();
  assert.equal(group.condition('Ready')?.reason, 'SettingPending');
  assert.equal(group.status.settling?.state, 'Waiting');
  assert.deepEqual(
    group.status.findings?.filter((one) => one.condition === 'Ready' && isAlarming(one)),
    [],
  );
  await group.pass();
  assert.equal(group.condition('Ready')?.status, 'True');
  group.restart();
  group.world.get('b').config.hz = '10';
  await group.pass();
  assert.equal(group.condition('Ready')?.status, 'True', 'a repair does not take it back');
});

for (const isNew of [false, true])
  test(`${isNew ? 'a new' : 'an edited'} group is never Ready with a setting that times out and is then refused`, async () => {
    let seen = await (await withEditedSetting()).situation();
    if (isNew) seen = { ...seen, status: {}, memory: emptyMemory };
    const timeout = { kind: 'unknown', reason: 'OutcomeUnknown', message: 'timed out' } as const;
    const refusal = { kind: 'refused', reason: 'InvalidSetting', message: 'ERR no' } as const;
    const reasons = [timeout, refusal, refusal].map((outcome) => {
      let { status, memory, actions, epoch } = reconcile(seen);
      for (const action of actions.filter(({ kind }) => kind === 'applyConfig'))
        memory = noteOutcome(memory, action, outcome, { endedAt: seen.now, epoch });
      seen = { ...seen, status, memory };
      return conditionOf(status, 'Ready')?.reason;
    });
    assert.deepEqual(reasons, ['SettingPending', 'SettingPending', 'SettingRefused']);
  });

test('a setting is not awaited on a node that is unreachable', async () => {
  const group = await withEditedSetting();
  group.world.get('b').process = 'hung';
  await group.pass();
  await group.pass();
  assert.equal(group.world.get('a').config.hz, '20');
  assert.ok(group.status.findings?.every(({ reason }) => reason !== 'SettingPending'));
});
