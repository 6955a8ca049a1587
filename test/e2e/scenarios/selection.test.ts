import assert from 'node:assert/strict';
import { test } from 'node:test';
import { catalogue } from './catalogue.ts';
import type { Way } from './scenario.ts';
import { type Selection, select } from './selection.ts';

const names = (way: Way, selection: Selection): string[] => select(way, selection).map(({ name }) => name);

test('no two cases share a name', () => {
  const all = catalogue.flatMap(([{ name, shippedName = [], aliases = [] }]) =>
    [name, shippedName, aliases].flat(),
  );
  assert.equal(new Set(all).size, all.length);
});

test('a case is marked only for installations that can play it', () => {
  for (const [{ name, on = ['checkout'] }, ...marks] of catalogue)
    for (const mark of marks.filter((one) => one.includes(' ')))
      assert.ok(
        on.some((way) => mark.endsWith(` ${way}`)),
        `${name}: ${mark}`,
      );
});

test('a case is reported under the name that was asked for', () => {
  assert.deepEqual(names('checkout', { only: ['R5-drill', 'power loss'] }), ['R5-drill', 'power loss']);
});

test('a series begins with the installation, and has the removal before the upgrade', () => {
  const only = ['latest chart', 'crash'];
  assert.deepEqual(names('helm', { only }), ['installation', 'every feature', 'crash', 'removal', only[0]]);
  assert.deepEqual(names('two-machines', { only }), ['installation', 'every feature', 'crash']);
});

test("the gate's series begins with the upgrade, in place of a fresh installation", () => {
  const gate = names('deb', { gate: true });
  assert.equal(gate[0], 'upgraded installation');
  assert.ok(!gate.includes('installation') && !gate.includes('every feature'), gate.join());
  const only = ['upgraded installation', 'crash'];
  for (const way of ['deb', 'two-machines'] as const) assert.deepEqual(names(way, { only }), only);
  assert.ok(!names('deb', {}).includes('upgraded installation'));
});

test('a case that installs a release needs no installation, unless another case does', () => {
  assert.deepEqual(names('deb', { only: ['AOF by upgrade'] }), ['AOF by upgrade']);
  const only = ['crash', 'AOF by upgrade'];
  assert.deepEqual(names('deb', { only }), ['installation', 'every feature', 'crash', 'removal', only[1]]);
});

test('a family is selected by its name, and CI plays none of the fences', () => {
  const only = ['fences'];
  assert.deepEqual(names('two-machines', { only }), [
    'installation',
    'every feature',
    'fence_pve',
    'fence_ipmilan',
  ]);
  assert.deepEqual(
    select('deb', { short: true }).filter(({ family }) => family),
    [],
  );
});

test('a repetition installs once, and then plays four cases in each round', () => {
  const all = names('two-machines', { repeat: 2 });
  assert.deepEqual(all.slice(0, 3), ['installation', 'every feature', 'no fence']);
  assert.equal(new Set(all.slice(3)).size, 4);
  assert.deepEqual(all.slice(3, 7), all.slice(7));
});
