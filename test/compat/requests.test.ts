import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { describe, test } from 'node:test';
import { readGroupFile } from '../../controller/adapters/stores/file/group-text.ts';
import { readRequests } from '../../controller/adapters/stores/file/request-files.ts';
import { readStatusFile } from '../../controller/adapters/stores/file/status-file.ts';
import { statusSchema } from '../../crd/status.ts';
import { repository } from '../docs/reference/extract/source-tree.ts';
import { Deployment } from './deployment.ts';
import { lostLeaves } from './json-leaves.ts';
import { installFiles } from './recording.ts';
import { namesOfLatestRelease } from './reference-names.ts';
import { releaseFile, releasesWith } from './releases.ts';
import { requestCases, requestFile } from './request-cases.ts';
import { advanceOffset } from './sample-data.ts';

const readJson = async (file: string) => JSON.parse(await readFile(file, 'utf8'));

async function assertOpensWhole(group: Deployment): Promise<void> {
  const { file } = group.stage;
  const parsed = await readGroupFile(file);
  assert.ok(parsed.ok, JSON.stringify(parsed));
  const { overlay } = await readRequests({ file, group: parsed.group, stateDirs: [group.path('state')] });
  assert.deepEqual(lostLeaves((await readJson(group.path(requestFile))).requests, overlay), []);
  const statusFile = group.path('state/group.status.json');
  const { status: _, ...envelope } = await readJson(statusFile);
  const { record, problem } = await readStatusFile(statusFile);
  assert.equal(problem, undefined);
  statusSchema.parse(record.status);
  assert.deepEqual(lostLeaves(envelope, record), []);
}

describe('pending requests', { concurrency: 3 }, () => {
  for (const [
    name,
    { sentence, stage, arrange, reenact, beforeStart, needsReadyGroup, check },
  ] of Object.entries(requestCases))
    for (const release of releasesWith('requests', name))
      test(`of ${release} open whole, and ${sentence}`, async () => {
        await using group = await Deployment.start(repository, stage);
        await advanceOffset(await group.servers.a.admin());
        await arrange?.(group);
        await reenact?.(group);
        const recording = releaseFile(release, 'requests', name);
        await installFiles(group, recording);
        await assertOpensWhole(group);
        await beforeStart?.(group);
        const { status: stored } = await readJson(group.path('state/group.status.json'));
        if (needsReadyGroup) await rm(group.path(requestFile));
        group.startController('--state-dir', group.path('state'));
        await group.untilObservedAfter(stored);
        if (needsReadyGroup) {
          await group.untilPrimary('a', 'FailoverReady');
          await group.untilPrimary('a');
          await installFiles(group, recording, [requestFile]);
        }
        await check(group);
      });
});

test('every released annotation that a command submits is in a recorded request file', async () => {
  const files = Object.keys(requestCases).flatMap((name) =>
    releasesWith('requests', name).map((release) => releaseFile(release, 'requests', name, requestFile)),
  );
  const recorded = (await Promise.all(files.map(readJson))).flatMap(({ requests }) =>
    Object.keys(requests).filter((name) => requests[name].added.length > 0),
  );
  const released = namesOfLatestRelease().flatMap(({ name }) =>
    name.startsWith('understudy.dev/') ? name : [],
  );
  assert.deepEqual(
    released.filter((name) => !recorded.includes(name)),
    // Only `setup` and `node install` submit these, and they need hosts with SSH and systemd.
    ['understudy.dev/retry-logins', 'understudy.dev/services'],
  );
});
