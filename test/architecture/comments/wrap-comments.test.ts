import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wrapComments } from './wrap-comments.ts';

const cases: Record<string, [string, string]> = {
  'a wide doc comment becomes a block': [
    '/** One two three four five six. */\n',
    '/**\n * One two three four\n * five six.\n */\n',
  ],
  'a block that fits one line becomes one': ['/**\n * One two\n * three.\n */\n', '/** One two three. */\n'],
  'lines that fit together are joined': ['// One two\n// three\nf();\n', '// One two three\nf();\n'],
  'a marker keeps its own line': [
    '// One two three four five six\n// safeguard: a-name-that-is-long\nf();\n',
    '// One two three four\n// five six\n// safeguard: a-name-that-is-long\nf();\n',
  ],
  'list items hang, and a paragraph that fits stays': [
    '/**\n * Short.\n * Too.\n *\n * - one two three four five six\n * - seven\n */\n',
    '/**\n * Short.\n * Too.\n *\n * - one two three four\n *   five six\n * - seven\n */\n',
  ],
  'a code span is not split': ['// One two three `four five`.\n', '// One two three\n// `four five`.\n'],
  'text in a string is no comment': [
    'f(`\n// one two three four five six\n`);\n',
    'f(`\n// one two three four five six\n`);\n',
  ],
};

for (const [name, [source, expected]] of Object.entries(cases))
  test(name, () => {
    assert.equal(wrapComments(source, 24), expected);
    assert.equal(wrapComments(expected, 24), expected);
  });
