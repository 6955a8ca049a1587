import assert from 'node:assert/strict';
import { test } from 'node:test';
import { enter, type SimUnit } from '../../../support/node/unit.ts';
import { addCheck } from '../../../support/world/sim-checks.ts';
import { SimGroup, units } from '../../../support/world/sim-group.ts';

const [bot = ''] = units;
const never = Number.POSITIVE_INFINITY;

function botOn({ world }: SimGroup, node: string): SimUnit {
  const unit = world.host(node).units.get(bot);
  assert.ok(unit);
  return unit;
}

async function run(group: SimGroup, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    await group.pass();
    group.world.advance(1_000);
  }
}

/** A group whose program has just been made warm, and has not read its gate yet. */
async function newlyWarm(change: Partial<SimUnit> = {}, nodes = ['a', 'b']): Promise<SimGroup> {
  const group = new SimGroup(nodes);
  assert.ok(await group.settle());
  for (const node of nodes) Object.assign(botOn(group, node), { gate: 'open' }, change);
  group.edit({
    units: group.spec.units.map((unit) => (unit.name === bot ? { ...unit, standby: 'Warm' } : unit)),
  });
  await run(group, 5);
  return group;
}

/** As `systemctl restart` does. */
async function restart(group: SimGroup, node: string): Promise<void> {
  enter(botOn(group, node), 'running', group.world.now);
  await run(group, 3);
}

async function proven(nodes?: string[]): Promise<SimGroup> {
  const group = await newlyWarm({}, nodes);
  await restart(group, 'a');
  assert.equal(botOn(group, 'b').state, 'running');
  return group;
}

/** Restarts the copy on b with code that never reaches its gate. */
async function loseGateLine(group: SimGroup): Promise<SimUnit> {
  const copy = Object.assign(botOn(group, 'b'), { gateAfterMs: never });
  await restart(group, 'b');
  return copy;
}

/** The worker ends its batch, and systemd starts the next. */
function recycle({ world }: SimGroup, unit: SimUnit, result = 'success'): void {
  unit.lastExit = { result, isOwn: true };
  unit.restarts += 1;
  enter(unit, 'running', world.now);
}

const messageOf = ({ status }: SimGroup, reason: string): string =>
  status.findings?.find((finding) => finding.reason === reason)?.message ?? '';

test('a program is cold until it has read its gate on the primary, and status says what brings that', async () => {
  const group = await newlyWarm();
  assert.equal(botOn(group, 'b').runs, 0);
  assert.match(
    messageOf(group, 'GateUnproven'),
    /is cold.*restart it on a.*understudy hold .* && understudy release /s,
  );
  assert.equal(group.condition('FailoverReady')?.status, 'True');
  await restart(group, 'a');
  assert.deepEqual([botOn(group, 'b').state, botOn(group, 'b').gate], ['running', 'closed']);
  assert.equal(messageOf(group, 'GateUnproven'), '');
});

test('status says what a container needs, before it advises a restart that would not help without that', async () => {
  const message = messageOf(await newlyWarm(), 'GateUnproven');
  assert.match(
    message,
    new RegExp(`container.*--cgroup-parent=${bot}.slice.*#programs-in-containers.*restart it`),
  );
});

test('a program without its gate line is never started on a standby, and a switchover starts it cold', async () => {
  const group = await newlyWarm({ gateAfterMs: never });
  await restart(group, 'a');
  await run(group, 200);
  assert.equal(botOn(group, 'b').runs, 0);
  group.edit({ primary: 'b' });
  await run(group, 5);
  assert.deepEqual([botOn(group, 'a').state, botOn(group, 'b').state], ['stopped', 'running']);
});

test('the cold start of a switchover is a proof too', async () => {
  const group = await newlyWarm();
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  assert.deepEqual([botOn(group, 'a').state, botOn(group, 'a').gate], ['running', 'closed']);
});

test('a program that waits at its gate has its proof, and one that is only loading is stopped', async () => {
  const stateAfter = async (gateAfterMs: number) => {
    const group = await newlyWarm();
    Object.assign(botOn(group, 'b'), { gate: 'closed', isGateWatched: false, gateAfterMs });
    await restart(group, 'b');
    return [botOn(group, 'b').state, group.status.internal?.provenGates];
  };
  assert.deepEqual(await stateAfter(0), ['running', [bot]]);
  assert.deepEqual(await stateAfter(never), ['stopped', undefined]);
});

test('the proof outlasts the read, the waiting copy and the controller', async () => {
  const group = await proven();
  delete botOn(group, 'a').gateReadId;
  botOn(group, 'b').state = 'stopped';
  group.restart();
  await run(group, 3);
  assert.equal(botOn(group, 'b').state, 'running');
});

for (const [result, reason] of [
  ['success', 'IgnoresItsGate'],
  ['exit-code', 'UnitsNotRunning'],
] as const)
  test(`an exit before the gate (${result}) makes the program cold, until its next read on the primary`, async () => {
    const group = await proven();
    const copy = await loseGateLine(group);
    recycle(group, copy, result);
    await run(group, 2);
    assert.equal(copy.state, 'stopped');
    const { runs } = copy;
    group.restart();
    await run(group, 200);
    assert.equal(copy.runs, runs);
    assert.equal(group.condition('FailoverReady')?.reason, reason);
    assert.match(messageOf(group, reason), /so it is cold there.*restart it on a/s);
    assert.deepEqual(group.status.nodes?.[1]?.failedLoads, [bot]);
    delete copy.gateAfterMs;
    await restart(group, 'a');
    assert.equal(copy.state, 'running');
    assert.equal(group.status.internal?.gateFaults, undefined);
  });

test('a program whose crash its check explains is warm again once that check passes', async () => {
  for (const hasFailed of [true, false]) {
    const group = await proven();
    let isBroken = hasFailed;
    addCheck(group, bot, () => isBroken);
    const copy = await loseGateLine(group);
    recycle(group, copy, 'exit-code');
    await run(group, 30);
    assert.equal(copy.state, 'stopped');
    isBroken = false;
    delete copy.gateAfterMs;
    await run(group, 200);
    assert.equal(copy.state, hasFailed ? 'running' : 'stopped');
  }
});

test('a stop by an operator while the program loads costs no proof', async () => {
  const group = await proven();
  const copy = await loseGateLine(group);
  Object.assign(copy, { state: 'stopped', lastExit: { result: 'success', isOwn: false } });
  await run(group, 10);
  assert.equal(copy.state, 'running');
});

test('a worker that recycles on the primary does not keep restarting a copy without a gate', async () => {
  const group = await proven(['a', 'b', 'c']);
  const copy = await loseGateLine(group);
  let batches = 0;
  for (let round = 0; round < 40; round += 1) {
    recycle(group, botOn(group, 'a'));
    if (copy.state === 'running') {
      recycle(group, copy);
      batches += 1;
    }
    await run(group, 5);
  }
  assert.equal(batches, 2);
  assert.match(messageOf(group, 'IgnoresItsGate'), /understudy switchover b/);
  botOn(group, 'c').state = 'stopped';
  await run(group, 10);
  assert.equal(botOn(group, 'c').state, 'running', 'the fault lies in b alone');
});
