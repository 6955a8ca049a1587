import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { attempt } from '../../../e2e/lab/command.ts';
import { harmfulBreaks } from './breaks.ts';

const chaos = [
  process.execPath,
  join(import.meta.dirname, '../main.ts'),
  '--harmless',
  '--seed',
  '1',
  '--json',
];

// The gate's short run plays the same annoyances without a break, so what is found here is the break.
for (const { name, annoyance, foundAs } of harmfulBreaks)
  test(`${annoyance} exposes a controller with the break ${name}`, async () => {
    const { code, stdout, stderr } = await attempt([...chaos, '--only', annoyance, '--break', name]);
    assert.equal(code, 2, stderr);
    const { violations, folders } = JSON.parse(stdout) as Record<'violations' | 'folders', string[]>;
    assert.match(violations.join('\n'), foundAs);
    for (const folder of folders) await rm(folder, { recursive: true });
  });
