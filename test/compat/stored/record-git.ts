import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, rm, symlink } from 'node:fs/promises';
import type { Status } from '../../../crd/status.ts';
import { Origin } from '../../controller/commands/git/origin.ts';
import type { ControllerProcess } from '../../support/controller/controller-process.ts';
import { isReady } from '../../support/redis/redis-stage.ts';
import { Deployment, type Printed } from '../deployment.ts';
import { filesIn, originOf, saveFiles } from '../recording.ts';
import { releaseFile } from '../releases.ts';

/** A group whose controller follows a repository, with no --git-branch and no --file. */
export class GitDeployment {
  readonly group: Deployment;
  readonly origin: Origin = new Origin();

  private constructor(group: Deployment) {
    this.group = group;
  }

  static async start(root: string): Promise<GitDeployment> {
    const group = await Deployment.start(root, { unit: false });
    // A recording cannot replace a path inside a commit.
    await group.editSpec(`file: ${group.path('password')}`, 'env: REDIS_PASSWORD');
    return new GitDeployment(group);
  }

  /** Until then, the repository is unreachable. */
  publish(): Promise<void> {
    return symlink(this.origin.url, this.group.path('repository'));
  }

  /** Commits the group's spec, and returns the commit's ID. */
  async commit(subject: string): Promise<string> {
    return this.origin.commit({ 'stage.yaml': await readFile(this.group.stage.file) }, subject);
  }

  startController(): ControllerProcess {
    return this.group.startController(
      '--git',
      this.group.path('repository'),
      '--state-dir',
      this.group.path('state'),
    );
  }

  run(...args: readonly string[]): Promise<Printed> {
    return this.group.run(...args, '--file', this.group.path('state/git-groups'));
  }

  async status(): Promise<Status> {
    return JSON.parse(await readFile(this.group.path('state/git-groups/stage.status.json'), 'utf8')).status;
  }

  untilReady(passes: (status: Status) => boolean): Promise<Status> {
    return this.group.stage.until('the group from Git to be ready', async () => {
      const status = await this.status().catch(() => ({}));
      return isReady(status) && passes(status) ? status : undefined;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.group[Symbol.asyncDispose]();
    this.origin.remove();
  }
}

/** Has the release in `root` take a group from Git, and override its primary by command. */
export async function recordGit(root: string, release: string): Promise<void> {
  await using git = await GitDeployment.start(root);
  const { group } = git;
  await git.commit('Add the group');
  await git.publish();
  git.startController();
  await git.untilReady(({ currentPrimary }) => currentPrimary === 'a');
  const { code, document } = await git.run('switchover', 'b');
  assert.equal(code, 0, JSON.stringify(document));
  await git.untilReady(({ currentPrimary }) => currentPrimary === 'b');
  await group.killController();

  const clone = 'state/.source.git';
  // It names the repository's path, and every fetch replaces it.
  await rm(group.path(`${clone}/FETCH_HEAD`), { force: true });
  git.origin.git('bundle', 'create', group.path('history.bundle'), 'main');
  // This one names that path too, so it is saved as text.
  const followed = `${clone}/followed.json`;
  execFileSync(
    'tar',
    ['-czf', 'git.tar.gz', `--exclude=${followed}`, '--owner=0', '--group=0', clone, 'history.bundle'],
    {
      cwd: group.stage.folder,
    },
  );
  const state = (await filesIn(group.path('state')))
    .map((name) => `state/${name}`)
    .filter((name) => (name === followed || !name.startsWith(`${clone}/`)) && !/\.(spare|tmp)$/.test(name));
  await saveFiles(group, releaseFile(release, 'git'), ['git.tar.gz', ...state], await originOf(group));
}
