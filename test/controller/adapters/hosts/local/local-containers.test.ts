import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { LocalHost } from '../../../../../controller/adapters/hosts/local/local-host.ts';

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
