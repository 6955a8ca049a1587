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
const withRedis = (redis: object) => ({
  nodes: nodes.map((node, at) => (at === 1 ? { ...node, redis: { ...node.redis, ...redis } } : node)),
});

const cases: Readonly<Record<string, readonly [Partial<FailoverGroupSpec>, string]>> = {
  'an added program': [{ units: [bot, { name: 'new.service' }] }, 'new.service'],
  'a removed program': [{ units: [] }, 'bot.service'],
  'a warm standby': [{ units: [{ ...bot, standby: 'Warm' }] }, 'bot.service'],
  'a file to compare': [{ units: [{ ...bot, sameFiles: ['/opt/version'] }] }, 'bot.service'],
  'a removed node': [{ nodes: nodes.slice(0, 1) }, 'the node ct101'],
  "a node's own Redis unit": [withRedis({ unit: 'valkey-server.service' }), 'the node ct101'],
  "the group's Redis unit, named on a node": [withRedis({ unit: spec.redis.unit }), ''],
  'another address of a Redis': [withRedis({ host: '10.0.0.9' }), ''],
  'a default that is written out': [{ units: [{ ...bot, standby: 'Cold', sameFiles: [] }] }, ''],
  'a hold': [{ units: [{ ...bot, hold: true }] }, ''],
  'another primary': [{ primary: 'ct101' }, ''],
  'a program on nodes without SSH': [{ units: [], nodes: nodes.map(({ ssh: _, ...node }) => node) }, ''],
};
for (const [what, [change, expected]] of Object.entries(cases))
  test(`${what} needs ${expected === '' ? 'no ' : ''}setup`, () => {
    assert.equal(changesForSetup(spec, { ...spec, ...change }).join(), expected);
  });

test('another address of a Redis needs setup if the nodes share a virtual IP', () => {
  const before = { ...spec, address: { ip: '10.0.0.30/32', interface: 'eth0' } };
  assert.deepEqual(changesForSetup(before, { ...before, ...withRedis({ host: '10.0.0.9' }) }), [
    'the node ct101',
  ]);
});

test('a preview names what needs setup, with the command', () => {
  const live = { ...situation, spec };
  const { setup } = preview(live, {
    spec: { ...spec, units: [bot, { name: 'new.service' }] },
    overrides: {},
  });
  assert.match(setup ?? '', /set up again for new\.service\..*: understudy /);
});
