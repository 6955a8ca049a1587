import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../crd/parse.ts';
import { EditError, setRedisSetting, setSpecField } from '../../crd/yaml/edit.ts';

const quantshift = readFileSync(new URL('../../crd/examples/quantshift.yaml', import.meta.url), 'utf8');

test('a switchover changes the one word and no other byte', () => {
  const edited = setSpecField(quantshift, 'primary', 'ct101');
  assert.equal(edited, quantshift.replace('  primary: ct100 ', '  primary: ct101 '));
  assert.equal(setSpecField(edited, 'primary', 'ct100'), quantshift);
});

test('a Redis setting is added with the maps that it lacks, and no other byte changes', () => {
  const cases: [string, string][] = [
    [
      'spec:\n  primary: a # why\n',
      'spec:\n  primary: a # why\n  redis: {"config": {"appendonly": "yes"}}\n',
    ],
    ['spec:\n  redis: {unit: x}\n', 'spec:\n  redis: {unit: x, config: {"appendonly": "yes"}}\n'],
    ['spec:\n  redis:\n    config: {}\n', 'spec:\n  redis:\n    config: {appendonly: "yes"}\n'],
    ['spec:\n  redis:\n    config: # none\n', 'spec:\n  redis:\n    config: {"appendonly": "yes"} # none\n'],
    [
      'spec:\n  redis:\n    config:\n      hz: 20\n  units: []\n',
      'spec:\n  redis:\n    config:\n      hz: 20\n      appendonly: "yes"\n  units: []\n',
    ],
  ];
  for (const [before, after] of cases) assert.equal(setRedisSetting(before, 'appendonly', 'yes'), after);
  const shared = 'x: &all {hz: 20}\nspec:\n  redis:\n    config: *all\n';
  assert.throws(() => setRedisSetting(shared, 'appendonly', 'yes'), EditError);
});

test('the way in which a value was quoted stays', () => {
  const cases: [string, string][] = [
    ['spec: {primary: a}\n', 'spec: {primary: ct2}\n'],
    ["spec: {primary: 'a'}\n", "spec: {primary: 'ct2'}\n"],
    ['spec:\n    primary: "a"   # why\n', 'spec:\n    primary: "ct2"   # why\n'],
    ['spec:\n  primary: # todo\n', 'spec:\n  primary: ct2 # todo\n'],
    ['spec:\n  primary:\n', 'spec:\n  primary: ct2\n'],
    ['spec:\n  primary:\n    a\n', 'spec:\n  primary:\n    ct2\n'],
    ['spec:\r\n  primary: a\r\n', 'spec:\r\n  primary: ct2\r\n'],
    ['spec:\n  ? primary\n  : a\n', 'spec:\n  ? primary\n  : ct2\n'],
    ['spec:\n  primary: >- # why\n    a\n  x: 1\n', 'spec:\n  primary: ct2 # why\n  x: 1\n'],
    ['--- # start\nspec:\n  primary: a\n...\n', '--- # start\nspec:\n  primary: ct2\n...\n'],
    ['{"spec": {"primary": "a", "n": [1]}}', '{"spec": {"primary": "ct2", "n": [1]}}'],
    ['p: &p a\nspec:\n  primary: *p\n', 'p: &p a\nspec:\n  primary: ct2\n'],
    ['spec:\n  primary: &p a\n', 'spec:\n  primary: &p ct2\n'],
    ['\uFEFFspec:\n  primary: a', '\uFEFFspec:\n  primary: ct2'],
  ];
  for (const [before, after] of cases) assert.equal(setSpecField(before, 'primary', 'ct2'), after);
});

test('a name that YAML would read as something else is quoted', () => {
  for (const name of ['100', 'true', 'no', 'null', '1e3', '0x1f', 'y']) {
    assert.equal(
      setSpecField('spec:\n  primary: a # c\n', 'primary', name),
      `spec:\n  primary: "${name}" # c\n`,
    );
  }
});

test('paused is changed where it stands and added at the end of spec where it does not', () => {
  assert.equal(setSpecField(quantshift, 'paused', true), quantshift.replace('paused: false', 'paused: true'));
  const cases: [string, string][] = [
    ['spec:\n  primary: a # c\n', 'spec:\n  primary: a # c\n  paused: true\n'],
    ['spec:\n  primary: a', 'spec:\n  primary: a\n  paused: true'],
    ['spec:\r\n    primary: a\r\nx: 1\r\n', 'spec:\r\n    primary: a\r\n    paused: true\r\nx: 1\r\n'],
    [
      'spec:\n  a:\n    - b: |\n        text\n\n# end\nx: 1\n',
      'spec:\n  a:\n    - b: |\n        text\n  paused: true\n\n# end\nx: 1\n',
    ],
    [
      'spec: {primary: a, b: [1,\n  2] # c\n  }\n',
      'spec: {primary: a, b: [1,\n  2], paused: true # c\n  }\n',
    ],
    ['spec: {primary: a, }\n', 'spec: {primary: a, paused: true, }\n'],
    ['spec: {}\n', 'spec: {paused: true}\n'],
    ['spec:\n  a:\n  # c\nx: 1\n', 'spec:\n  a:\n  paused: true\n  # c\nx: 1\n'],
    ['{"spec": {"primary": "a"}}', '{"spec": {"primary": "a", "paused": true}}'],
  ];
  for (const [before, after] of cases) assert.equal(setSpecField(before, 'paused', true), after);
});

test('an edited example is a good group still', () => {
  const edited = setSpecField(setSpecField(quantshift, 'primary', 'ct101'), 'paused', true);
  const parsed = parseFailoverGroup(edited, 'q');
  assert.ok(parsed.ok);
  assert.deepEqual([parsed.group.spec.primary, parsed.group.spec.paused], ['ct101', true]);
});

test('what cannot be edited without touching something else is refused', () => {
  const refused = (text: string, message: RegExp) => {
    assert.throws(
      () => setSpecField(text, 'primary', 'b'),
      (error) => error instanceof EditError && message.test(error.message),
      text,
    );
  };
  refused('spec:\n  primary: &p a\n  other: *p\n', /edit it by hand|is no map/);
  refused('a: &s {primary: a}\nspec: *s\n', /edit it by hand|is no map/);
  refused('spec: &s {primary: a}\nother: *s\n', /edit it by hand|is no map/);
  refused('spec:\n  primary: [a]\n', /edit it by hand|is no map/);
  refused('spec:\n', /is no map/);
  refused('spec: text\n', /edit it by hand|is no map/);
  refused('spec: [\n', /not one valid YAML map/);
  refused('', /not one valid YAML map/);
  refused('- a\n', /not one valid YAML map/);
  refused('spec: {primary: a}\n---\nspec: {primary: a}\n', /not one valid YAML map/);
  refused('spec: {primary: a, primary: b}\n', /not one valid YAML map/);
  refused(`spec: ${'['.repeat(100_000)}`, /nested levels/);
});
