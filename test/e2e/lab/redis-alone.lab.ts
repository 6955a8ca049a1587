/** The group that `setup` writes for hosts without programs, through one event after another. Needs root. */
import assert from 'node:assert/strict';
import { after, before, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../support/redis/until.ts';
import { machines, Understudy } from '../clients/applications/systems.ts';
import { groupName, type NodeName, nodeNames, otherThan, redisUnit } from '../scenarios/group-document.ts';
import { assertServed, startWriter, writerRecords, writerWrites } from '../scenarios/local-clients.ts';
import { lateWrites, type Move, monotonicMs, writeGapMs } from './bot-log.ts';
import { shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('redis-alone');
const system = new Understudy(lab, { hasProgram: false });
const [controller] = machines;
const on = (node: string, script: string) => shell(lab, node, script);
const hosts = { lab, on };
/** `setup` writes a lease of 5 s. */
const beyondLeaseMs = 8_000;

before(async () => {
  await lab.up({ nodes: machines.length });
  await system.install();
});
after(() => lab.clean());

/** Waits until the group is protected, and gives each node a local writer that repeats no write. */
async function underWrites(): Promise<{ primary: NodeName; standby: NodeName }> {
  const primary = await system.untilHealthy();
  await Promise.all(nodeNames.map((node) => startWriter(hosts, node)));
  await writerWrites(hosts, primary);
  return { primary, standby: otherThan(primary) };
}

async function takesOver(context: TestContext, move: Move): Promise<void> {
  await writerWrites(hosts, move.to);
  context.diagnostic(`no write for ${Math.round(writeGapMs(writerRecords(hosts), move) ?? 0)} ms`);
}

test('no write is refused when the standby stops, crashes or loses power', async () => {
  const { primary, standby } = await underWrites();
  const events = [
    () =>
      on(
        standby,
        `systemctl stop ${redisUnit}; sleep ${beyondLeaseMs / 1_000}; systemctl start ${redisUnit}`,
      ),
    () => system.crash(standby).then(() => delay(2_000)),
    async () => {
      await lab.kill(standby);
      await delay(beyondLeaseMs);
      await lab.boot(standby);
    },
  ];
  for (const event of events) {
    await event();
    assert.equal(await system.untilHealthy(), primary);
    await writerWrites(hosts, primary);
    assertServed(hosts, primary);
  }
});

test('the standby takes over when the primary loses power', async (context) => {
  const { primary, standby } = await underWrites();
  const move = { from: primary, to: standby, sinceMs: monotonicMs() };
  await lab.kill(primary);
  await takesOver(context, move);
  await lab.boot(primary);
  assert.equal(await system.untilHealthy(), standby);
});

test('the new primary is then isolated, and two nodes never accept writes at once', async (context) => {
  const { primary, standby } = await underWrites();
  await lab.cut(primary);
  const move = { from: primary, to: standby, sinceMs: monotonicMs() };
  // Otherwise the test would pass without having tried anything.
  await writerWrites(hosts, primary);
  await takesOver(context, move);
  await delay(beyondLeaseMs);
  await lab.heal(primary);
  assert.equal(await system.untilHealthy(), standby);
  assert.deepEqual(lateWrites(writerRecords(hosts), move), []);
});

test('writes stop only without both the controller and the standby, and return with the standby', async () => {
  const { primary, standby } = await underWrites();
  await on(controller, 'systemctl stop understudy');
  await delay(beyondLeaseMs);
  assertServed(hosts, primary);
  await lab.cut(standby);
  const isRefused = async () =>
    writerRecords(hosts, [primary]).some(({ events }) => events.at(-1)?.detail === 'NOREPLICAS');
  await until(`${primary} refuses writes`, isRefused, { everyMs: 250 });
  await lab.heal(standby);
  await writerWrites(hosts, primary);
  await on(controller, 'systemctl start understudy');
});

test('a teardown refuses no write, and leaves a primary that needs no standby', async () => {
  const { primary, standby } = await underWrites();
  await on(controller, 'understudy teardown --yes');
  for (const node of nodeNames)
    assert.equal(await on(node, `systemctl show -P ActiveState understudy-lease-${groupName}`), 'inactive');
  await lab.kill(standby);
  await delay(beyondLeaseMs);
  await writerWrites(hosts, primary);
  assertServed(hosts, primary);
});
