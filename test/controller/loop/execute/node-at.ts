import type { TestContext } from 'node:test';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import type { RedisServer } from '../../../support/redis/redis-server.ts';

/** A real server as a node without a host. Its connection closes with the test. */
export function nodeAt(
  t: TestContext,
  name: string,
  { host, port, password }: RedisServer,
  managedSettings: string[] = [],
): GroupNode {
  const limits = { connectTimeoutMs: 20_000, commandTimeoutMs: 20_000 };
  const login = { password: new Secret(password), connectionName: 'understudy:test' };
  const redis = new RedisNode({ host, port, managedSettings, ...login, ...limits });
  t.after(() => redis.close());
  return { name, endpoint: { host, port }, redis };
}
