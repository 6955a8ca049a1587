import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { endProcess, type Server, startProcess } from '../../../support/node/server.ts';
import type { SimGroup } from '../../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../../support/world/sim-steps.ts';

const names = ['a', 'b'];
const serversOf = ({ world }: SimGroup): Server[] => names.map((name) => world.get(name));

/** A group with a write in its snapshots, whose spec has just asked for an AOF. A rewrite takes 10 s. */
async function asked(): Promise<SimGroup> {
  const group = await settledGroup(names);
  group.world.write();
  await runLoop(group, 2);
  for (const server of serversOf(group)) {
    Object.assign(server, { snapshot: server.data, saveMs: 10_000 });
    for (const config of [server.config, server.savedConfig]) config.appendonly = 'no';
  }
  group.edit({ redis: { ...group.spec.redis, config: { appendonly: 'yes' } } });
  return group;
}

/** Runs the controller, and checks before each of its commands that no node would restart from a missing AOF. */
async function runSafely(group: SimGroup, seconds: number): Promise<void> {
  const check = (): void => {
    for (const { name, savedConfig, appendOnly } of serversOf(group))
      assert.ok(appendOnly || savedConfig.appendonly === 'no', `${name} would restart empty`);
  };
  group.meddling.between = check;
  await runLoop(group, seconds, { afterPass: check });
  group.meddling.between = () => undefined;
}

function assertHasAofs(group: SimGroup): void {
  for (const { appendOnly, savedConfig } of serversOf(group))
    assert.deepEqual([appendOnly, savedConfig.appendonly], [true, 'yes']);
  assert.equal(group.status.internal?.firstAofs, undefined);
  assert.deepEqual(withheld(group), []);
}

const withheld = ({ status }: Pick<SimGroup, 'status'>) =>
  (status.findings ?? []).filter(({ reason }) => reason === 'SettingWithheld');

test('appendonly yes is saved only once the AOF is complete, wherever the controller is killed', async () => {
  for (let effects = 0; effects < 16; effects += 1) {
    const group = await asked();
    group.meddling.killAfter = effects || undefined;
    await runSafely(group, 30);
    assertHasAofs(group);
  }
});

test('a switchover during the first rewrite saves the new roles at once, without the AOF', async () => {
  const group = await asked();
  await runSafely(group, 3);
  assert.ok(serversOf(group).every(({ firstAofSince }) => firstAofSince !== undefined));
  group.edit({ primary: 'b' });
  await runSafely(group, 3);
  assert.deepEqual(
    serversOf(group).map(({ savedRole }) => savedRole.role),
    ['replica', 'primary'],
  );
  await runSafely(group, 90);
  assertHasAofs(group);
});

test('both nodes keep their data if they crash during the first rewrite, and get their AOF afterwards', async () => {
  const group = await asked();
  await runSafely(group, 3);
  const writes = group.world.writesOn('a');
  for (const server of serversOf(group)) endProcess(server, 'crashed', group.world.now);
  for (const server of serversOf(group)) startProcess(server, group.world.now);
  await runSafely(group, 90);
  for (const name of names) assert.deepEqual(group.world.writesOn(name), writes);
  assertHasAofs(group);
});

test('a primary is not expected to restart from an AOF that it is still writing', async () => {
  const group = await asked();
  const aofBytes = async () => (await group.situation()).memory.nodes.a?.lastSeen?.aofBytes;
  await runSafely(group, 3);
  assert.equal(await aofBytes(), undefined);
  await runSafely(group, 30);
  assert.notEqual(await aofBytes(), undefined);
});

test('an AOF that somebody has turned off is not loaded again before it is rewritten', async () => {
  const group = await asked();
  await runSafely(group, 30);
  const b = group.world.get('b');
  b.appendOnly = false;
  b.config.appendonly = 'no';
  group.restart();
  await runLoop(group, 2);
  await runSafely(group, 30);
  assertHasAofs(group);
});

test('a first AOF that fails is turned off, reported, and tried again less and less often', async () => {
  const group = await asked();
  const a = group.world.get('a');
  a.rewritesFail = true;
  await runSafely(group, 15);
  assert.equal(a.config.appendonly, 'no');
  assert.match(withheld(group)[0]?.message ?? '', /^a has no AOF yet.*failed to write its first AOF/);
  assert.equal(group.condition('Ready')?.status, 'True');
  await runSafely(group, 300);
  assert.equal(group.status.internal?.firstAofs?.[0]?.failures, 5);
  a.rewritesFail = false;
  await runSafely(group, 200);
  assertHasAofs(group);
});

for (const [what, change, why] of [
  ['is too small', { host: { freeDataBytes: 50_000_000 } }, /Free disk space on b/],
  ['fails its snapshots', { redis: { diskFailing: true } }, /last snapshot failed/],
] as const)
  test(`no AOF is begun on a disk that ${what}`, async () => {
    const group = await asked();
    await group.pass();
    const situation = await group.situation();
    const nodes = situation.observation.nodes.map((node) => {
      if (node.name !== 'b') return node;
      const { host = {}, redis = {} }: { host?: object; redis?: object } = change;
      return { ...node, host: { ...node.host, ...host }, redis: { ...node.redis, ...redis } };
    });
    const decision = reconcile({ ...situation, observation: { ...situation.observation, nodes } });
    assert.deepEqual(
      decision.actions.flatMap((one) =>
        one.kind === 'applyConfig' && one.settings.appendonly ? one.node : [],
      ),
      ['a'],
    );
    assert.match(withheld(decision)[0]?.message ?? '', why);
  });
