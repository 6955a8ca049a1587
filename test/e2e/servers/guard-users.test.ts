import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';

/** Servers list the rules of a user in no fixed order. */
async function rulesOf(server: RedisServer, node: string): Promise<string> {
  const users = (await server.call('ACL', 'LIST')) as string[];
  const line = users.find((one) => one.startsWith(`user understudy-replica-${node} `)) ?? '';
  return line.split(' ').sort().join(' ');
}

async function admittingGroup(...args: Parameters<typeof RealGroup.start>): Promise<RealGroup> {
  const group = await RealGroup.start(...args);
  await group.untilGuard(true);
  return group;
}

test('every foreign change to a guard user is undone', async (t) => {
  const group = await admittingGroup(t);
  const changes = [
    ['b', '-@dangerous'],
    ['b', '+get'],
    ['b', '~*'],
    ['b', 'allchannels'],
    ['b', 'skip-sanitize-payload'],
    ['a', '+@all'],
  ] as const;
  for (const [node, rule] of changes) {
    const before = await rulesOf(group.a, node);
    await group.a.call('ACL', 'SETUSER', `understudy-replica-${node}`, rule);
    await group.until(`${rule} to be undone`, async () => (await rulesOf(group.a, node)) === before);
  }
  await group.a.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await group.a.fill(3);
});

test('guard users that are intact are left alone, whatever the default for channels', async (t) => {
  const group = await admittingGroup(t, { config: { all: ['acl-pubsub-default allchannels'] } });
  await group.b.restart();
  await group.a.fill(3);
  await group.until('nothing to be planned', async () => {
    const { out } = await group.command('plan', '--json');
    return !/admitReplicas|setGuard/.test(out);
  });
  assert.match(await rulesOf(group.b, 'a'), / on /);
});
