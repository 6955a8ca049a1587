import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import { isolate } from '../../../support/world/events.ts';
import { SimGroup, units } from '../../../support/world/sim-group.ts';
import { SimPostman } from '../../../support/world/sim-postman.ts';

interface Scene {
  readonly group: SimGroup;
  /** Says what happens, and lets so many seconds pass. */
  readonly when: (what: string, seconds: number, happen: () => void) => Promise<void>;
}

async function keepsEnding({ group, when }: Scene): Promise<void> {
  const unit = group.world.host('ct100').units.get(units[0] ?? '');
  assert.ok(unit);
  await when(`${units[0]} on ct100 ends soon after each start`, 120, () => {
    unit.kind = 'crashes';
    unit.state = 'failed';
  });
  await when('its package is installed', 90, () => {
    unit.kind = 'ready';
  });
}

/** The scenes whose notifications are compared word for word. */
const scenes: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  'somebody asks for a switchover': async ({ group, when }) =>
    when('spec.primary: ct101', 60, () => group.edit({ primary: 'ct101' })),

  'Redis on the primary dies': async ({ group, when }) => {
    const { world } = group;
    await when('ct100 crashes with writes that its replica lacks', 120, () => {
      world.cut('ct100', 'ct101', true);
      world.write();
      endProcess(world.get('ct100'), 'crashed', world.now);
      world.cut('ct100', 'ct101', false);
    });
  },

  'the primary is cut off for 100 s': async ({ group: { world }, when }) => {
    await when('ct100 is cut off, and accepts one more write', 100, () => {
      isolate(world, 'ct100', true);
      world.write();
    });
    await when('it is back', 300, () => isolate(world, 'ct100', false));
  },

  'both nodes lose power': async ({ group: { world }, when }) => {
    const boot = (name: string) => () => {
      world.power(name, true);
      startProcess(world.get(name), world.now);
    };
    await when('a client writes, and only ct101 saves that', 5, () => {
      world.write();
      world.advance(1000);
      world.get('ct101').snapshot = world.get('ct101').data;
    });
    await when('both are off', 60, () => {
      for (const name of ['ct100', 'ct101']) world.power(name, false);
    });
    await when('ct100 is on again', 50, boot('ct100'));
    await when('ct101 is on again', 300, boot('ct101'));
  },

  'the standby keeps crashing': async ({ group: { world }, when }) => {
    for (const seconds of [25, 25, 25, 25, 25, 700])
      await when('Redis on ct101 dies', seconds, () => endProcess(world.get('ct101'), 'crashed', world.now));
  },

  'somebody stops Redis on the standby': async ({ group: { world }, when }) => {
    await when('Redis on ct101 is stopped', 120, () => endProcess(world.get('ct101'), 'stopped', world.now));
    await when('Redis starts again there', 60, () => startProcess(world.get('ct101'), world.now));
  },

  "the primary's machine falls silent, and nothing proves that its programs have stopped": async ({
    group,
    when,
  }) => {
    await when('no lease, and no fence', 5, () =>
      group.edit({ failover: { ...group.spec.failover, leaseSeconds: 0 } }),
    );
    await when('ct100 falls silent', 120, () => isolate(group.world, 'ct100', true));
    await when('it is back', 60, () => isolate(group.world, 'ct100', false));
  },

  'the only program cannot start': ({ group, when }) =>
    when(`${units[0]} can no longer be started on ct100`, 120, () => {
      group.edit({ units: group.spec.units.slice(0, 1) });
      group.world.refuseStarts.add('ct100');
      group.world.crashUnit('ct100', units[0] ?? '');
    }),

  'a program keeps ending, and nothing ties that to its node': keepsEnding,

  'the standby is away for a reboot of 40 s, then for good': async ({ group, when }) => {
    await when('ct101 is off', 40, () => group.world.power('ct101', false));
    await when('it is on again', 30, () => {
      group.world.power('ct101', true);
      startProcess(group.world.get('ct101'), group.world.now);
    });
    await when('ct101 is off', 90, () => group.world.power('ct101', false));
  },

  'the standby comes and goes': async ({ group, when }) => {
    for (let round = 0; round < 3; round += 1) {
      await when('ct101 is cut off', 40, () => isolate(group.world, 'ct101', true));
      await when('it is back', 15, () => isolate(group.world, 'ct101', false));
    }
  },

  'the standby is drained, rebooted and undrained': async ({ group, when }) => {
    const drain = (isDrained: boolean) => () =>
      group.edit({
        nodes: group.spec.nodes.map((node) => (node.name === 'ct101' ? { ...node, drain: isDrained } : node)),
      });
    await when('drain: true', 10, drain(true));
    await when('ct101 is off', 180, () => group.world.power('ct101', false));
    await when('it is on again', 30, () => {
      group.world.power('ct101', true);
      startProcess(group.world.get('ct101'), group.world.now);
    });
    await when('drain: false', 60, drain(false));
  },

  'a paused group loses its standby, and is resumed': async ({ group, when }) => {
    await when('paused: true', 90, () => group.edit({ paused: true }));
    await when('Redis on ct101 dies', 10, () =>
      endProcess(group.world.get('ct101'), 'crashed', group.world.now),
    );
    await when('paused: false', 90, () => group.edit({ paused: false }));
  },

  'somebody makes the standby of a paused group a primary': async ({ group, when }) => {
    await when('paused: true', 5, () => group.edit({ paused: true }));
    await when('REPLICAOF NO ONE on ct101', 60, () => group.world.promote(group.world.get('ct101')));
    await when('paused: false', 60, () => group.edit({ paused: false }));
  },
};

async function messagesOf(name: string, play: (scene: Scene) => Promise<void>): Promise<string> {
  const group = new SimGroup(['ct100', 'ct101'], 15);
  const postman = new SimPostman(group);
  group.edit({ notify: [{ slack: { urlFrom: { env: 'URL' } } }] });
  assert.ok(await group.settle());
  const lines = [`# When ${name}`];
  const started = group.world.now;
  let read = 0;
  await play({
    group,
    when: async (what, seconds, happen) => {
      lines.push('', `${clock(group.world.now - started)}  ${what}`);
      happen();
      for (const end = group.world.now + seconds * 1000; group.world.now < end;) {
        const result = await group.pass();
        group.world.advance(result === 'acted' ? 1 : 1000);
      }
      const letters = postman.arrived.get('slack') ?? [];
      for (const { at, state, title, text } of letters.slice(read))
        lines.push(
          '',
          `    ${clock(at - started)}  ${title} (${state})`,
          ...text.split('\n').map((line) => `        ${line}`),
        );
      read = letters.length;
    },
  });
  return `${lines.join('\n')}\n`;
}

const clock = (ms: number): string =>
  `${String(Math.floor(ms / 60_000)).padStart(2)}:${String(Math.floor(ms / 1000) % 60).padStart(2, '0')}`;

test('people are told this, and nothing else', async () => {
  const texts: string[] = [];
  for (const [name, play] of Object.entries(scenes)) texts.push(await messagesOf(name, play));
  const file = join(import.meta.dirname, 'messages.txt');
  if (process.env.UPDATE_GOLDEN === '1') writeFileSync(file, texts.join('\n'));
  else assert.equal(texts.join('\n'), readFileSync(file, 'utf8'));
});
