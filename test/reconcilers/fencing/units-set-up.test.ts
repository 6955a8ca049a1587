import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeObservation, UnitView } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

const fx = 'quantshift-fx.service';

/** A converged group whose spec has one more program than before; `views`: what each host says of it. */
async function withOneMore(views: Readonly<Record<string, Partial<UnitView>>>): Promise<Situation> {
  const group = await settledGroup(['ct100', 'ct101'], 15);
  const situation = await group.situation();
  const nodes = situation.observation.nodes.map((node) => withUnit(node, views[node.name] ?? {}));
  const units = [...situation.spec.units, { name: fx }];
  return { ...situation, spec: { ...situation.spec, units }, observation: { nodes } };
}

const withUnit = (node: NodeObservation, view: Partial<UnitView>): NodeObservation =>
  node.host.state === 'answers'
    ? { ...node, host: { ...node.host, units: [...node.host.units, { ...stopped, ...view }] } }
    : node;

const stopped: UnitView = { ...plainUnit(fx, 'stopped'), restartsItself: true };

const condition = (situation: Situation, type: string) =>
  reconcile(situation).status.conditions?.find((one) => one.type === type);

const startsOf = (situation: Situation) =>
  reconcile(situation).actions.flatMap((action) => (action.kind === 'startUnits' ? action.units : []));

test('a program that a node was not set up for is not started there, and status has the command', async () => {
  const situation = await withOneMore({ ct100: { notSetUp: true } });
  assert.deepEqual(startsOf(situation), []);
  const placed = condition(situation, 'UnitsPlaced');
  assert.deepEqual(
    [placed?.status, placed?.reason, placed?.message],
    [
      'False',
      'UnitNotSetUp',
      'quantshift-fx.service is not set up on ct100. To set it up, run: understudy node install --node ct100',
    ],
  );
});

test('the other programs are started beside one that is not set up', async () => {
  const situation = await withOneMore({ ct100: { notSetUp: true } });
  const [other] = situation.spec.units;
  const nodes = situation.observation.nodes.map((node) =>
    node.name === 'ct100' && node.host.state === 'answers'
      ? {
          ...node,
          host: {
            ...node.host,
            units: node.host.units.map((unit) => ({ ...unit, state: 'stopped' as const })),
          },
        }
      : node,
  );
  const units = startsOf({ ...situation, observation: { nodes } });
  assert.ok(units.includes(other?.name ?? ''));
  assert.ok(!units.includes(fx));
});

test('a program that runs where nobody may stop it is not started a second time, also when that node falls silent', async () => {
  const before = await withOneMore({ ct101: { notSetUp: true, state: 'running' } });
  assert.deepEqual(startsOf(before), []);
  assert.match(condition(before, 'UnitsPlaced')?.message ?? '', /running on ct101 and not set up there/);
  let { status } = reconcile(before);
  for (let pass = 0; pass < 2; pass += 1) {
    const nodes = before.observation.nodes.map((node) =>
      node.name === 'ct101' ? { ...node, host: { state: 'silent' as const } } : node,
    );
    const unreachable = { ...before, status, observation: { nodes } };
    assert.deepEqual(startsOf(unreachable), []);
    assert.match(
      condition(unreachable, 'UnitsPlaced')?.message ?? '',
      /running on ct101 and not set up there/,
    );
    ({ status } = reconcile(unreachable));
  }
});

test('nothing is switched over to a standby that was not set up for a program, and status says so beforehand', async () => {
  const situation = await withOneMore({ ct101: { notSetUp: true } });
  assert.deepEqual(startsOf(situation), [fx]);
  const ready = condition(situation, 'FailoverReady');
  assert.deepEqual([ready?.status, ready?.reason], ['False', 'UnitNotSetUp']);
  const asked = { ...situation, spec: { ...situation.spec, primary: 'ct101' } };
  assert.match(condition(asked, 'PrimaryAsRequested')?.message ?? '', /understudy node install --node ct101/);
});
