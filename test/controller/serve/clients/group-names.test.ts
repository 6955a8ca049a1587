import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

const spec = simSpec(['a', 'b']);

function cluster(...keys: string[]) {
  const groups = new Map<string, StoredGroup>();
  const store = { keys: () => [...groups.keys()], get: (key: string) => groups.get(key) };
  const leader = new Directory({ store });
  let seconds = 0;
  const apply = (key: string, masterName?: string): void => {
    const metadata = { name: key.split('/').at(-1) };
    const group = { metadata, spec: { ...spec, redis: { ...spec.redis, masterName } } };
    const creationTime = new Date(1_000 * seconds++).toISOString();
    groups.set(key, { key, creationTime, status: {}, ...groups.get(key), group } as StoredGroup);
  };
  /** Returns the groups with a finding. */
  const pass = (): string[] =>
    [...groups].flatMap(([key, stored]) => {
      const { nameOwners, findings = [] } = leader.names.report(stored, 'warning');
      groups.set(key, { ...stored, status: { internal: { nameOwners } } });
      leader.refresh(key);
      return findings.map(() => key);
    });
  /** The leader and a controller that has just started must agree. */
  const find = (name: string): string | undefined => {
    assert.equal(new Directory({ store }).find(name)?.key, leader.find(name)?.key);
    return leader.find(name)?.key;
  };
  for (const key of keys) apply(key);
  return { groups, store, leader, apply, pass, find };
}

test('of two groups with one name, the older has it and the other gets a finding', () => {
  const { leader, apply, pass, find } = cluster('shop/redis', 'blog/redis');
  assert.equal(find('redis'), 'shop/redis');
  assert.deepEqual(pass(), ['blog/redis']);
  assert.deepEqual(
    leader.groups().map(({ name }) => name),
    ['redis', 'blog/redis'],
  );
  for (const key of ['shop/redis', 'blog/redis']) assert.equal(find(key), key);
  apply('blog/redis', 'posts');
  assert.deepEqual(pass(), []);
  assert.deepEqual([find('redis'), find('posts')], ['shop/redis', 'blog/redis']);
});

test('the name of a deleted group leads nowhere until that group is created again', () => {
  const { groups, apply, pass, find } = cluster('shop/redis', 'blog/redis');
  pass();
  groups.delete('shop/redis');
  assert.deepEqual(pass(), ['blog/redis']);
  assert.equal(find('redis'), undefined);
  apply('shop/redis');
  assert.equal(find('redis'), 'shop/redis');
});

test("a later group inherits a deleted group's name only within its namespace", () => {
  const { groups, apply, pass, find } = cluster('shop/redis');
  pass();
  groups.delete('shop/redis');
  apply('blog/redis');
  assert.deepEqual(pass(), ['blog/redis']);
  assert.equal(find('redis'), undefined);
  apply('shop/larger', 'redis');
  assert.equal(find('redis'), 'shop/larger');
});

test('an older group cannot take a name with masterName, even after it was given up', () => {
  for (const name of ['redis', 'mymaster']) {
    const { apply, pass, find } = cluster('blog/old');
    apply('shop/redis', 'mymaster');
    pass();
    apply('blog/old', name);
    assert.equal(find(name), 'shop/redis');
    assert.deepEqual(pass(), ['blog/old']);
    apply('shop/redis');
    pass();
    assert.equal(find('mymaster'), undefined);
  }
});

test('outside a cluster, a group always has its own name', () => {
  const { apply, pass, find } = cluster('old', 'redis');
  apply('old', 'redis');
  assert.deepEqual(pass(), ['old']);
  assert.equal(find('redis'), 'redis');
});

test('finding one group among hundreds reads only that one from the store', (t) => {
  const { store, leader, pass } = cluster(...Array.from({ length: 200 }, (_, at) => `market/group-${at}`));
  pass();
  const { mock } = t.mock.method(store, 'get');
  for (const name of ['group-7', 'market/group-7']) assert.equal(leader.find(name)?.name, 'group-7');
  assert.deepEqual([...new Set(mock.calls.flatMap(({ result }) => result?.key ?? []))], ['market/group-7']);
});
