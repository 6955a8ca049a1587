// A primary at maxclients loses its controller, its waker and its standby, in each order, and then admits none of them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ScenarioEvent } from './scenario.ts';
import { Simulation } from './simulation.ts';

const losses = {
  controller: { fault: 'kill', lasts: 5 },
  watchdog: { fault: 'restartWatchdog', node: 'a' },
  'whole watchdog': { fault: 'killWatchdogUnit', node: 'a' },
  standby: { fault: 'crash', node: 'b' },
} satisfies Record<string, Omit<ScenarioEvent, 'at'>>;

const orders: (keyof typeof losses)[][] = [
  ['controller', 'watchdog', 'standby'],
  ['controller', 'standby', 'watchdog'],
  ['watchdog', 'controller', 'standby'],
  ['whole watchdog', 'controller', 'standby'],
  ['watchdog', 'standby', 'controller'],
  ['standby', 'watchdog', 'controller'],
];
const setting = { loadMs: 2_000, saveMs: 250, messageFaults: 0, writesPerSecond: 100 };

for (const setup of ['third-machine', 'third-machine-redis-alone'] as const)
  for (const order of orders)
    test(`${setup}: a full primary accepts writes soon after it has lost its ${order.join(', ')}`, async () => {
      const events: ScenarioEvent[] = [
        { at: 50, fault: 'fillClients', node: 'a', lasts: 150 },
        ...order.map((what, index) => ({ ...losses[what], at: 60 + 1.5 * index })),
      ];
      const expected = { from: 100, until: 190, programsDown: 0, writesDown: 0, promotions: 0, handOvers: 0 };
      const scenario = { name: order.join(), setting, minutes: 4, leader: 'a', expected, events };
      const run = new Simulation({ seed: 1, hours: scenario.minutes / 60, setup, scenario });
      const { verdict, why, recent, tally } = await run.run();
      assert.equal(verdict, 'ok', [...recent, why].join('\n'));
      assert.deepEqual([tally.overlapMs, tally.failovers, tally.givenUpBytes], [0, 0, 0]);
    });
