import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keyPattern } from '../../../../controller/adapters/backup/keys/key-pattern.ts';

for (const [pattern, text, fits] of [
  ['+switch-master', '+switch-master', true],
  ['switch-master', '+switch-master', false],
  ['[-+]sdown', '-sdown', true],
  ['[^-]sdown', '-sdown', false],
  ['+s*', '+slave', true],
  ['*', '', true],
  ['?slav?', '+slave', true],
  ['[a-f]+', 'c+', true],
  ['[z-a]', 'q', true],
  ['\\*', '*', true],
  ['\\*', 'x', false],
  ['[', '[', false],
  [`[${'\\a'.repeat(2_000)}`, 'x', false],
  [`${'*a'.repeat(2_000)}b`, `${'a'.repeat(2_000)}c`, false],
] as const)
  test(`${pattern.slice(0, 20)} ${fits ? 'fits' : 'does not fit'} ${text.slice(0, 20)}`, () => {
    assert.equal(keyPattern(pattern)(Buffer.from(text)), fits);
  });
