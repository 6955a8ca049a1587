import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { acceptedSpelling } from '../../../../controller/adapters/redis/direct-client.ts';
import { defaultTimeoutMs, type RedisNodeOptions } from '../../../../controller/adapters/redis/options.ts';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { supportedRoundTripMs } from '../../../../controller/adapters/redis/transport/round-trip.ts';
import { monotonicClock } from '../../../../controller/adapters/time/monotonic-clock.ts';
import { executeAction } from '../../../../controller/loop/execute/execute-action.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { FaultProxy } from '../../../support/network/fault-proxy.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { startTlsRedis, type TlsRedis } from '../../../support/redis/tls-redis.ts';
import { until } from '../../../support/redis/until.ts';

describe('Redis with TLS and a password at the longest supported round trip', { concurrency: true }, () => {
  let authority: TlsAuthority;
  before(async () => {
    authority = await TlsAuthority.create();
  });
  after(() => authority.remove());

  /** A server, and the options that reach it over the slow link with the default limits. */
  async function distant(context: TestContext, primary?: TlsRedis): Promise<[TlsRedis, RedisNodeOptions]> {
    const certificate = await authority.issue('IP:127.0.0.1');
    // Its handshake takes one round trip more, which stands in for TCP's: the proxy accepts at once.
    const settings = { 'tls-protocols': 'TLSv1.2' };
    const redis = await startTlsRedis({ authority, certificate, settings, ...(primary && { primary }) });
    const proxy = await FaultProxy.start(redis.tlsPort, {
      onConnection: (passage) => passage.is({ cut: false, delayMs: supportedRoundTripMs / 2 }),
    });
    context.after(() => redis.server.stop().finally(() => proxy.stop()));
    const login = { password: new Secret(redis.server.password), tls: { ca: await authority.pem() } };
    return [
      redis,
      {
        host: '127.0.0.1',
        port: proxy.port,
        managedSettings: [],
        connectionName: 'understudy:far',
        ...login,
      },
    ];
  }

  function connect(context: TestContext, options: RedisNodeOptions): RedisNode {
    const node = new RedisNode(options);
    context.after(() => node.close());
    return node;
  }

  const answers = (node: RedisNode) =>
    until('Redis answers', async () => (await node.observe()).state === 'answers');

  test('is handed over, and the round trips do not use up the budget', async (context) => {
    const [primary, first] = await distant(context);
    const [replica, second] = await distant(context, primary);
    const [one, two] = [connect(context, first), connect(context, second)];
    await Promise.all([one, two].map(answers));
    const nodes = new Map<string, GroupNode>([
      ['one', { name: 'one', redis: one, endpoint: { host: '127.0.0.1', port: primary.tlsPort } }],
      ['two', { name: 'two', redis: two, endpoint: { host: '127.0.0.1', port: replica.tlsPort } }],
    ]);
    // A ping would cost the handover a second round.
    await (await primary.server.admin()).config('SET', 'repl-ping-replica-period', '3600');
    const reach = { nodes, clock: monotonicClock(), commandTimeoutMs: defaultTimeoutMs };
    const action = { kind: 'handOver', from: 'one', to: 'two', budgetMs: 1_300 } as const;
    const outcome = await executeAction(reach, action, { epoch: 1 });
    assert.equal(outcome.kind, 'done', inspect(outcome));
    assert.equal(await (await replica.server.admin()).set('key', 'value'), 'OK');
  });

  test('is found to have its writes paused', async (context) => {
    const [redis, options] = await distant(context);
    const node = connect(context, { ...options, triesWrites: true });
    await (await redis.server.admin()).call('CLIENT', 'PAUSE', '60000', 'WRITE');
    await until('the pause is reported', async () => {
      const view = await node.observe();
      return view.state === 'answers' && view.role === 'primary' && view.writeBlock === 'pause';
    });
  });

  test('tells which spelling of its password is right', async (context) => {
    const [redis, options] = await distant(context);
    const password = new Secret(redis.server.password);
    assert.equal(await acceptedSpelling([password], [options], options), password);
  });
});
