import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withAdvice } from '../../../../controller/commands/cli/setup/changes.ts';

test('a warning that both runs of a repeated setup give is printed once', () => {
  const second = withAdvice({ code: 0, text: 'Done.', document: {} }, 'A container is unclear.');
  const { text, document } = withAdvice(second, 'A unit was left out.\nA container is unclear.');
  assert.equal(text, 'Done.\nA container is unclear.\nA unit was left out.');
  assert.equal(document.advice, 'A container is unclear.\nA unit was left out.');
});
