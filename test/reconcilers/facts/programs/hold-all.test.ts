import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holdAnnotation } from '../../../../crd/annotations.ts';
import { isAddressUnit } from '../../../../crd/spec/address-spec.ts';
import { wholeSecond } from '../../../../reconcilers/facts/iso-time.ts';
import { endProcess } from '../../../support/node/server.ts';
import { type SimGroup, units } from '../../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../../support/world/sim-steps.ts';

const running = ({ world }: SimGroup): string[] =>
  [...world.hosts.values()].flatMap((host) =>
    [...host.units].filter(([, { state }]) => state === 'running').map(([name]) => name),
  );

test('a hold of all programs covers one that is added, outlasts a failover, and spares the virtual IP', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  group.addAddress();
  assert.ok(await group.settle());
  const all = group.spec.units;
  group.annotations = { [holdAnnotation]: 'all' };
  await runLoop(group, 5);
  group.edit({ units: all.slice(1) });
  await runLoop(group, 5);
  group.edit({ units: all });
  await runLoop(group, 40);
  assert.deepEqual(running(group).map(isAddressUnit), [true]);
  assert.deepEqual(
    group.status.findings?.filter(({ severity }) => severity !== 'info'),
    [],
  );
  assert.match(group.status.findings?.[0]?.message ?? '', /run: understudy release --all$/);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await runLoop(group, 10);
  assert.deepEqual([group.status.currentPrimary, running(group).map(isAddressUnit)], ['b', [true]]);
});

test('a hold of all programs leaves out its exceptions, and ends at its time', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const end = wholeSecond(group.world.now + 20_000);
  group.annotations = { [holdAnnotation]: `all except ${units[0]} until ${end}` };
  await runLoop(group, 10);
  assert.deepEqual(running(group), [units[0]]);
  await runLoop(group, 15);
  assert.deepEqual(running(group), units);
  assert.equal(group.status.expiredOverrides?.length, units.length - 1);
});
