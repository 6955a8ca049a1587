import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { stringify } from 'yaml';
import type { GroupChoice } from '../../../../controller/ports/group-access.ts';
import type { SecretSource } from '../../../../crd/failover-group.ts';
import { ControllerProcess } from '../../../support/controller/controller-process.ts';
import { groupManifest } from '../../../support/redis/group-manifest.ts';

/** An empty place for groups, managed by a GitOps tool. */
export interface Deployment {
  readonly choice: GroupChoice;
  /** The same as command-line options. */
  readonly options: readonly string[];
  readonly tool: string;
  secret(name: string, value: string): Promise<SecretSource>;
  /** Commits a spec and syncs it, overwriting local edits. */
  apply(spec: object, name?: string): Promise<void>;
  /** Starts `understudy run`. Returns a function that stops it and resolves with its exit code. */
  run(): () => Promise<number | null>;
}

export type Deploy = (t: TestContext) => Promise<Deployment>;

export const inCheckout: Deploy = async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'understudy-checkout-'));
  const stops: (() => Promise<unknown>)[] = [];
  t.after(async () => {
    for (const stop of stops) await stop();
    await rm(root, { recursive: true, force: true });
  });
  const [file, stateDir] = [join(root, 'checkout'), join(root, 'state')];
  await Promise.all([mkdir(file), mkdir(stateDir)]);
  const identity = [
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@example.org',
    '-c',
    'commit.gpgsign=false',
  ];
  const git = (...args: string[]) =>
    execFileSync('git', [...identity, ...args], { cwd: file, stdio: 'pipe' });
  git('init');
  const options = ['--file', file, '--state-dir', stateDir];
  return {
    choice: { file, stateDir },
    options,
    tool: 'Git',
    secret: async (name, value) => {
      await writeFile(join(root, name), value, { mode: 0o600 });
      return { file: join(root, name) };
    },
    apply: async (spec, name = 'pair') => {
      await writeFile(join(root, 'next'), stringify(groupManifest(name, spec)));
      await rename(join(root, 'next'), join(file, `${name}.yaml`));
      git('add', `${name}.yaml`);
      git('commit', '--allow-empty', '--message', 'Sync');
    },
    run: () => {
      const controller = new ControllerProcess(['run', ...options]);
      const stop = async () => (await controller.stop()).code;
      stops.push(stop);
      return stop;
    },
  };
};
