import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LocalHost } from '../../../../../controller/adapters/hosts/local/local-host.ts';
import { unitsOn } from '../../../../../reconcilers/facts/observation.ts';
import { stopUnit } from '../../../../support/redis/stop-unit.ts';
import { until } from '../../../../support/redis/until.ts';

const units = ['bot.service'];

function hostWith(t: TestContext, script: string): LocalHost {
  const directory = mkdtempSync(join(tmpdir(), 'understudy-gate-'));
  writeFileSync(join(directory, 'bot.sh'), script);
  writeFileSync(join(directory, 'bot.service'), `[Service]\nExecStart=/bin/sh ${directory}/bot.sh\n`);
  const host = new LocalHost({ directory, units, redisUnit: 'redis-server.service' });
  t.after(async () => {
    await stopUnit(directory, 'bot.service');
    host.close();
    rmSync(directory, { recursive: true });
  });
  return host;
}

/** Starts the script as a warm standby, and returns a probe of its gate. */
async function warm(t: TestContext, script: string): Promise<() => Promise<string | undefined>> {
  const host = hostWith(t, script);
  assert.equal((await host.warmUp(units, 1)).kind, 'done');
  return async () => unitsOn(await host.observe())[0]?.gate;
}

test('a watched gate reports the read of its program, which passes', async (t) => {
  const host = hostWith(t, 'cat "$UNDERSTUDY_GATE"; true');
  const view = async () => unitsOn(await host.observe())[0];
  assert.equal((await host.watchGate(units, 1)).kind, 'done');
  assert.deepEqual([(await view())?.isGateWatched, (await view())?.gateReadId], [true, undefined]);
  await host.startUnits(units, 1);
  await until('it has passed', async () => (await view())?.state === 'stopped');
  assert.match((await view())?.gateReadId ?? '', /^\d+$/);
});

for (const [who, script] of [
  ['main process', 'read -r _ <"$UNDERSTUDY_GATE"'],
  ['child process', 'cat "$UNDERSTUDY_GATE"; true'],
] as const)
  test(`a program whose ${who} reads the gate is reported as waiting`, async (t) => {
    const gate = await warm(t, script);
    await until('the program waits', async () => (await gate()) === 'waiting');
  });

test('the search for a waiting process does not block the Redis probes that run beside it', async (t) => {
  const gate = await warm(t, 'exec sleep 600');
  const otherWork = t.mock.fn();
  setImmediate(otherWork);
  assert.equal(await gate(), 'closed');
  assert.equal(otherWork.mock.callCount(), 1);
});
