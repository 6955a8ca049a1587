import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { LocalHost } from '../../../../../controller/adapters/hosts/local/local-host.ts';
import { containerScript } from '../../../../../controller/adapters/hosts/ssh/container-report.ts';

test('a local host reports a unit whose container engine does not answer', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'understudy-local-'));
  const exitCodes = { answers: 0, fails: 1 };
  for (const [name, code] of Object.entries(exitCodes)) {
    mkdirSync(join(directory, name));
    writeFileSync(join(directory, name, 'docker'), `#!/bin/sh\nexit ${code}\n`, { mode: 0o755 });
    writeFileSync(
      join(directory, `${name}.service`),
      `[Service]\nExecStart=${directory}/${name}/docker run bot\n`,
    );
  }
  const units = ['answers.service', 'fails.service', 'missing.service'];
  const host = new LocalHost({ directory, units, redisUnit: 'redis-server.service' });
  t.after(() => {
    host.close();
    rmSync(directory, { recursive: true });
  });
  assert.deepEqual(await host.containerUnits(units), [{ unit: 'fails.service', kind: 'engine' }]);
});

test('the check of restart policies writes nothing for a unit without containers', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'understudy-local-'));
  const script = await containerScript(`record=$PWD/containers/bot.service policies=$PWD/restart-policies
check_policies note_declared 0 / '/bin/sleep 600' ''`);
  execFileSync('/bin/sh', { input: script, cwd: folder.path });
  assert.deepEqual(readdirSync(folder.path), []);
});
