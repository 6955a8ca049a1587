import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { EveryTypeWriter } from './every-type-writer.ts';
import { RealGroup } from './real-group.ts';

/** The redis-server that replaces the one on PATH. main.ts sets it. */
const newer = process.env.UNDERSTUDY_UPGRADE_TO ?? assert.fail('run this file with: .ci/suite servers');

async function upgrade(node: RedisServer): Promise<void> {
  await node.kill('SIGTERM');
  await node.start([], newer);
}

async function switchOver(group: RealGroup, to: RedisServer): Promise<void> {
  const { code, err } = await group.command('switchover', to.name);
  assert.equal(code, 0, err);
}

/** Begins as docs/maintenance.md does: the standby `b` is upgraded, and takes over. */
async function halfUpgraded(
  t: TestContext,
  options: Parameters<typeof RealGroup.start>[1],
): Promise<RealGroup> {
  const group = await RealGroup.start(t, options);
  await group.a.fill(100);
  await upgrade(group.b);
  await untilProtected(group, group.b);
  await switchOver(group, group.b);
  await group.untilReady();
  return group;
}

/** Status may still be from before the restart. */
async function untilProtected(group: RealGroup, restarted: RedisServer): Promise<void> {
  const runId = await restarted.info('run_id');
  await group.until('a probe of the new process', ({ nodes }) =>
    nodes?.some(({ server }) => server?.runId === runId),
  );
  await group.untilReady();
}

for (const [persistence, hasWatchdog] of [
  ['save 3600 1', true],
  ['save 3600 1', false],
  ['appendonly yes', true],
] as const)
  test(`a rolling upgrade with ${persistence} keeps every write${hasWatchdog ? '' : ', though no probe sees one rejected'}`, async (t) => {
    const writer = new EveryTypeWriter();
    t.after(() => writer.stop());
    const config = { all: [persistence, 'enable-debug-command local'] };
    const group = await RealGroup.start(t, { hosts: true, config });
    const { a, b } = group;
    const oldVersion = await a.info('redis_version');
    const writesOn = async (node: RedisServer): Promise<void> => {
      const before = writer.roundsOn(node);
      await group.until(`writes on ${node.name}`, () => writer.roundsOn(node) > before + 3);
    };
    await writer.start(a, [b]);
    await writesOn(a);

    await upgrade(b);
    await untilProtected(group, b);
    assert.equal((await group.status()).repairs, undefined);

    // A restart of the primary hands over, and stops Redis a moment later.
    if (hasWatchdog) await switchOver(group, b);
    else
      await writer.pausedFor(async () => {
        await switchOver(group, b);
        await group.killController();
      });
    await writesOn(b);
    await group.until('a rejected write', async () => (await a.info('unexpected_error_replies')) !== '0');
    await upgrade(a);
    if (!hasWatchdog) group.startController();
    await untilProtected(group, a);

    await switchOver(group, a);
    await writesOn(a);
    await writer.stop();
    await group.untilReady();
    assert.deepEqual(await writer.missingOn(a), []);
    await group.until('equal digests', async () => {
      const [one, other] = await Promise.all([a, b].map((node) => node.call('DEBUG', 'DIGEST')));
      return one === other;
    });
    for (const node of [a, b]) assert.notEqual(await node.info('redis_version'), oldVersion);
    const { history = [] } = await group.status();
    assert.deepEqual(
      history.map(({ kind }) => kind),
      ['Switchover', 'Switchover'],
    );
  });

const spec = { failover: { stoppedGraceSeconds: 1 } };

test('an older standby that has rejected nothing takes over after a crash', async (t) => {
  const group = await halfUpgraded(t, { config: { all: ['save 3600 1'] }, spec });
  await group.b.fill(100, { prefix: 'b' });
  await group.b.kill();
  await group.untilPrimary(group.a);
  assert.equal(await group.a.keys(), 200);
});

test('an older standby that has restarted is neither resynced nor promoted', async (t) => {
  const group = await halfUpgraded(t, { config: { all: ['save 3600 1'] }, spec });
  const { a, b } = group;
  await a.restart();
  await group.until('the advice to upgrade', ({ conditions }) =>
    conditions?.some(({ message }) => /a may lack data.*Install (Redis|Valkey)/.test(message)),
  );
  await a.untilLinked();
  await b.kill();
  const { message } = await group.untilCondition('Ready', 'NoEligibleCandidate');
  assert.match(message, /a may lack data.*accept-data-of a/);
  assert.equal((await group.status()).repairs, undefined);
  assert.equal(await a.keys(), 100);
});
