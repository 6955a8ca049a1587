import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reason } from '../../reconcilers/reasons.ts';
import { sourcesOf } from './source-files.ts';

test('every reason is given somewhere', () => {
  const sources = [...sourcesOf('reconcilers'), ...sourcesOf('controller')];
  const given = sources.flatMap(({ code, text }) => [
    ...(code.match(/(?<=\bReason\.)\w+/g) ?? []),
    // The lower-case reasons of doctor and adopt are spelled out.
    ...(text.match(/(?<=\b(?:reason: |setting: |(?:found|finding)\(\s*)')[a-z-]+(?=')/g) ?? []),
  ]);
  const unused = Object.keys(Reason).filter((name) => !given.includes(name));
  assert.deepEqual(unused, []);
});
