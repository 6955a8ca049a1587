import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { claimPath } from '../../../../../controller/adapters/stores/file/exclusive.ts';
import { FileStore } from '../../../../../controller/adapters/stores/file/file-store.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { group } from '../../../conformance/store.suite.ts';
import { textOf } from './file-stage.ts';

/** A folder of groups behind a link, as git-sync publishes it, and a home directory of its own. */
export async function checkout(context: TestContext) {
  const root = await mkdtemp(join(tmpdir(), 'understudy-checkout-'));
  const folder = join(root, 'current');
  const running = new Set<() => Promise<void>>();
  context.after(async () => {
    for (const stop of running) await stop();
    await rm(root, { recursive: true });
  });
  const useHome = (user: string): void => {
    process.env.XDG_STATE_HOME = join(root, user);
    delete process.env.STATE_DIRECTORY;
  };
  const link = async (revision: string): Promise<void> => {
    await symlink(revision, join(root, 'next'));
    await rename(join(root, 'next'), folder);
  };
  const publish = async (revision: string, document: FailoverGroup = group('one')): Promise<void> => {
    await mkdir(join(root, revision));
    await writeFile(join(root, revision, 'one.yaml'), textOf(document));
    await link(revision);
  };
  /** What `git clean -fdx` does to a checkout that tracks only YAML files. */
  const clean = (): void => {
    execFileSync('find', [
      `${folder}/`,
      '-ignore_readdir_race',
      '-type',
      'f',
      '!',
      '-name',
      '*.yaml',
      '-delete',
    ]);
  };
  const start = async (stateDir?: string) => {
    const { dirs, release } = await claimPath(folder, stateDir);
    const store = new FileStore(folder, { dirs });
    const stop = async (): Promise<void> => {
      running.delete(stop);
      await store.stop();
      await release();
    };
    running.add(stop);
    await store.start(() => undefined);
    const record = async (epoch: number): Promise<void> =>
      assert.equal((await store.writeStatus('one', { epoch }, store.get('one')?.version ?? '')).kind, 'done');
    return { store, record, stop };
  };
  useHome('home');
  await publish('first');
  return { root, folder, file: join(folder, 'one.yaml'), useHome, link, publish, clean, start };
}
