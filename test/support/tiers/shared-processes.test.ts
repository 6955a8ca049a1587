import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { repository } from '../repository.ts';
import { entryPoints, sharesProcess } from './shared-processes.ts';
import { filesOf, tiers } from './tiers.ts';

const files = tiers.flatMap(filesOf).sort();

test('every file is loaded once, by a shared process or by its own', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-tiers-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const importsOf = (entry: string): string[] =>
    [...readFileSync(entry, 'utf8').matchAll(/^import "(.*)";$/gm)].map(([, url = '']) =>
      relative(repository, fileURLToPath(url)),
    );
  const entries = entryPoints(files, folder);
  assert.ok(entries.length < files.length);
  assert.deepEqual(
    entries.flatMap((entry) => (entry.startsWith(folder) ? importsOf(entry) : entry)).sort(),
    files,
  );
});

test('no file in a shared process has a top-level hook, which would apply to the others too', () => {
  const hasHook = (file: string): boolean =>
    /^(before|after)(Each)?\(/m.test(readFileSync(join(repository, file), 'utf8'));
  assert.deepEqual(files.filter(sharesProcess).filter(hasHook), []);
});
