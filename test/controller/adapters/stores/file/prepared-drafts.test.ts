import assert from 'node:assert/strict';
import { readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  PreparedDrafts,
  preparedDraftOf,
} from '../../../../../controller/adapters/stores/file/prepared-drafts.ts';
import { readRecordedStatus } from '../../../../../controller/commands/access/file/file-access.ts';
import { group } from '../../../conformance/store.suite.ts';
import { folderStage } from './file-stage.ts';

async function prepared(context: TestContext) {
  const { folder, dispose } = await folderStage();
  context.after(dispose);
  const [file, copy] = [join(folder, 'file'), join(folder, 'copy')];
  for (const path of [file, copy]) writeFileSync(path, 'old');
  const drafts = new PreparedDrafts(file, copy);
  await drafts.prepare();
  return { file, copy, drafts, texts: () => [file, copy].map((path) => readFileSync(path, 'utf8')) };
}

test('a prepared draft becomes the file, and is used only once', async (context) => {
  const { file, drafts, texts } = await prepared(context);
  const { ino } = statSync(preparedDraftOf(file));
  assert.deepEqual([await drafts.commit('new'), await drafts.commit('newer')], [true, false]);
  assert.deepEqual([texts(), statSync(file).ino], [['new', 'new'], ino]);
});

test('a draft that was replaced by a link changes no file, and leaves no text to recover', async (context) => {
  const { file, copy, drafts, texts } = await prepared(context);
  rmSync(preparedDraftOf(file));
  symlinkSync(copy, preparedDraftOf(file));
  assert.equal(await drafts.commit('new'), false);
  assert.deepEqual([texts(), readFileSync(preparedDraftOf(copy), 'utf8')], [['old', 'old'], '']);
});

const powerLosses: readonly (readonly [
  string,
  (older: string, newer: string) => [string, string],
  number,
])[] = [
  ['a record whose rename was lost is in force', (older, newer) => [older, newer], 2],
  ['a torn draft leaves the last record in force', (older, newer) => [older, newer.slice(0, -9)], 1],
  ['an outdated draft is ignored', (older, newer) => [newer, older], 2],
];
for (const [name, onDisk, expected] of powerLosses)
  test(`after a power loss, ${name}`, async (context) => {
    const stage = await folderStage();
    context.after(stage.dispose);
    await stage.put(group('one'));
    const file = join(stage.folder, 'one.status.json');
    const [first, second] = [stage.open(), stage.open()];
    await first.start(() => undefined);
    const written = async (epoch: number): Promise<string> => {
      await first.writeStatus('one', { epoch }, first.get('one')?.version ?? '');
      return readFileSync(file, 'utf8');
    };
    const [text, draft] = onDisk(await written(1), await written(2));
    await first.stop();
    writeFileSync(file, text);
    writeFileSync(preparedDraftOf(file), draft);
    assert.equal((await readRecordedStatus(stage.file('one'))).status.epoch, expected);
    await second.start(() => undefined);
    await second.stop();
    assert.equal(second.get('one')?.status.epoch, expected);
    assert.equal(JSON.parse(readFileSync(file, 'utf8')).status.epoch, expected);
  });
