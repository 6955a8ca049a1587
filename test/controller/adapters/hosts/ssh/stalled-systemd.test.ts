import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bootId, forcedNode } from './forced-node.ts';
import { hostAt, startServer } from './ssh-stage.ts';

const lease = { redisPort: 6379, peers: [], stopDeadlineSeconds: 2, seconds: 5 };
const options = { seconds: 5, epoch: 3, isLong: true } as const;

test('probes carry renewals for as long as systemd does not answer them', async (context) => {
  const state = { uptime: 1000, epoch: 3, lease: 'armed 1005.00 abc long=no' };
  let isStalled = false;
  const answer = forcedNode(state, ([verb]) => {
    if (verb === 'clock') return `clock ${bootId} 1060.00\ndone`;
    if (verb === 'arm') return 'done';
    return isStalled && verb === 'observe' ? 'unknown systemd does not answer' : undefined;
  });
  const server = await startServer(context, { answer });
  const host = hostAt(context, server.login(), { lease });
  await host.observe();
  isStalled = true;
  await host.observe();
  assert.match(server.commands.at(-1) ?? '', / observe .* --lease keep$/);
  await host.observe(options);
  const now = performance.now.bind(performance);
  context.mock.method(performance, 'now', () => now() + 60_000);
  await host.observe(options);
  assert.match(
    server.commands.at(-1) ?? '',
    / observe .*--lease 106\d\.\d\d \S+ 3 --long 10[56]\d\.\d\d 108\d\.\d\d$/,
  );
});

test('a script that knows no long lease is sent none', async (context) => {
  const answer = forcedNode({ uptime: 1000, epoch: 3, lease: 'absent - -' });
  const server = await startServer(context, { answer });
  const host = hostAt(context, server.login(), { lease });
  for (let round = 0; round < 3; round += 1) await host.observe(options);
  assert.match(server.commands.at(-1) ?? '', / observe .*--lease \S+ \S+ 3$/);
});
