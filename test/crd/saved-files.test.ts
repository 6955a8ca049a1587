import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { formatProblem, parseFailoverGroup, warningsOf } from '../../crd/parse.ts';
import { EditError, setSpecField } from '../../crd/yaml/edit.ts';
import { decodeText, editBytes } from '../../crd/yaml/encoding.ts';
import { goodGroup } from './bad-groups.ts';

const seeded = { seed: 36, numRuns: 200 };
const parse = (text: string) => parseFailoverGroup(text, 'g.yaml');
const item = (text: string): string => `- ${text.trimEnd().replaceAll('\n', '\n  ')}\n`;
const list = (...texts: string[]): string =>
  `apiVersion: v1\nitems:\n${texts.map(item).join('')}kind: List\n`;

const forms: Readonly<Record<string, (text: string) => string>> = {
  'merge keys': (text) =>
    text
      .replace('ssh: {host: 10.92.3.27', 'ssh: &ssh {host: 10.92.3.27')
      .replace('{host: 10.92.3.28, user: root}', '{<<: *ssh, host: 10.92.3.28}'),
  'quoted numbers': (text) => text.replaceAll(/: (6379|15|5)\b/g, ': "$1"'),
  'sections that are commented out': (text) =>
    text.replace('spec:\n', '  annotations:\nspec:\n  notify:\n  # - ntfy: {}\n  failback:\n  backup: ~\n'),
  'a long comment': (text) => `${'# primary: x \t\n'.repeat(20)}${text}`,
  'kind: List': (text) => list(text),
  CRLF: (text) => text.replaceAll('\n', '\r\n'),
};

const encodings: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a BOM': (text) => Buffer.from(`\uFEFF${text}`),
  'UTF-16LE': (text) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
  'Latin-1': (text) => Buffer.from(text, 'latin1'),
};

for (const [name, form] of Object.entries(forms))
  test(`a group with ${name} means the same`, () => {
    assert.notEqual(form(goodGroup), goodGroup);
    assert.deepEqual(parse(form(goodGroup)), parse(goodGroup));
  });

for (const [name, encode] of Object.entries(encodings))
  test(`a group saved as ${name} means the same`, () => {
    assert.deepEqual(parse(decodeText(encode(`# Zürich\n${goodGroup}`))), parse(goodGroup));
  });

test('UTF-16 without a byte order mark gets a message that names the mark', () => {
  const parsed = parseFailoverGroup(decodeText(Buffer.from(goodGroup, 'utf16le')), 'group.yaml');
  assert.ok(!parsed.ok);
  assert.match(parsed.problems.map(formatProblem).join(), /UTF-16 with a byte order mark/);
});

const lines = (count: number, line: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join('');

const mistakes: readonly (readonly [string, string, RegExp])[] = [
  [
    'an unquoted schedule',
    `${goodGroup}  drill:\n    schedule: */15 * * * *\n`,
    /:36:15: .*put it in quotes/,
  ],
  ['an unquoted schedule of stars', 'a: {schedule: * * * * *}\n', /:1:15: .*put it in quotes/],
  ['a mistyped alias', 'a: &defaults {}\nb: *defualts\n', /:2:4: .*no anchor.*defaults/],
  ['a merge key without an alias', 'a: &d {}\nb:\n  <<: d\n', /:3:3: a merge key needs a map/],
  ['a List of two groups', list(goodGroup, goodGroup), /a List with 2 items/],
  ['a mistake in a List', list(goodGroup.replace('primary: ct100', 'primary: x')), /:8:5 spec\.primary/],
  ['a quoted number out of range', goodGroup.replace('6379', '"70000"'), /at most 65535/],
  ['an empty tls', goodGroup.replace('\n  redis:\n', '$&    tls:\n'), /spec\.redis\.tls.*is empty/],
  ['an empty paused', goodGroup.replace('paused: false', 'paused:'), /spec\.paused.*is empty/],
  ['a merge conflict', 'a: 1\n<<<<<<< HEAD\nb: 2\n=======\n', /:2:1: a Git conflict/],
  ['non-breaking spaces', 'a:\n\u00a0\u00a0b: 1\n', /:2:1: a non-breaking space/],
  [
    'a non-breaking space after a key',
    goodGroup.replace('primary: ', 'primary:\u00a0'),
    /:6:1: a non-breaking/,
  ],
  ['CR line ends', goodGroup.replaceAll('\n', '\r'), /CR alone/],
  ['a code fence', ['```yaml', goodGroup, '```'].join('\n'), /:1:1: a Markdown/],
  ['binary data', 'PK\u0003\0\0', /binary data/],
  ['a long map', lines(40_000, (at) => `k${at}: 1`), /:100\d:\d+: .*1000 entries/],
  ['many lines', '\n'.repeat(900_000), /50000 lines/],
  ['many tokens', lines(900, (at) => `k${at}: [${'1,'.repeat(100)}]`), /20000 tokens/],
  ['deep brackets', `a: ${'['.repeat(500_000)}`, /64 nested levels/],
  ['deep lists', '- '.repeat(400_000), /64 nested levels/],
  [
    'a bomb of merge keys',
    `a0: &a0 {x: 1}\n${lines(60, (at) => `a${at + 1}: &a${at + 1} {<<: [*a${at}, *a${at}]}`)}`,
    /aliases/,
  ],
];

for (const [name, text, message] of mistakes)
  test(`the message for ${name} names the cause and its place`, () => {
    const parsed = parse(text);
    assert.ok(!parsed.ok);
    assert.equal(parsed.problems.length, 1);
    assert.match(parsed.problems.map(formatProblem).join(), message);
  });

test('an edit changes only the bytes of its value, in any form and encoding', async () => {
  const comment = fc.string({ unit: fc.constantFrom(...'aü é"#:{\t\u0085\u00a0ÿ') });
  const choices = [fc.subarray(Object.values(forms)), fc.constantFrom(...Object.values(encodings))] as const;
  await fc.assert(
    fc.property(...choices, comment, (chosen, encode, note) => {
      const saved = (primary: string, paused: string): Buffer => {
        const text = goodGroup
          .replace('primary: ct100', `primary:  ${primary} # ${note}.`)
          .replace('  paused: false\n', paused);
        return encode(chosen.reduce((before, form) => form(before), text));
      };
      const edited = editBytes(saved('ct100', ''), (text) =>
        setSpecField(setSpecField(text, 'primary', 'ct101'), 'paused', true),
      );
      assert.deepEqual(edited, saved('ct101', '  paused: true\n'));
    }),
    seeded,
  );
});

test('a damaged file gives a group or a located problem, and an edit of it a text or an EditError', async () => {
  const piece = fc.oneof(
    fc.string(),
    fc.constantFrom('*a', '&a ', '<<: ', '\n', '? ', '!!set ', '\n---\n', '[', '|'),
  );
  const damage = fc.array(fc.tuple(fc.nat(goodGroup.length), fc.nat(20), piece), {
    minLength: 1,
    maxLength: 4,
  });
  await fc.assert(
    fc.property(fc.constantFrom(goodGroup, list(goodGroup)), damage, (whole, splices) => {
      const text = splices.reduce(
        (before, [at, cut, added]) => before.slice(0, at) + added + before.slice(at + cut),
        whole,
      );
      const parsed = parse(text);
      assert.ok(parsed.ok || (parsed.problems[0]?.line ?? 0) > 0);
      try {
        setSpecField(text, 'paused', true);
      } catch (error) {
        assert.ok(error instanceof EditError, String(error));
      }
    }),
    seeded,
  );
});

test('true and false mean the same in quotes, and can be edited there', () => {
  const quoted = (word: string) => goodGroup.replace('paused: false', `paused: "${word}"`);
  assert.deepEqual(parse(quoted('false')), parse(goodGroup));
  assert.deepEqual(parse(quoted('True')), parse(setSpecField(quoted('false'), 'paused', true)));
});

test('a date as a schedule is accepted with a warning', () => {
  const parsed = parse(`${goodGroup}  drill:\n    schedule: 2027-01-05 06:00\n`);
  assert.ok(parsed.ok);
  assert.match(warningsOf(parsed).join(), /:36:\d+ spec\.drill\.schedule.*with a date/);
});
