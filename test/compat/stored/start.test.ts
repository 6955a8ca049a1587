import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { group } from '../../deploy/node-script/node-stage.ts';
import { installation, Machine } from '../machine.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { hookOutput, startFolder, startRecords } from './record-start.ts';

for (const release of releasesWith('start'))
  for (const [role, line] of Object.entries(startRecords))
    test(`the start record of a ${role} of ${release} gives Redis the same role, settings and password`, async () => {
      await using machine = await Machine.create();
      const { stage } = machine;
      await cp(releaseFile(release, 'start', role), join(stage.root, startFolder), { recursive: true });
      await stage.put(`root/run/systemd/generator/understudy-redis-${group}.service`, '');
      const { stdout } = await stage.run(['observe', group, installation.redisUnit]);
      assert.ok(stdout.includes(`starts-with ${line}\nassignment ${role} `), stdout);
      assert.equal(
        await hookOutput(stage),
        await readFile(releaseFile(release, 'start', `${role}.txt`), 'utf8'),
      );
    });
