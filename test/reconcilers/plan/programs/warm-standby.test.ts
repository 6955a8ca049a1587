import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import { runAfter } from '../../../../reconcilers/facts/programs/unit-run.ts';
import { warmStandbys } from '../../../../reconcilers/plan/programs/warm-standby.ts';
import { steadyStatePlan } from '../../../../reconcilers/plan/steady-state.ts';
import { whyNotWarm } from '../../../../reconcilers/report/warm-findings.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import { SimGroup, units } from '../../../support/world/sim-group.ts';
import { ago, groupOf, machine, now, primaryView, replicaOf } from '../../group-of.ts';

const [first = ''] = units;

/** Where each program of a node stands. */
const gates = ({ world }: SimGroup, name: string): string[] =>
  [...world.host(name).units.values()].map(({ state, gate }) => `${state} ${gate}`);
const status = { internal: { provenGates: [first] } };
const waits = ['running closed', 'running closed'];
const works = ['running open', 'running open'];

async function warmGroup(names: readonly string[] = ['a', 'b']): Promise<SimGroup> {
  const group = new SimGroup(names);
  group.edit({ units: group.spec.units.map((unit) => ({ ...unit, standby: 'Warm' })) });
  assert.ok(await group.settle());
  return group;
}

test('programs wait on every standby, and each has one node where it works', async () => {
  const group = await warmGroup(['a', 'b', 'c']);
  assert.deepEqual([gates(group, 'a'), gates(group, 'b'), gates(group, 'c')], [works, waits, waits]);
  assert.equal(group.condition('Ready')?.status, 'True');
  group.edit({ primary: 'c' });
  assert.ok(await group.settle());
  assert.deepEqual([gates(group, 'a'), gates(group, 'b'), gates(group, 'c')], [waits, waits, works]);
  assert.deepEqual(group.world.violations, []);
});

test('after a crash the waiting programs work at once, and a program that ends there does not disturb those that wait', async () => {
  const group = await warmGroup();
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await group.settle(20);
  assert.deepEqual(gates(group, 'b'), works, 'before a is back');
  startProcess(group.world.get('a'), group.world.now);
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  assert.deepEqual(gates(group, 'b'), works);
  assert.deepEqual(gates(group, 'a'), waits);
  const bot = group.world.host('b').units.get(first);
  assert.ok(bot);
  bot.state = 'failed';
  group.meddling.effects.length = 0;
  assert.ok(await group.settle());
  assert.deepEqual(gates(group, 'b'), works);
  assert.deepEqual(group.meddling.effects, ['start b']);
});

test('a program that is held, or cold again, does not wait either', async () => {
  const group = await warmGroup();
  const set = (change: object) =>
    group.edit({
      units: group.spec.units.map((unit) => (unit.name === first ? { ...unit, ...change } : unit)),
    });
  set({ hold: true });
  assert.ok(await group.settle());
  assert.deepEqual([gates(group, 'a')[0], gates(group, 'b')[0]], ['stopped open', 'stopped closed']);
  set({ hold: false, standby: 'Cold' });
  assert.ok(await group.settle());
  assert.deepEqual([gates(group, 'a')[0], gates(group, 'b')[0]], ['running open', 'stopped closed']);
});

test('a program that does not ask to pass in time is stopped', () => {
  const standby = (gate: 'closed' | 'waiting' | undefined, upFor: number) => {
    const view = { ...plainUnit(first, 'running'), ...(gate === undefined ? {} : { gate }) } as const;
    const memory = { unitRuns: { [first]: { ends: 0, crashes: 0, upSince: now - upFor * 1_000 } } };
    const group = groupOf({
      spec: { units: [{ name: first, standby: 'Warm' }] },
      status,
      nodes: {
        ct100: { redis: primaryView(), host: machine('running') },
        ct101: { redis: replicaOf('ct100'), host: machine('stopped', { units: [view] }), memory },
      },
    });
    const node = nodeOf(group, 'ct101');
    return { actions: warmStandbys(group, nodeOf(group, 'ct100')), finding: whyNotWarm(group, node) };
  };
  assert.deepEqual(standby('closed', 110).actions, []);
  assert.deepEqual(standby('waiting', 500).actions, []);
  assert.deepEqual(standby('closed', 130).actions, [{ kind: 'shutOut', node: 'ct101', units: [first] }]);
  assert.match(standby(undefined, 0).finding?.message ?? '', /ct101 has no gate for it/);
});

test('a program that has waited and goes on though nobody opened its gate is stopped soon, a debugger may hold it for a moment', () => {
  const view = (gate: 'waiting' | 'closed') => ({ ...plainUnit(first, 'running'), gate });
  const stopsAfter = (upForMs: number): boolean => {
    let run = runAfter(undefined, view('waiting'), now - 500_000);
    for (let at = now - upForMs; at <= now; at += 1_000) run = runAfter(run, view('closed'), at);
    const group = groupOf({
      spec: { units: [{ name: first, standby: 'Warm' }] },
      status,
      nodes: {
        ct100: { redis: primaryView(), host: machine('running') },
        ct101: {
          redis: replicaOf('ct100'),
          host: machine('stopped', { units: [view('closed')] }),
          memory: { unitRuns: { [first]: run } },
        },
      },
    });
    return warmStandbys(group, nodeOf(group, 'ct100')).length > 0;
  };
  assert.deepEqual([stopsAfter(3_000), stopsAfter(7_000)], [false, true]);
});

test('what waits behind its gate is not active, and what has passed it is', () => {
  const active = (gate: 'waiting' | 'open') => {
    const host = machine('running', { units: [{ ...plainUnit(first, 'running'), gate }] });
    const group = groupOf({ nodes: { ct101: { redis: replicaOf('ct100'), host } } });
    return nodeOf(group, 'ct101').activeUnits;
  };
  assert.deepEqual([active('waiting'), active('open')], [[], [first]]);
});

for (const sinceMs of [1_000, 60_000])
  test(`a restart at the gate ${sinceMs} ms earlier does not roll a switchover back`, async () => {
    const group = await warmGroup();
    for (const unit of group.world.host('b').units.values()) unit.restarts = 1;
    await group.pass();
    group.world.advance(sinceMs);
    await group.pass();
    group.edit({ primary: 'b' });
    assert.ok(await group.settle());
    assert.deepEqual([group.status.currentPrimary, group.status.failedAttempt], ['b', undefined]);
  });

test('a waiting program is restarted before the previous password is revoked', () => {
  const login = { password: 'accepted', replicationLogin: 'right' } as const;
  const waiting = { ...plainUnit(first, 'running'), gate: 'waiting' } as const;
  const group = groupOf({
    spec: { units: [{ name: first, standby: 'Warm' }] },
    status: { passwordRotation: { startTime: ago(90), formerUntil: ago(1) } },
    nodes: {
      ct100: { redis: primaryView(login), host: machine('running') },
      ct101: { redis: replicaOf('ct100', login), host: machine('stopped', { units: [waiting] }) },
    },
  });
  const steps = steadyStatePlan(group, nodeOf(group, 'ct100')).actions.flatMap((action) =>
    action.kind === 'beginStop' || action.kind === 'rotatePassword' ? `${action.kind} ${action.node}` : [],
  );
  assert.deepEqual(steps, ['beginStop ct101', 'rotatePassword ct100', 'rotatePassword ct101']);
});

test('no warm program is started while Redis there stops or is stopped, since it may require that Redis', () => {
  const starts = (state: 'running' | 'stopping' | 'stopped', leaving?: 'waits'): boolean => {
    const host = machine('stopped', {
      units: [{ ...plainUnit(first, 'stopped'), gate: 'open' }],
      redisUnit: plainUnit('redis-server.service', state),
      ...(leaving && { leaving }),
    });
    const group = groupOf({
      spec: { units: [{ name: first, standby: 'Warm' }] },
      status,
      nodes: { ct101: { redis: state === 'running' ? replicaOf('ct100') : { state: 'refused' }, host } },
    });
    return warmStandbys(group, nodeOf(group, 'ct100')).length > 0;
  };
  const results = [starts('running'), starts('running', 'waits'), starts('stopping'), starts('stopped')];
  assert.deepEqual(results, [true, false, false, false]);
});
