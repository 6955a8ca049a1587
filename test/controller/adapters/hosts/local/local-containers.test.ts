import assert from 'node:assert/strict';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { LocalHost } from '../../../../../controller/adapters/hosts/local/local-host.ts';
import { UnitFolder } from '../../../../../controller/adapters/hosts/local/unit-folder.ts';
import { killMain } from '../../../../../controller/adapters/hosts/local/unit-stop.ts';
import { warmUnitsIn } from '../../../../../controller/adapters/hosts/local/upgrade-records.ts';
import type { FailoverGroupSpec } from '../../../../../crd/failover-group.ts';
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
  copyFileSync(join(directory, 'seeing.service'), join(directory, 'blind.service'));
  const realNow = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => realNow() + 20_000);
  const isReported = async () => unitsOn(await host.observe())[0]?.isGateUnreachable === true;
  assert.ok(await isReported(), 'a probe does not wait for the search');
  await until('the edit is seen', async () => !(await isReported()));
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
  const standby = join(directory, 'standby');
  mkdirSync(join(standby, '.understudy/gates'), { recursive: true });
  for (const unit of units) {
    copyFileSync(join(directory, unit), join(standby, unit));
    writeFileSync(join(standby, '.understudy/gates', unit), '');
  }
  const connect = (folder: string, gateIgnorers: readonly string[]) => {
    const warmUnits = { names, gateIgnorers, directories: [directory, standby, join(directory, 'missing')] };
    return new LocalHost({ directory: folder, units, warmUnits, redisUnit: 'redis.service' });
  };
  const first = connect(directory, []);
  t.after(async () => {
    await first.stopUnits(units, 1);
    first.close();
    rmSync(directory, { recursive: true });
  });
  const gateless = async (folder: string, gateIgnorers: readonly string[]) => {
    const host = connect(folder, gateIgnorers);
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
  const afterUpgrade = (folder: string, gateIgnorers: readonly string[]) => {
    rmSync(join(folder, '.understudy/helpers'), { recursive: true, force: true });
    return gateless(folder, gateIgnorers);
  };
  const others = ['cold.service', 'inside.service', 'idle.service'];
  assert.deepEqual(await gateless(directory, []), units);
  assert.deepEqual(await afterUpgrade(directory, units), others);
  assert.deepEqual(await afterUpgrade(standby, units), others, 'the primary shows that it is plain');
  await first.stopUnits(units, 1);
  assert.deepEqual(await afterUpgrade(standby, ['inside.service']), others, 'another one ignored its gate');
  assert.deepEqual(await afterUpgrade(standby, ['plain.service']), units, 'nothing shows that it is plain');
});

test('a local host reports a copy that its supervisor restarts in a container that cannot wait', async (t) => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'understudy-local-')));
  const units = ['bot.service'];
  writeFileSync(join(directory, 'docker'), '#!/bin/sh\ntouch "$0.ran"\nexec sleep 1000\n', { mode: 0o755 });
  writeFileSync(join(directory, 'bot.sh'), 'touch "$0.ran"; cat "$UNDERSTUDY_GATE"\n');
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
  // A check of the first copy could already read the edit, so the host does not look until the restart.
  await host.warmUp(units, 1);
  await until('it runs', async () => existsSync(join(directory, 'bot.sh.ran')));
  writeFileSync(join(directory, 'bot.sh'), `${directory}/docker run bot\n`);
  killMain(new UnitFolder(directory).place('bot.service'));
  await until('it is restarted', async () => existsSync(join(directory, 'docker.ran')));
  await until('it is reported', async () => (await view())?.isGateUnreachable === true);
  await host.stopUnits(units, 1);
  assert.equal((await view())?.state, 'stopped');
});

test('an upgrade suspects only the warm units that status names as ignoring their gate', () => {
  const spec = {
    units: ['bot.service', 'my-bot.service', 'slow.service'].map((name) => ({ name, standby: 'Warm' })),
    nodes: [{ local: { directory: '/srv/a' } }, { ssh: {} }],
  } as unknown as FailoverGroupSpec;
  const findings = [
    { reason: 'IgnoresItsGate', subject: 'b/my-bot.service', severity: 'warning' as const, message: '' },
    { reason: 'UnitsNotRunning', subject: 'b/slow.service', severity: 'warning' as const, message: '' },
  ];
  const { gateIgnorers, directories } = warmUnitsIn(spec, { findings });
  assert.deepEqual([gateIgnorers, directories], [['my-bot.service'], ['/srv/a']]);
});
