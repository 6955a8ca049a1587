import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Outcome } from '../../../../reconcilers/action.ts';
import type { Memory, NodeMemory } from '../../../../reconcilers/facts/memory.ts';
import { emptyMemory, withNodeMemory } from '../../../../reconcilers/facts/memory.ts';
import type { Situation } from '../../../../reconcilers/facts/situation.ts';
import { noteOutcome } from '../../../../reconcilers/note-outcome.ts';
import {
  includedDetail,
  noteWrite,
  skippedDetail,
  unsavedDetail,
  unsavedWrites,
} from '../../../../reconcilers/plan/settings/config-files.ts';
import type { Decision } from '../../../../reconcilers/reconcile.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { swapByHand } from '../../../support/world/events.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';

/** A converged group whose spec asks for one setting more. */
async function oneSettingMore(): Promise<Situation> {
  const group = await settledGroup(['a', 'b']);
  const situation = await group.situation();
  const { spec } = situation;
  return { ...situation, spec: { ...spec, redis: { ...spec.redis, config: { maxmemory: '1gb' } } } };
}

/** As the servers show it once it is set, whether their files have it or not. */
function set(situation: Situation, decision: Decision): Situation {
  const nodes = situation.observation.nodes.map((node) =>
    node.redis.state === 'answers'
      ? { ...node, redis: { ...node.redis, config: { ...node.redis.config, maxmemory: '1gb' } } }
      : node,
  );
  return { ...situation, status: decision.status, observation: { ...situation.observation, nodes } };
}

const kinds = ({ actions }: Decision) =>
  actions.map((action) => ('node' in action ? `${action.kind} ${action.node}` : action.kind));

/** Only settings that a probe shows are compared. */
function unset(situation: Situation): Situation {
  const nodes = situation.observation.nodes.map((node) =>
    node.redis.state === 'answers'
      ? { ...node, redis: { ...node.redis, config: { ...node.redis.config, maxmemory: '0' } } }
      : node,
  );
  return { ...situation, observation: { ...situation.observation, nodes } };
}

test('that a file is to be written is on record before anything is set', async () => {
  const decision = reconcile(unset(await oneSettingMore()));
  assert.deepEqual(kinds(decision), ['record', 'applyConfig a', 'applyConfig b']);
  assert.deepEqual(decision.status.configNotSaved, ['a', 'b']);
});

test('who comes after one that died between the setting and its file has the file written', async () => {
  const before = unset(await oneSettingMore());
  const after = { ...set(before, reconcile(before)), memory: emptyMemory };
  const decision = reconcile(after);
  assert.deepEqual(
    kinds(decision).filter((kind) => kind !== 'record'),
    ['persistRole a', 'persistRole b'],
  );
  assert.deepEqual(decision.status.configNotSaved, ['a', 'b']);
});

test('it goes off the record once the file is written, and nothing follows', async () => {
  const before = unset(await oneSettingMore());
  const first = reconcile(before);
  let { memory } = first;
  for (const action of first.actions)
    memory = noteOutcome(memory, action, { kind: 'done' }, { endedAt: before.now, epoch: 1 });
  const second = reconcile({ ...set(before, first), memory });
  assert.deepEqual(kinds(second), ['record']);
  assert.equal(second.status.configNotSaved, undefined);
  const third = reconcile({ ...set(before, second), memory: second.memory });
  assert.deepEqual(kinds(third), []);
});

test('an outcome that nobody knows leaves it on record', async () => {
  const before = unset(await oneSettingMore());
  const first = reconcile(before);
  const unknown = { kind: 'unknown', reason: 'OutcomeUnknown', message: 'no answer' } as const;
  let memory = first.memory;
  for (const action of first.actions)
    memory = noteOutcome(memory, action, action.kind === 'record' ? { kind: 'done' } : unknown, {
      endedAt: before.now,
      epoch: 1,
    });
  const second = reconcile({ ...set(before, first), memory });
  assert.deepEqual(kinds(second), ['persistRole a', 'persistRole b']);
});

const refusal: Outcome = {
  kind: 'done',
  detail: { [unsavedDetail]: 'ERR Rewriting config file: Permission denied', errno: 'EACCES' },
};

/** One pass in which a's server cannot write its file. */
function notWritten(situation: Situation): { decision: Decision; next: Situation } {
  const decision = reconcile(situation);
  let { memory } = decision;
  for (const action of decision.actions) {
    const isRefused = 'node' in action && action.node === 'a';
    memory = noteOutcome(memory, action, isRefused ? refusal : { kind: 'done' }, {
      endedAt: situation.now,
      epoch: 1,
    });
  }
  return { decision, next: { ...set(situation, decision), memory } };
}

const readiness = ({ status }: Decision) => status.conditions?.find(({ type }) => type === 'FailoverReady');

test('a file that cannot be written stays on record and keeps FailoverReady at False, with the file and the remedy', async () => {
  const { next } = notWritten(withFiles(unset(await oneSettingMore())));
  const decision = reconcile(next);
  assert.deepEqual(decision.status.configNotSaved, ['a']);
  const found = readiness(decision);
  assert.deepEqual([found?.status, found?.reason], ['False', 'ConfigFileNotWritten']);
  assert.match(
    found?.message ?? '',
    /\/etc\/redis\/redis\.conf .*Permission denied.*must be able to write both/,
  );
  // The controller that comes after it has not tried yet.
  const later = reconcile({ ...next, status: decision.status, memory: emptyMemory });
  assert.deepEqual(readiness(later), found);
});

test('a file that cannot be written is tried again with growing pauses, and nothing else is done meanwhile', async () => {
  let { next: situation } = notWritten(withFiles(unset(await oneSettingMore())));
  const begun = situation.now;
  const tries: number[] = [];
  for (let second = 0; second < 3600; second += 1) {
    const { decision, next } = notWritten({ ...situation, now: begun + second * 1000 });
    const acts = kinds(decision).filter((kind) => kind !== 'record');
    if (acts.length > 0) assert.deepEqual(acts, ['persistRole a']);
    if (acts.length > 0) tries.push(second);
    situation = next;
  }
  assert.deepEqual(tries.slice(0, 5), [2, 6, 14, 30, 62]);
  assert.ok(tries.length < 20, String(tries));
});

test('once the file can be written, it goes off the record and a failover is ready', async () => {
  const { next } = notWritten(withFiles(unset(await oneSettingMore())));
  const now = next.now + 60_000;
  const again = reconcile({ ...next, now });
  let { memory } = again;
  for (const action of again.actions)
    memory = noteOutcome(memory, action, { kind: 'done' }, { endedAt: now, epoch: 1 });
  const decision = reconcile({ ...set(next, again), memory, now });
  assert.equal(decision.status.configNotSaved, undefined);
  assert.equal(readiness(decision)?.status, 'True');
});

test('a role in an included file is reported with the line to delete', async () => {
  const before = withFiles(unset(await oneSettingMore()));
  const decision = reconcile(before);
  const detail = { [unsavedDetail]: 'replicaof a 6379', [includedDetail]: '/etc/redis/role.conf' };
  let { memory } = decision;
  for (const action of decision.actions)
    memory = noteOutcome(memory, action, { kind: 'done', detail }, { endedAt: before.now, epoch: 1 });
  const found = readiness(reconcile({ ...set(before, decision), memory }));
  assert.equal(found?.reason, 'ConfigFileNotWritten');
  assert.match(found?.message ?? '', /'replicaof a 6379' from \/etc\/redis\/role\.conf.*Delete that line/);
});

/** The first pass after a partition in which b's start record could not be stored. */
async function afterPartition(known: NodeMemory, isRedisUp = true): Promise<Decision> {
  const situation = await (await settledGroup(['a', 'b'])).situation();
  const { now, observation } = situation;
  const detail = { [unsavedDetail]: 'its host does not answer over SSH.', [skippedDetail]: 1 };
  let memory = withNodeMemory(situation.memory, 'b', { ...known, hostAnswers: false });
  for (const _ of [1, 2, 3, 4])
    memory = noteWrite(memory, { kind: 'persistRole', node: 'b' }, { kind: 'done', detail }, now);
  const nodes = observation.nodes.map((node) =>
    node.name === 'b' && !isRedisUp ? { ...node, redis: { state: 'loading' as const } } : node,
  );
  return reconcile({ ...situation, memory, observation: { ...observation, nodes } });
}

test('a save that has failed is repeated as soon as the host is back, even if a setting may change again', async () => {
  for (const known of [{}, { passingSetAt: Number.MAX_SAFE_INTEGER }])
    assert.ok(kinds(await afterPartition(known)).includes('persistRole b'));
});

test('a host that answers again is no longer blamed for a save that has to wait', async () => {
  const { status } = await afterPartition({}, false);
  const found = status.findings?.find(({ reason }) => reason === 'ConfigFileNotWritten');
  assert.match(found?.message ?? '', /Its host answers again/);
  assert.doesNotMatch(found?.message ?? '', /SSH/);
});

function withFiles(situation: Situation): Situation {
  const nodes = situation.observation.nodes.map((node) =>
    node.redis.state === 'answers'
      ? { ...node, redis: { ...node.redis, configFile: '/etc/redis/redis.conf' } }
      : node,
  );
  return { ...situation, observation: { ...situation.observation, nodes } };
}

test('a controller without a record has the roles written of the nodes that it takes up, once (seed 2053)', async () => {
  const group = await settledGroup(['a', 'b']);
  const a = group.world.get('a');
  // The controller before it died between the promotion and the config file.
  a.savedRole = { role: 'replica', of: 'b' };
  group.status = {};
  group.restart();
  assert.ok(await group.settle());
  assert.deepEqual(a.savedRole, { role: 'primary', of: undefined });
  assert.equal(group.status.configNotSaved, undefined);
});

test('after a switchover by hand without CONFIG REWRITE, the controller has the new roles written', async () => {
  const group = new SimGroup(['a', 'b']);
  // In its first passes it writes the config files itself, which says nothing about what a person does later.
  assert.ok(await group.settle());
  swapByHand(group.world, 'b');
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  const saved = ['a', 'b'].map((name) => group.world.get(name).savedRole.role);
  assert.deepEqual(saved, ['replica', 'primary']);
  assert.equal(group.status.configNotSaved, undefined);
});

test('a role that was changed by hand and back is written, too: its file may have the one in between (seed 240115)', async () => {
  const group = await settledGroup(['a', 'b']);
  const b = group.world.get('b');
  group.world.promote(b);
  b.savedRole = { role: 'primary', of: undefined };
  await group.pass();
  swapByHand(group.world, 'a');
  assert.ok(await group.settle());
  assert.equal(b.savedRole.role, 'replica');
});

test('a primary that was a replica for a while when nobody looked has its role written, too (seed 390119)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const a = world.get('a');
  for (const to of ['b', 'a']) {
    swapByHand(world, to);
    world.advance(1_000);
  }
  a.savedRole = { role: 'replica', of: 'b' };
  group.restart();
  assert.ok(await group.settle());
  assert.deepEqual(a.savedRole, { role: 'primary', of: undefined });
});

test('a config file that was put back with an older role is written again, but not each time that it is read', async () => {
  const group = await settledGroup(['a', 'b']);
  const situation = await group.situation();
  const nodes = situation.observation.nodes.map((node) => ({ ...node, startsAs: 'no one' }));
  const after = (memory: Memory, minutes: number) => {
    const begunAt = situation.now + minutes * 60_000;
    return reconcile({ ...situation, memory, now: begunAt, observation: { begunAt, nodes } });
  };
  const first = after(situation.memory, 0);
  assert.deepEqual(kinds(first), ['record', 'persistRole b']);
  const memory = {
    ...first.memory,
    nodes: { ...first.memory.nodes, b: { ...first.memory.nodes.b, saved: true } },
  };
  // This file does not belong to that Redis, which runs in a container, or Ansible is at it again.
  assert.ok(!kinds(after(memory, 1)).includes('persistRole b'));
  assert.ok(kinds(after(memory, 11)).includes('persistRole b'));
});

test('a record that is older than the epoch of the hosts has the roles written once more (seed 70097)', async () => {
  const group = await settledGroup(['a', 'b']);
  const a = group.world.get('a');
  // A backup of the record was put back just after a was promoted, before its config file was written.
  a.savedRole = { role: 'replica', of: 'b' };
  for (const name of ['a', 'b']) group.world.host(name).epoch = 12;
  group.restart();
  assert.ok(await group.settle());
  assert.deepEqual(a.savedRole, { role: 'primary', of: undefined });
  assert.equal(group.status.configNotSaved, undefined);
});

test('before programs are started that report when they are ready, the old primary has its new role in its config file (seed 3144)', async () => {
  const group = await settledGroup(['a', 'b']);
  const situation = await group.situation();
  const asked = { ...situation, spec: { ...situation.spec, primary: 'b' } };
  const order = (kind: string) => kinds(reconcile(asked)).indexOf(kind);
  assert.ok(order('persistRole a') > order('handOver'));
  assert.ok(order('startUnits b') > order('persistRole a'));
  // The new primary is not held up while its clients come.
  assert.ok(order('persistRole b') > order('startUnits b'));
});

test('a start record is stored soon after its host is back, however long that was away', () => {
  const memory = { saved: false, unwritable: { message: 'away', count: 20, at: 0 } };
  const writes = (host: object) =>
    unsavedWrites({ now: 10_000, status: {}, nodes: [{ name: 'a', data: {}, memory, host }] } as never, []);
  assert.deepEqual(writes({ state: 'silent' }), []);
  assert.deepEqual(writes({ state: 'answers', hasStartHook: true }), [{ kind: 'persistRole', node: 'a' }]);
});
