import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import type { SshLogin } from '../../../../../controller/adapters/hosts/ssh/transport/ssh-login.ts';
import { supportedRoundTripMs } from '../../../../../controller/adapters/redis/transport/round-trip.ts';
import { FaultProxy } from '../../../../support/network/fault-proxy.ts';
import { until } from '../../../../support/redis/until.ts';
import { forcedNode } from './forced-node.ts';
import { hostAt, startServer } from './ssh-stage.ts';

const lease = { seconds: 30, redisPort: 6379, peers: [], stopDeadlineSeconds: 3 };

async function distantNode(context: TestContext) {
  const server = await startServer(context, {
    answer: forcedNode({ uptime: 1000, epoch: 3, lease: 'absent - -' }),
  });
  const near = server.login();
  const { port } = await FaultProxy.start(near.port, {
    onConnection: (passage) => passage.is({ cut: false, delayMs: supportedRoundTripMs / 2 }),
  }).then((proxy) => {
    context.after(() => proxy.stop());
    return proxy;
  });
  const read = async () => {
    const { privateKey, knownHosts } = await near.read();
    return { privateKey, knownHosts: knownHosts.replace(`:${near.port}`, `:${port}`) };
  };
  const login: SshLogin = { ...near, port, read };
  return { server, login };
}

describe('a host at the longest supported round trip', { concurrency: true }, () => {
  test('answers the first probe, although the login takes longer than a probe may', async (context) => {
    const { login } = await distantNode(context);
    const view = await hostAt(context, login, { probeMs: 1_400 }).observe();
    assert.equal(view.state, 'answers');
  });

  test('keeps its connection and gets its lease when a session takes longer than a probe may', async (context) => {
    const { server, login } = await distantNode(context);
    const host = hostAt(context, login, { probeMs: 500, lease });
    await until('the host answers with an armed lease', async () => {
      const view = await host.observe({ seconds: 30, epoch: 3 });
      return view.state === 'answers' && view.lease?.state === 'armed';
    });
    assert.deepEqual(await host.startUnits(['bot.service'], 3), { kind: 'done' });
    assert.equal(server.attempts, 1);
  });
});
