import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFile, mkdir, rm, symlink, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { runCommand } from '../../../support/controller/controller-process.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from '../cli/group-stage.ts';
import { webhook } from './webhook.ts';

async function notifyingGroup(context: TestContext) {
  const [stage, sink] = await Promise.all([GroupStage.start(), webhook(context)]);
  context.after(() => stage.stop());
  const path = (name: string): string => join(stage.folder, name);
  await writeFile(path('url'), sink.url, { mode: 0o600 });
  await appendFile(stage.file, `  notify: [{afterSeconds: 1, webhook: {urlFrom: {file: ${path('url')}}}}]\n`);
  const start = async (): Promise<void> => {
    stage.startController('--file', stage.folder, '--state-dir', path('state'));
    await stage.untilStatus('Ready', ({ conditions }) => conditions?.[0]?.status === 'True');
  };
  return { stage, sink, path, start };
}

describe('a controller on a folder', { concurrency: 2 }, () => {
  test('skips unusable files, and names each in the log, in status and in a notification', async (context) => {
    const { stage, sink, path, start } = await notifyingGroup(context);
    await symlink('nowhere', path('dangling.yaml'));
    execFileSync('mkfifo', [path('pipe.yaml')]);
    await writeFile(path('huge.yaml'), '');
    await truncate(path('huge.yaml'), 3e9);
    await writeFile(path('empty.yaml'), '');
    await writeFile(path('kustomization.yaml'), 'resources: [group.yaml]\n');
    await start();
    await writeFile(path('late.yaml'), 'a: [\n');
    const names = ['dangling', 'pipe', 'huge', 'empty', 'late'].map((name) => `${name}.yaml`);
    for (const name of names) await sink.gets(new RegExp(name));
    const { out } = await runCommand(['--file', stage.folder, 'status']);
    for (const text of [stage.log, out]) {
      for (const name of names) assert.ok(text.includes(name), `${name} in ${text}`);
      assert.doesNotMatch(text, /kustomization/);
    }
    for (const name of names) await rm(path(name));
    await stage.untilStatus('no skipped file', ({ findings = [] }) =>
      findings.every(({ reason }) => reason !== 'FileSkipped'),
    );
  });

  test('notifies once while status cannot be saved, and again when it can', async (context) => {
    const { stage, sink, path, start } = await notifyingGroup(context);
    await start();
    const record = path('state/group.status.json');
    // The controller rewrites a deleted record.
    await until('a directory in its place', () =>
      rm(record)
        .then(() => mkdir(record))
        .then(
          () => true,
          () => false,
        ),
    );
    await stage.pair.replica.kill();
    await sink.gets(/status cannot be saved.*EISDIR/s);
    await rm(record, { recursive: true });
    await sink.gets(/Status can be saved again/);
    assert.equal(sink.count(/status cannot be saved/), 1);
  });
});
