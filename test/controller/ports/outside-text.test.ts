import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { terminalOutput, terminalText } from '../../../controller/ports/terminal-text.ts';
import { commandLine } from '../../../reconcilers/facts/shell-word.ts';
import { propertyRuns } from '../../properties/property-runs.ts';

const texts = fc.string({ unit: fc.constantFrom(...'a é\'"\\$`*~#;\n\r\t\x07\x1b[2J\x7f\x9b\u202e\u2028') });

test('any text or bytes become one line without control characters', async () => {
  assert.equal(terminalText('grün\x1b[2J\n'), 'grün\\x1b[2J\\n');
  assert.equal(terminalText(Buffer.from([0x61, 0xff])), 'a\\xff');
  const values = fc.oneof(
    texts,
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  );
  await fc.assert(
    fc.property(values, (value) => assert.doesNotMatch(terminalText(value), /[\p{Cc}\u202e\u2028]/u)),
    propertyRuns(),
  );
});

test('output keeps its lines and our colours, and JSON keeps its meaning', async () => {
  assert.equal(terminalOutput('\x1b[31ma\x1b[39m\n\x1b[8m\r', true), '\x1b[31ma\x1b[39m\n\\x1b[8m\\r');
  assert.equal(terminalOutput('\x1b[31m', false), '\\x1b[31m');
  await fc.assert(
    fc.property(texts, (text) => JSON.parse(terminalOutput(JSON.stringify(text), true)) === text),
    propertyRuns(),
  );
});

test('a shell gets the arguments of a printed command unchanged', async () => {
  const words = await fc.sample(texts, {
    ...propertyRuns(),
    examples: [],
    numRuns: 300,
  } as fc.Parameters<string>);
  const printed = execFileSync('sh', ['-c', commandLine(['printf', '%s\\0', ...words])], {
    encoding: 'utf8',
  });
  assert.deepEqual(printed.split('\0').slice(0, -1), words);
});
