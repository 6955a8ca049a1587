import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectedPrograms } from '../../../controller/adapters/hosts/ssh/script-reply.ts';
import { NodeStage, shells } from './node-stage.ts';

const connection = (port: number, pids: readonly number[]): string =>
  `0 0 127.0.0.1:${port} 127.0.0.1:6379 users:(${pids.map((pid) => `("bot",pid=${pid},fd=3)`)})`;

for (const shell of shells)
  test(`a connection belongs to its oldest process that is still there, in ${shell.join(' ')}`, async (t) => {
    const stage = await NodeStage.set(shell);
    t.after(() => stage.strike());
    await stage.put('root/proc/7/cgroup', '0::/system.slice/bot.service\n');
    await stage.put('root/proc/8/cgroup', '0::/user.slice\n');
    await stage.put('root/proc/9/cgroup', '3:cpu:/\n');
    // Process 6 has ended since `ss` saw it.
    const holders = [[8, 7], [7, 6], [6, 7], [6], [9]];
    await stage.command(
      'ss',
      `#!/bin/sh\necho '${holders.map((pids, at) => connection(at, pids)).join('\n')}'`,
    );
    const { stdout } = await stage.run(['clients', 'adopt', '6379']);
    assert.deepEqual(
      connectedPrograms(stdout.split('\n')).map(({ own, place }) => `${own} ${place}`),
      [
        '127.0.0.1:0 /system.slice/bot.service',
        '127.0.0.1:1 /system.slice/bot.service',
        '127.0.0.1:2 /system.slice/bot.service',
        '127.0.0.1:4 ',
      ],
    );
  });
