import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drillAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import type { DrillKind } from '../../../crd/spec/drill-spec.ts';
import { whyNoDrill } from '../../../reconcilers/drill/due-drill.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { stepsOf } from '../../../reconcilers/transition/drill.ts';
import { startProcess } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { fenceOf } from '../group-of.ts';

async function groupWithFences(): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], 5);
  group.world.hasHypervisor = true;
  const fence = (name: string) => ({ ...fenceOf(name), powerOn: ['pct', 'start', name] });
  group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, fence: fence(node.name) })) });
  assert.ok(await group.settle());
  assert.equal(group.condition('FailoverReady')?.status, 'True', group.condition('FailoverReady')?.message);
  return group;
}

const ask = (group: SimGroup, kind: DrillKind): void => {
  group.annotations = { [drillAnnotation]: formatDrillRequest({ kind, at: group.world.now }) };
};

async function seconds(group: SimGroup, count: number): Promise<void> {
  for (const end = group.world.now + count * 1_000; group.world.now < end;) {
    const result = await group.pass();
    group.world.write();
    group.world.advance(result === 'idle' ? 1_000 : 10);
  }
}

for (const kind of ['switchover', 'kill-redis', 'kill-programs', 'power-off'] as const)
  test(`a drill puts everything back: ${kind}`, async () => {
    const group = await groupWithFences();
    ask(group, kind);
    await seconds(group, 110);
    const { last, open } = group.status.drills ?? {};
    assert.equal(open, undefined);
    assert.equal(last?.outcome, 'Passed', last?.message);
    assert.deepEqual(
      last?.steps.map(({ step }) => step),
      stepsOf[kind],
    );
    assert.equal(group.status.currentPrimary, 'a');
    assert.deepEqual(group.world.violations, []);
    assert.ok(await group.settle(), JSON.stringify(group.status.conditions));
    const count = group.status.epoch;
    await seconds(group, 100);
    assert.equal(group.status.epoch, count, 'it happens once');
    assert.ok(
      !group.status.findings?.some(({ reason }) => reason === 'CoolingDown'),
      'a drill is no failover',
    );
  });

test('a drill does not begin while a failover would not succeed', async () => {
  const group = await groupWithFences();
  group.world.cut('a', 'b', true);
  await seconds(group, 70);
  ask(group, 'kill-redis');
  await seconds(group, 10);
  assert.equal(group.status.drills, undefined);
});

for (const kind of ['switchover', 'kill-redis', 'power-off', 'kill-programs'] as const)
  test(`a primary that could not be promoted again refuses only the drills that move it: ${kind}`, async () => {
    const group = await groupWithFences();
    Object.assign(group.world.get('a').config, { 'replica-priority': '0' });
    ask(group, kind);
    await seconds(group, 2);
    const expected = kind === 'kill-programs' ? undefined : Reason.CandidatePriorityZero;
    assert.equal(group.status.drills?.refused?.reason, expected);
  });

test('a drill fails at once, with the cause, if only an operator can clear its way back', async () => {
  const group = await groupWithFences();
  ask(group, 'switchover');
  await group.pass();
  Object.assign(group.world.get('a').config, { 'replica-priority': '0' });
  await seconds(group, 40);
  assert.match(group.status.drills?.last?.message ?? '', /^The switchover to a is blocked\. .*priority 0/);
});

test('a drill waits out a failed save on its way back, since the controller saves again', async () => {
  const group = await groupWithFences();
  ask(group, 'switchover');
  await group.pass();
  Object.assign(group.world.get('a'), { isDiskFailing: true, savesFail: true });
  await seconds(group, 40);
  group.world.get('a').savesFail = false;
  await seconds(group, 70);
  const { last } = group.status.drills ?? {};
  assert.deepEqual([last?.outcome, group.status.currentPrimary], ['Passed', 'a'], last?.message);
});

test('a drill whose standby dies stops where it is, and the schedule waits for a good one', async () => {
  const group = await groupWithFences();
  ask(group, 'switchover');
  await group.pass();
  group.world.power('b', false);
  await seconds(group, 130);
  assert.equal(group.status.drills?.last?.outcome, 'Failed');
  assert.equal(group.status.currentPrimary, 'a');
  assert.deepEqual(group.world.violations, []);
  group.world.power('b', true);
  startProcess(group.world.get('b'), group.world.now);
  assert.ok(await group.settle());
});

test('somebody who asks for another primary ends the drill', async () => {
  const group = await groupWithFences();
  ask(group, 'switchover');
  await group.pass();
  group.edit({ primary: 'b' });
  await seconds(group, 60);
  assert.equal(group.status.drills?.last?.outcome, 'Stopped');
  assert.equal(group.status.currentPrimary, 'b');
});

test('a controller that is killed anywhere in a drill does not strike twice, and ends it', async () => {
  for (let after = 0; after < 12; after += 1) {
    const group = await groupWithFences();
    ask(group, 'kill-redis');
    group.meddling.killAfter = after;
    group.meddling.effects.length = 0;
    await seconds(group, 130);
    const kills = group.meddling.effects.filter((effect) => effect.startsWith('kill'));
    assert.ok(kills.length <= 1, kills.join());
    assert.equal(group.status.drills?.open, undefined, `killed after ${after}`);
    assert.deepEqual(group.world.violations, []);
    assert.ok(await group.settle(), `killed after ${after}: ${JSON.stringify(group.status.conditions)}`);
  }
});

test('a controller that ends anywhere in a drill does not leave the machine switched off', async () => {
  for (let after = 0; after < 10; after += 1)
    for (const how of ['killed', 'restarted'] as const) {
      const group = await groupWithFences();
      ask(group, 'power-off');
      if (how === 'killed') group.meddling.killAfter = after;
      else {
        await seconds(group, after);
        group.restart();
      }
      await seconds(group, 300);
      const what = `${how} after ${after}: ${JSON.stringify(group.status.conditions)}`;
      assert.equal(group.world.hosts.get('a')?.powered, true, what);
      assert.deepEqual(group.world.violations, []);
      assert.ok(await group.settle(), what);
    }
});

test('a drill whose program does not stay up on the standby has failed, and names the program', async () => {
  const group = await groupWithFences();
  for (const unit of group.world.host('b').units.values()) unit.kind = 'crashes';
  ask(group, 'switchover');
  await seconds(group, 110);
  assert.equal(group.status.drills?.last?.outcome, 'Failed');
  assert.match(group.status.drills.last.message, /bot-a\.service did not stay up on b/);
  assert.equal(group.status.currentPrimary, 'a');
});

test('a group without programs is drilled though its machines cannot be fenced', async () => {
  const group = await settledGroup(['a', 'b']);
  const situation = await group.situation();
  const conditions = (situation.status.conditions ?? []).map((one) =>
    one.type === 'FailoverReady' ? { ...one, status: 'False' as const, reason: 'FencingMissing' } : one,
  );
  const unfenced = { ...situation, status: { ...situation.status, conditions } };
  assert.equal(whyNoDrill(unfenced, 'switchover')?.reason, 'FencingMissing');
  const drill = { kind: 'switchover', at: situation.now, request: 'now' } as const;
  const { status } = reconcile({ ...unfenced, spec: { ...group.spec, units: [] }, overrides: { drill } });
  assert.equal(status.drills?.open?.request, 'now');
});

test('a drill runs without a config file once that finding is acknowledged, but not past another', async () => {
  const situation = await (await settledGroup(['a', 'b'])).situation();
  const obstacle = (reason: Reason, acknowledged: boolean) => {
    const conditions = (situation.status.conditions ?? []).map((one) =>
      one.type === 'FailoverReady' ? { ...one, status: 'False' as const, reason } : one,
    );
    const finding = {
      reason,
      severity: 'warning',
      subject: 'a',
      message: '',
      condition: 'FailoverReady',
    } as const;
    const findings = [{ ...finding, ...(acknowledged && { acknowledged }) }];
    const status = { ...situation.status, conditions, findings };
    return whyNoDrill({ ...situation, status }, 'switchover')?.reason;
  };
  assert.equal(obstacle(Reason.ConfigFileNotWritten, true), undefined);
  assert.equal(obstacle(Reason.ConfigFileNotWritten, false), Reason.ConfigFileNotWritten);
  assert.equal(obstacle(Reason.CommandDenied, true), Reason.CommandDenied);
});

test('a drill that has nothing to kill is refused at once', async () => {
  const group = await settledGroup(['a', 'b']);
  const situation = await group.situation();
  const refusal = (kind: DrillKind, edit: Partial<typeof group.spec>) => {
    const drill = { kind, at: situation.now, request: 'now' };
    const { drills } = reconcile({
      ...situation,
      spec: { ...group.spec, ...edit },
      overrides: { drill },
    }).status;
    return drills?.refused?.reason;
  };
  const nodes = group.spec.nodes.map(({ name, redis }) => ({ name, redis }));
  assert.equal(refusal('kill-redis', { nodes, units: [] }), Reason.HostUnusable);
  const units = group.spec.units.map((unit) => ({ ...unit, hold: true }));
  assert.equal(refusal('kill-programs', { units }), Reason.UnitHeld);
  assert.equal(refusal('power-off', {}), Reason.FencingMissing);
});

for (const kind of ['kill-redis', 'kill-programs'] as const)
  test(`a kill that had no effect fails the drill, and is not listed as done: ${kind}`, async () => {
    const group = await groupWithFences();
    await seconds(group, 10);
    const connect = group.nodes.bind(group);
    group.nodes = () => {
      const nodes = connect();
      Object.assign(nodes.get('a')?.host ?? {}, { kill: async () => ({ kind: 'done' }) });
      return nodes;
    };
    ask(group, kind);
    await seconds(group, 20);
    const { outcome, message = '', steps = [] } = group.status.drills?.last ?? {};
    assert.deepEqual([outcome, steps.map(({ step }) => step)], ['Failed', ['Watch']]);
    assert.match(message, /^The kill had no visible effect on a/);
  });
