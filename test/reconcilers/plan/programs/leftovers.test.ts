import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import { runAfter } from '../../../../reconcilers/facts/programs/unit-run.ts';
import { endUnits } from '../../../../reconcilers/plan/programs/unit-stop.ts';
import { steadyStatePlan } from '../../../../reconcilers/plan/steady-state.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';
import { groupOf, machine, now } from '../../group-of.ts';

const name = 'forky.service';
const [running, stopped] = [plainUnit(name, 'running'), plainUnit(name, 'stopped')];
const left: UnitView = { ...stopped, state: 'stopping', result: 'exit-code', endedAs: 'failed' };

const node = (unit: UnitView) => ({ host: machine('stopped', { units: [unit] }) });
const groupWith = (primary: UnitView, standby: UnitView, spec: { standby?: 'Warm' } = {}) =>
  groupOf({
    spec: { units: [{ name, ...spec }] },
    status: { internal: { provenGates: [name] } },
    nodes: { ct100: node(primary), ct101: node(standby) },
  });
const commands = (group: ReturnType<typeof groupOf>): string[] =>
  steadyStatePlan(group, nodeOf(group, 'ct100')).actions.flatMap((action) =>
    'units' in action ? [`${action.kind} ${action.node}`] : [],
  );

test('a program that ended on the primary and left processes gets a start, which kills them', () => {
  assert.deepEqual(commands(groupWith(left, stopped)), ['startUnits ct100']);
});

test('its end counts as a crash, as without them', () => {
  const before = runAfter(undefined, running, now - 5_000);
  assert.equal(runAfter(before, left, now).crashes, 1);
});

test('those of a held program are killed at once', () => {
  const commands = endUnits(nodeOf(groupWith(left, stopped), 'ct100'), [name], now);
  assert.deepEqual(commands, [{ kind: 'stopUnits', node: 'ct100', units: [name] }]);
});

test('those on a standby are killed before the program starts on the primary', () => {
  assert.deepEqual(commands(groupWith(stopped, left)), ['stopUnits ct101', 'startUnits ct100']);
});

test('those behind a gate are killed by the next warm start, or by a stop if none is wanted', () => {
  const gated: UnitView = { ...left, gate: 'closed' };
  assert.deepEqual(commands(groupWith(running, gated, { standby: 'Warm' })), ['warmUp ct101']);
  assert.deepEqual(commands(groupWith(running, gated)), ['beginStop ct101']);
});
