/** The Compose folder and the image of the latest release, for the tests of an upgrade. */
import type { TestContext } from 'node:test';
import { latestRelease } from '../../support/releases.ts';
import { repository } from '../../support/repository.ts';
import { clone, sh } from './trial.ts';

/** Stands in for `docker compose build`, since this engine has no network to build with. */
export const buildStandIn = 'docker tag understudy:plain understudy';

/** Leaves a clone of the released Compose folder, whose origin has today's, and the released image under its name. */
export async function cloneRelease(t: TestContext): Promise<void> {
  t.after(() => sh(buildStandIn));
  const commit = 'git add . && git commit -qm Release';
  await sh(
    `docker tag understudy understudy:plain; docker tag understudy:released understudy
    rm -r deploy; git init -q -b main; git config user.name ops; git config user.email ops@example.org
    git -C ${repository} archive ${latestRelease} deploy/compose | tar -x; ${commit}
    git switch -qc next; rm -r deploy/compose; cp -R ${repository}/deploy/compose deploy; ${commit}
    git switch -q main; git branch -qu next`,
    clone,
  );
}
