import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addToSpecList } from '../../crd/yaml/edit.ts';

const item = '{"name": "new.service"}';
const cases: readonly [string, string, string][] = [
  ['is missing', '  primary: a\n', `  primary: a\n  units: [${item}]\n`],
  ['is empty', '  units: []  # none\n', `  units: [${item}]  # none\n`],
  ['has no value', '  units:\n  primary: a\n', `  units: [${item}]\n  primary: a\n`],
  ['is on one line', '  units: [{name: a.service}]\n', `  units: [{name: a.service}, ${item}]\n`],
  [
    'has comments',
    '  units:\n    - {name: a.service}  # one\n    # - {name: b.service}\n  primary: a\n',
    `  units:\n    - {name: a.service}  # one\n    - ${item}\n    # - {name: b.service}\n  primary: a\n`,
  ],
  [
    'ends with a nested list',
    '  units:\n  - name: a.service\n    sameFiles:\n      - /opt/a\n\n  primary: a\n',
    `  units:\n  - name: a.service\n    sameFiles:\n      - /opt/a\n  - ${item}\n\n  primary: a\n`,
  ],
  ['has it already', '  units: [{name: new.service}]\n', '  units: [{name: new.service}]\n'],
];

for (const [what, before, after] of cases)
  test(`a unit is added to a list that ${what}, and nothing else changes`, () => {
    assert.equal(addToSpecList(`spec:\n${before}`, 'units', { name: 'new.service' }), `spec:\n${after}`);
  });
