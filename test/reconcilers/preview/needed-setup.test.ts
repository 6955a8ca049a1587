import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { changesForSetup } from '../../../reconcilers/preview/needed-setup.ts';
import { preview } from '../../../reconcilers/preview/preview.ts';
import { groupView } from '../../controller/commands/cli/view-fixture.ts';

const { situation } = groupView();
const nodes = situation.spec.nodes.map(({ name, redis }) => ({
  name,
  redis,
  ssh: { host: name, port: 22, user: 'understudy' },
}));
const bot = { name: 'bot.service' };
const spec: FailoverGroupSpec = { ...situation.spec, nodes, units: [bot] };

const cases: Readonly<Record<string, readonly [Partial<FailoverGroupSpec>, string]>> = {
  'an added program': [{ units: [bot, { name: 'new.service' }] }, 'new.service'],
  'a removed program': [{ units: [] }, 'bot.service'],
  'a warm standby': [{ units: [{ ...bot, standby: 'Warm' }] }, 'bot.service'],
  'a file to compare': [{ units: [{ ...bot, sameFiles: ['/opt/version'] }] }, 'bot.service'],
  'a removed node': [{ nodes: nodes.slice(0, 1) }, 'the node ct101'],
  'a default that is written out': [{ units: [{ ...bot, standby: 'Cold', sameFiles: [] }] }, ''],
  'a hold': [{ units: [{ ...bot, hold: true }] }, ''],
  'another primary': [{ primary: 'ct101' }, ''],
  'a program on nodes without SSH': [{ units: [], nodes: nodes.map(({ ssh: _, ...node }) => node) }, ''],
};
for (const [what, [change, expected]] of Object.entries(cases))
  test(`${what} needs ${expected === '' ? 'no ' : ''}setup`, () => {
    assert.equal(changesForSetup(spec, { ...spec, ...change }).join(), expected);
  });

test('a preview names what needs setup, with the command', () => {
  const live = { ...situation, spec };
  const { setup } = preview(live, {
    spec: { ...spec, units: [bot, { name: 'new.service' }] },
    overrides: {},
  });
  assert.match(setup ?? '', /set up again for new\.service\..*: understudy /);
});
