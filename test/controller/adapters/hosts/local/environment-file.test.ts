import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEnvironmentFile } from '../../../../../controller/adapters/hosts/local/environment-file.ts';

for (const [written, value] of [
  [String.raw`a\\b\$c\n`, String.raw`a\b$cn`],
  [String.raw`"a\\b\"c\n"`, String.raw`a\b"c\n`],
  [String.raw`'a\\b\'`, 'a\\\\b\\'],
  ['one \\\n two', 'one  two'],
  ['"one\n# two"', 'one\n# two'],
  [` "a" 'b' c "d" # e \r`, 'abc "d" # e'],
  ['a\\  ', 'a '],
  ['', ''],
])
  test(`the value ${JSON.stringify(written)} is read as systemd reads it`, () => {
    const variables = parseEnvironmentFile(`# it's a comment\nA=${written}\n\nB=1`, 'env');
    assert.deepEqual(Object.fromEntries(variables), { A: value, B: '1' });
  });

test('a line without an assignment is reported by its number', () => {
  assert.throws(() => parseEnvironmentFile('A="1\n2"\nsecret\n', 'env'), /env:3: is not NAME=value$/);
});
