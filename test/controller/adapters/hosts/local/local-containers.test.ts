import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { LocalHost } from '../../../../../controller/adapters/hosts/local/local-host.ts';
import { unitsOn } from '../../../../../reconcilers/facts/observation.ts';
import { until } from '../../../../support/redis/until.ts';

test("a local host reports a container unless it inherits the unit's marker, since a slice ties nothing there", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'understudy-local-'));
  const options = {
    'plain.service': '',
    'slice.service': '--cgroup-parent=%n.slice',
    'tied.service': '--env UNDERSTUDY_UNIT',
  };
  for (const [unit, option] of Object.entries(options))
    writeFileSync(join(directory, unit), `[Service]\nExecStart=/usr/bin/docker run ${option} bot\n`);
  const units = [...Object.keys(options), 'missing.service'];
  const host = new LocalHost({ directory, units, redisUnit: 'redis-server.service' });
  t.after(() => {
    host.close();
    rmSync(directory, { recursive: true });
  });
  const untied = (await host.containerUnits(units)).filter(({ kind }) => kind === 'untied');
  assert.deepEqual(
    untied.map(({ unit }) => unit),
    ['plain.service', 'slice.service'],
  );
});

test('a local host starts a container on a standby only if it can wait at its gate', async (t) => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'understudy-local-')));
  const gates = `${directory}/.understudy/gates`;
  const options = { 'blind.service': '', 'seeing.service': `--env UNDERSTUDY_GATE -v ${gates}:${gates}:ro` };
  writeFileSync(join(directory, 'docker'), '#!/bin/sh\nexec sleep 1000\n', { mode: 0o755 });
  for (const [unit, option] of Object.entries(options))
    writeFileSync(
      join(directory, unit),
      `[Service]\nExecStart=${directory}/docker run --env UNDERSTUDY_UNIT ${option} bot\n`,
    );
  const units = Object.keys(options);
  const host = new LocalHost({ directory, units, redisUnit: 'redis-server.service' });
  t.after(async () => {
    await host.shutOut(units, 1);
    await host.stopUnits(units, 1);
    host.close();
    rmSync(directory, { recursive: true });
  });
  await host.warmUp(units, 1);
  assert.deepEqual(
    unitsOn(await host.observe()).map(({ state, gate, isGateUnreachable }) => [
      state,
      gate,
      isGateUnreachable,
    ]),
    [
      ['stopped', undefined, true],
      ['running', 'closed', undefined],
    ],
  );
});

test('after an upgrade, a local host keeps a unit warm if it was a warm one and has a plain program', async (t) => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'understudy-local-')));
  const bot = `${process.execPath} ${directory}/bot.js`;
  const programs = { plain: `${bot} plain`, cold: `${bot} cold`, inside: 'true', idle: 'sleep 1000' };
  const text = `require('fs').writeFileSync('${directory}/' + process.argv[2] + '.ran', ''); setInterval(() => {}, 1e3)`;
  writeFileSync(join(directory, 'bot.js'), text);
  writeFileSync(join(directory, 'docker'), '#!/bin/sh\ntouch "$0.ran"\nsleep 1000\n', { mode: 0o755 });
  for (const [name, program] of Object.entries(programs)) {
    writeFileSync(join(directory, `${name}.sh`), `${program}\n${directory}/docker run bot\n`);
    writeFileSync(
      join(directory, `${name}.service`),
      `[Service]\nExecStart=/bin/sh ${directory}/${name}.sh\n`,
    );
  }
  const units = Object.keys(programs).map((name) => `${name}.service`);
  const names = units.filter((unit) => unit !== 'cold.service');
  const connect = (hasGateIgnorer: boolean) =>
    new LocalHost({ directory, units, warmUnits: { names, hasGateIgnorer }, redisUnit: 'redis.service' });
  const first = connect(false);
  t.after(async () => {
    await first.stopUnits(units, 1);
    first.close();
    rmSync(directory, { recursive: true });
  });
  const gateless = async (hasGateIgnorer = false) => {
    const host = connect(hasGateIgnorer);
    t.after(() => host.close());
    await host.observe();
    return (await host.containerUnits(units))
      .filter(({ kind }) => kind === 'gateless')
      .map(({ unit }) => unit);
  };
  await first.observe();
  await first.startUnits(units, 1);
  await until('they run', async () =>
    ['docker', 'plain', 'cold'].every((name) => existsSync(join(directory, `${name}.ran`))),
  );
  const afterUpgrade = (hasGateIgnorer: boolean) => {
    rmSync(join(directory, '.understudy/helpers'), { recursive: true });
    return gateless(hasGateIgnorer);
  };
  const others = ['cold.service', 'inside.service', 'idle.service'];
  assert.deepEqual(await gateless(), units);
  assert.deepEqual(await afterUpgrade(true), others);
  await first.stopUnits(units, 1);
  assert.deepEqual(await afterUpgrade(false), others);
  assert.deepEqual(await afterUpgrade(true), units, 'it may have been stopped for ignoring its gate');
});

test('a local host reports a copy that its supervisor restarts in a container that cannot wait', async (t) => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'understudy-local-')));
  const units = ['bot.service'];
  writeFileSync(join(directory, 'docker'), '#!/bin/sh\nexec sleep 1000\n', { mode: 0o755 });
  writeFileSync(join(directory, 'bot.sh'), 'cat "$UNDERSTUDY_GATE"\n');
  writeFileSync(
    join(directory, 'bot.service'),
    `[Service]\nExecStart=/bin/sh ${directory}/bot.sh\nRestart=always\n`,
  );
  const host = new LocalHost({ directory, units, redisUnit: 'redis.service' });
  t.after(async () => {
    await host.shutOut(units, 1);
    await host.stopUnits(units, 1);
    host.close();
    rmSync(directory, { recursive: true });
  });
  const view = async () => unitsOn(await host.observe())[0];
  await host.warmUp(units, 1);
  await until('it waits', async () => (await view())?.gate === 'waiting');
  writeFileSync(join(directory, 'bot.sh'), `${directory}/docker run bot\n`);
  process.kill((await view())?.mainPid ?? Number.NaN, 'SIGKILL');
  await until('it is reported', async () => (await view())?.isGateUnreachable === true);
  await host.stopUnits(units, 1);
  assert.equal((await view())?.state, 'stopped');
});
