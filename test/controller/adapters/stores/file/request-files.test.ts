import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { changeRequest } from '../../../../../controller/adapters/stores/file/request-files.ts';
import { failbackAnnotation, holdAnnotation } from '../../../../../crd/annotations.ts';
import { until } from '../../../../support/redis/until.ts';
import { group } from '../../../conformance/store.suite.ts';
import { checkout } from './checkout.ts';
import { replaceFile, textOf } from './file-stage.ts';

async function annotation(context: TestContext, name: string) {
  const { file, start } = await checkout(context);
  const { store } = await start();
  const read = (key: string): string | undefined => store.get('one')?.group.metadata.annotations?.[key];
  let commits = 0;
  return {
    file,
    request: (edit: (value: string) => string) => changeRequest(file, name, edit),
    becomes: (value?: string) => until(`${name} is ${value}`, async () => read(name) === value),
    commit: async (value?: string): Promise<void> => {
      commits += 1;
      const annotations = { commit: String(commits), ...(value === undefined ? {} : { [name]: value }) };
      await replaceFile(file, textOf({ ...group('one'), metadata: { name: 'one', annotations } }));
      await until('the commit', async () => read('commit') === String(commits));
    },
  };
}

test('a hold leaves the file alone, and adds to the holds that Git adds and removes', async (context) => {
  const { file, request, commit, becomes } = await annotation(context, holdAnnotation);
  const before = await readFile(file, 'utf8');
  await request(() => 'a.service');
  assert.equal(await readFile(file, 'utf8'), before);
  await commit('b.service, a.service');
  await becomes('b.service, a.service');
  await commit();
  await becomes('a.service');
});

test('a hold in the file can be released, and counts again when it is committed anew', async (context) => {
  const { request, commit, becomes } = await annotation(context, holdAnnotation);
  await commit('a.service');
  await request(() => '');
  await commit('a.service');
  await becomes(undefined);
  await commit();
  await commit('a.service');
  await becomes('a.service');
});

test('a new value in the file replaces a request for good', async (context) => {
  const { request, commit, becomes } = await annotation(context, failbackAnnotation);
  await commit('1');
  await request(() => '2');
  await commit('1');
  await becomes('2');
  await commit('3');
  await becomes('3');
  await commit();
  await becomes(undefined);
});

test('concurrent requests lose nothing', async (context) => {
  const { request, becomes } = await annotation(context, failbackAnnotation);
  await Promise.all(Array.from({ length: 10 }, () => request((value) => String(Number(value) + 1))));
  await becomes('10');
});

test('requests that cannot be read are reported', async (context) => {
  const { folder, start } = await checkout(context);
  await writeFile(join(folder, '.one.requests.json'), '{"half');
  assert.match((await start()).store.get('one')?.problem ?? '', /\.one\.requests\.json cannot be read/);
});
