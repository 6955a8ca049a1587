import assert from 'node:assert/strict';
import { test } from 'node:test';
import { askFences } from '../../../controller/commands/operations/doctor/ask-fences.ts';
import { healthOf } from '../../../controller/serve/render/conditions.ts';
import type { GroupView } from '../../../controller/serve/render/group-view.ts';
import { type Outcome, refused, unknown } from '../../../reconcilers/action.ts';
import { examine } from '../../../reconcilers/doctor/examine.ts';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { agentFence, fencedNodes, fencedView } from '../../controller/commands/cli/fenced-view.ts';
import { groupView, healthyNodes } from '../../controller/commands/cli/view-fixture.ts';

const on = refused('FenceNotConfirmed', 'It is on.');
const off: Outcome = { kind: 'done' };
const keyRefused = refused('HostUnusable', 'The key was refused.');
const failing = { state: 'Failing', message: 'It timed out.' } as const;

/** The reasons about fences that fail doctor, if the fence of ct101 gives this answer. */
async function findingsOf(
  view: GroupView,
  answer: Outcome,
  { after = view, isOwnView = true } = {},
): Promise<string[]> {
  const group = derive(view.situation);
  const unused = (): never => assert.fail('doctor switches nothing');
  const ports = group.nodes.map(({ name }) => ({
    name,
    fence: {
      isOff: async () => (name === 'ct101' ? answer : on),
      powerOff: unused,
      powerOn: unused,
      close: unused,
    },
  }));
  const fences = await askFences(ports, group, async () => derive(after.situation));
  const nodes = group.nodes.map((facts) => ({
    facts,
    machine: undefined,
    settings: {},
    logs: {},
    fence: fences.get(facts.name),
  }));
  const examined = { group, nodes, refusedLogins: [], openSecrets: [], isOwnView };
  return examine(examined, healthOf(view).findings)
    .ailments.map(({ reason, about }) => `${reason}/${about}`)
    .filter((name) => /fence/i.test(name));
}

test('a fence that is refused or unreachable fails doctor before the controller has noticed', async () => {
  assert.deepEqual(await findingsOf(fencedView(), on), []);
  for (const answer of [keyRefused, unknown('It timed out.')])
    assert.deepEqual(await findingsOf(fencedView(), answer), ['fence/ct101']);
});

test('a failure that the controller knows too is listed once, and either name acknowledges it', async () => {
  assert.deepEqual(await findingsOf(fencedView({ ct101: failing }), keyRefused), ['fence/ct101']);
  for (const reason of ['fence', 'FenceFailing']) {
    const view = fencedView({ ct101: failing }, { spec: { acknowledge: [{ reason }] } });
    assert.deepEqual(await findingsOf(view, keyRefused), []);
  }
});

test("a good answer ends a recorded failure, unless it came with a command's own permissions", async () => {
  const view = fencedView({ ct101: failing });
  assert.deepEqual(await findingsOf(view, on), []);
  assert.deepEqual(await findingsOf(view, on, { isOwnView: false }), ['FenceFailing/ct101']);
});

test('"off" is wrong only for a node that runs before and after it', async () => {
  const unreachable = { state: 'silent' } as const;
  const nodes = healthyNodes.map((node) =>
    node.name === 'ct101' ? { ...node, redis: unreachable, host: unreachable } : node,
  );
  const dark = fencedView({}, { nodes });
  assert.deepEqual(await findingsOf(fencedView(), off), ['FenceWrong/ct101']);
  assert.deepEqual(await findingsOf(fencedView({ ct101: { state: 'Wrong' } }), off), ['FenceWrong/ct101']);
  assert.deepEqual(await findingsOf(fencedView(), off, { after: dark }), []);
  assert.deepEqual(await findingsOf(dark, off, { after: fencedView() }), []);
});

test('without a controller, doctor reports identical fences and those on record as wrong or misdirected', async () => {
  const alone = { controllerRunning: false };
  const copied = groupView({ ...alone, spec: { nodes: fencedNodes(() => agentFence('100')) } });
  assert.deepEqual(await findingsOf(copied, on), ['FencesIdentical/ct100', 'FencesIdentical/ct101']);
  assert.deepEqual(await findingsOf(fencedView({ ct101: { state: 'Wrong' } }, alone), on), [
    'FenceWrong/ct101',
  ]);
  const swapped = fencedView({ ct100: { state: 'Misdirected', hit: { node: 'ct101' } } }, alone);
  assert.deepEqual(await findingsOf(swapped, on), ['FenceMisdirected/ct100', 'FenceMisdirected/ct101']);
});
