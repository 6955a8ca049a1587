/** Usage: main.ts COMMAND... Runs it beside a Docker engine that has the images of docs/docker.md. Needs root. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildImageArchive } from '../../deploy/image-build.ts';
import { repository } from '../../support/repository.ts';
import { unpackRelease } from '../kubelet/cluster/images.ts';

const folder = mkdtempSync(join(tmpdir(), 'understudy-docker-'));
try {
  // The engine has no network, so it cannot build the images itself.
  const released = join(folder, 'released');
  unpackRelease(released);
  for (const [tag, source] of Object.entries({ latest: repository, released }))
    await buildImageArchive(source, join(folder, `${tag}.tar`), `docker.io/library/understudy:${tag}`);
  const args = [join(import.meta.dirname, 'images.sh'), folder, ...process.argv.slice(2)];
  process.exitCode =
    spawnSync(join(import.meta.dirname, 'engine.sh'), args, { stdio: 'inherit' }).status ?? 1;
} finally {
  rmSync(folder, { recursive: true });
}
