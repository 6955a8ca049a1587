import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { sourcesOf } from './source-files.ts';

const linesOf = (...folders: string[]): string[] =>
  folders.flatMap(sourcesOf).flatMap(({ path }) =>
    readFileSync(join(import.meta.dirname, '../..', path), 'utf8')
      .split('\n')
      .map((line) => `${path}: ${line}`),
  );

test('a remedy is never put into a plain template, which would print [object Object]', () => {
  const remedy =
    /\$\{((understudy|runOn|\w*[rR]edisCommand|installNode|acceptDataOf|confirmOff|unitLog|howToUndrain)\([^()]*\)|[\w.]*controllerAdvice\.start)\}/;
  assert.deepEqual(
    linesOf('reconcilers', 'controller').filter((line) => remedy.test(line) && !line.includes('say`')),
    [],
  );
});

test('no output matches patterns against a message', () => {
  const lines = linesOf(
    'reconcilers/doctor',
    'reconcilers/findings',
    'reconcilers/notices',
    'controller/serve/render',
    'controller/commands/cli/doctor',
  );
  const search =
    /\bmessage\.(match|replace|split|includes|startsWith|indexOf)|\.(exec|test|includes)\([\w.]*message\)/;
  assert.deepEqual(
    lines.filter((line) => search.test(line)),
    [],
  );
});
