import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { SshHost } from '../../../../../controller/adapters/hosts/ssh/ssh-host.ts';
import { until } from '../../../../support/redis/until.ts';
import { forcedNode, healthy } from './forced-node.ts';
import type { Answer, SshServerOptions } from './ssh-server.ts';
import { hostAt, startServer } from './ssh-stage.ts';

const probeMs = 1_000;
const lease = { seconds: 30, redisPort: 6379, peers: [], stopDeadlineSeconds: 3 };
const settings = { seconds: 30, epoch: 3 };

/** A node whose every command starts after `minRunMs`. With `serves`, it answers probes over a held channel. */
function slowNode(startMs: number, serves: boolean): Answer {
  const greeting = serves ? 'mode forced\nserves looks\ndone' : undefined;
  const state = { uptime: 1000, epoch: 3, lease: 'absent - -' };
  const node = forcedNode(state, ([verb]) => (verb === 'hello' ? greeting : undefined));
  return async (arrival) => {
    const started = delay(startMs);
    if (arrival.command !== 'understudy-node serve') return started.then(() => node(arrival));
    arrival.channel.on('data', async (line: Buffer) => {
      await started;
      const [number, ...args] = line.toString().trim().split(' ');
      arrival.channel.write(`understudy-node 2\n${healthy(state, args)}\nend ${number}\n`);
    });
  };
}

async function slowHost(context: TestContext, options: SshServerOptions) {
  const server = await startServer(context, { answer: slowNode(0, false), ...options });
  return { server, host: hostAt(context, server.login(), { probeMs, lease }) };
}

const untilArmed = (host: SshHost): Promise<unknown> =>
  until('the host answers with an armed lease', async () => {
    const view = await host.observe(settings);
    return view.state === 'answers' && view.lease?.state === 'armed';
  });

describe('a login that outlasts a probe', { concurrency: true }, () => {
  const cases: Record<string, SshServerOptions> = {
    authentication: { authMs: 2_200 },
    'the PAM session, which answers no keepalive': { sessionMs: 3_600 },
    'the start of every command': { answer: slowNode(1_200, false) },
    'the start of the held script': { answer: slowNode(1_200, true) },
  };
  for (const [what, options] of Object.entries(cases))
    test(`is used by a later probe: ${what}`, async (context) => {
      const { server, host } = await slowHost(context, options);
      assert.deepEqual(await host.observe(), { state: 'silent' });
      await untilArmed(host);
      assert.deepEqual(await host.startUnits(['bot.service'], 3), { kind: 'done' });
      assert.equal(server.attempts, 1);
    });
});
