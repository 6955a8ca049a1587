import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { repository } from '../../docs/reference/extract/source-tree.ts';
import { lostLeaves } from '../json-leaves.ts';
import { installFiles } from '../recording.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { advanceOffset } from '../sample-data.ts';
import { GitDeployment } from './record-git.ts';
import { assertStatusOpensWhole } from './whole-status.ts';

for (const release of releasesWith('git'))
  test(`the Git state of ${release} works offline, refuses a rewritten branch, and keeps a switchover across a commit`, async () => {
    await using git = await GitDeployment.start(repository);
    const { group, origin } = git;
    const { a, b } = group.servers;
    await advanceOffset(await a.admin());
    await b.call('REPLICAOF', 'NO', 'ONE');
    await a.call('REPLICAOF', b.host, b.port);
    await a.untilLinked();
    await installFiles(group, releaseFile(release, 'git'));
    execFileSync('tar', ['-xzf', 'git.tar.gz'], { cwd: group.stage.folder });
    const stored = await git.status();
    await assertStatusOpensWhole(group, 'state/stage.status.json');

    git.startController();
    const offline = await git.untilReady((status) => status.observedGeneration !== stored.observedGeneration);
    assert.deepEqual(lostLeaves(stored.source, offline.source), []);

    await git.commit('Begin another history');
    await git.publish();
    const refused = await git.run('sync');
    assert.match(JSON.stringify(refused.document), /--force/);
    assert.equal((await git.status()).source?.commit, stored.source?.commit);

    // The branch never points at the recorded commit, whose spec has the addresses of other servers.
    origin.git('fetch', group.path('history.bundle'), 'main');
    const commit = origin.git('commit-tree', '-p', 'FETCH_HEAD', '-m', 'Move the servers', 'HEAD^{tree}');
    origin.git('reset', commit);
    const { code, document } = await git.run('sync');
    assert.equal(code, 0, JSON.stringify(document));
    assert.partialDeepStrictEqual(await git.untilReady(({ source }) => source?.commit === commit), {
      currentPrimary: 'b',
      epoch: stored.epoch,
      source: { overrides: { primary: 'b' } },
    });
  });
