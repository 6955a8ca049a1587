import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { ConnectGroup } from '../../../../controller/loop/pass/connected-groups.ts';
import type { ControllerEvent } from '../../../../controller/loop/pass/controller.ts';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { UnderstudyError } from '../../../../controller/ports/understudy-error.ts';
import type { Status } from '../../../../crd/status.ts';
import { fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { until } from '../../../support/redis/until.ts';
import { awayNode, done, GroupsStore } from './groups-in-memory.ts';

function controllerOf(store: GroupsStore, connect: ConnectGroup, now: () => number = () => 0) {
  const events: ControllerEvent[] = [];
  const controller = new Controller({
    store,
    connect,
    clock: { now, sleep: async () => undefined },
    commandTimeoutMs: 500,
    probeMs: 1_000,
    emit: (event) => events.push(event),
  });
  return { controller, events };
}

test('a group that is created and deleted a second time waits the full time again for an unreachable node', async () => {
  const store = new GroupsStore();
  const probes: string[] = [];
  let now = 0;
  const { controller, events } = controllerOf(
    store,
    async () => ['a', 'b'].map((name) => awayNode(name, probes)),
    () => now,
  );
  store.put('prod/bots', { retiring: true });
  await controller.start();
  await until('two looks at both hosts', async () => probes.length >= 4);
  // Somebody took its finalizer away by hand.
  store.take('prod/bots');
  await until('it is gone', async () => events.some(({ kind }) => kind === 'gone'));
  now += 3_600_000;
  probes.length = 0;
  store.put('prod/bots', { retiring: true });
  await until('looks at both hosts', async () => probes.length >= 8 || store.letGoOf.length > 0);
  await controller.stop();
  assert.deepEqual(store.letGoOf, []);
});

test('a drill stops writing when the deletion of its group begins, and a successor can drill again', async (t) => {
  const store = new GroupsStore();
  let clients = 0;
  const client: GroupNode['client'] = () => {
    clients += 1;
    return { write: () => delay(1, 'done' as const), count: async () => 0, close: () => clients-- };
  };
  const { controller } = controllerOf(store, async () =>
    ['a', 'b'].map((name) => ({ ...awayNode(name, []), client })),
  );
  t.after(() => controller.stop());
  const open = { kind: 'switchover', step: 'Watch', startTime: new Date(0).toISOString() };
  const status = { drills: { open } } as Status;
  store.put('prod/bots', { status });
  await controller.start();
  await until('its clients', async () => clients === 2);
  store.put('prod/bots', { status, retiring: true });
  await until('no client', async () => clients === 0);
  assert.deepEqual(store.letGoOf, []);
  store.put('prod/bots', { status });
  await until('new clients', async () => clients === 2);
});

/** Which groups get connections, when it takes a while to make them. */
async function connectedOf(store: GroupsStore): Promise<readonly string[]> {
  const connected: string[] = [];
  const settled = () => until('one refused', async () => connected.length > 1 || refused());
  const { controller, events } = controllerOf(store, async ({ metadata }) => {
    connected.push(`${metadata.namespace}/${metadata.name}`);
    await settled();
    return ['a', 'b'].map((name) => awayNode(name, []));
  });
  const refused = (): boolean => events.some(({ kind }) => kind === 'fault');
  await controller.start();
  await settled();
  await controller.stop();
  return connected;
}

test('of two groups of one name on the same hosts one alone is connected to, also when both are taken up at once', async () => {
  const store = new GroupsStore();
  store.put('prod/bots');
  store.put('test/bots');
  assert.deepEqual(await connectedOf(store), ['prod/bots']);
});

test('a controller that takes over goes on with the one of the two that was led, whatever their order', async () => {
  const store = new GroupsStore();
  store.put('attic/bots');
  store.put('prod/bots', { status: { epoch: 3, currentPrimary: 'a' } });
  assert.deepEqual(await connectedOf(store), ['prod/bots']);
});

test('a group that is deleted before it could ever be connected to goes at once, and names no node', async () => {
  const store = new GroupsStore();
  const { controller, events } = controllerOf(store, async () => {
    throw new UnderstudyError('GroupInvalid', 'no such secret');
  });
  store.put('prod/bots', { retiring: true });
  store.put('prod/led', { retiring: true, status: { epoch: 3, currentPrimary: 'a' } });
  await controller.start();
  await until('one is gone', async () => events.some(({ kind }) => kind === 'retired'));
  await controller.stop();
  assert.deepEqual(store.letGoOf, ['prod/bots']);
  assert.deepEqual(
    events.filter(({ kind }) => kind === 'retired'),
    [{ kind: 'retired', key: 'prod/bots', unreached: [] }],
  );
});

test('the primary of a deleted group takes writes without a replica: nobody is promoted instead of it any more', async () => {
  const store = new GroupsStore();
  const commands: string[] = [];
  const recording = (command: string) => async () => {
    commands.push(command);
    return done;
  };
  const primary = {
    state: 'answers',
    role: 'primary',
    runId: 'run',
    replicas: [],
    config: { 'min-replicas-to-write': fenceValues.fenced },
  };
  const { controller, events } = controllerOf(store, async ({ spec }) =>
    spec.nodes.map(({ name }) => {
      const ignored = () => undefined;
      const redis = {
        observe: async () => primary,
        claim: recording(`${name} claim`),
        setConfig: (settings: object) => recording(`${name} ${JSON.stringify(settings)}`)(),
        persistConfig: recording(`${name} rewrite`),
        onLost: ignored,
        close: ignored,
      };
      return { name, endpoint: { host: name, port: 6379 }, redis } as unknown as GroupNode;
    }),
  );
  store.put('prod/bots', { retiring: true, status: { epoch: 3, currentPrimary: 'a' } });
  await controller.start();
  await until('it is gone', async () => events.some(({ kind }) => kind === 'retired'));
  await controller.stop();
  assert.deepEqual(commands, ['a claim', 'a {"min-replicas-to-write":"0"}', 'a rewrite']);
});

/** A node whose Redis is unreachable; its host says that one unit is there, in the state that `unitState` has then. */
function nodeWithUnit(name: string, unitState: { state: string }, sent: string[]): GroupNode {
  const ignored = () => undefined;
  const redis = { observe: async () => ({ state: 'silent' }), onLost: ignored, close: ignored };
  const host = {
    observe: async (options?: { seconds: number }) => {
      if (options !== undefined) sent.push(`${name} ${options.seconds}`);
      const units = [{ name: 'bot-a.service', ...unitState }];
      return { state: 'answers', bootId: '1', units, epoch: 0, lease: { state: 'armed' } };
    },
    beginStop: async () => {
      sent.push(`${name} stops`);
      return { kind: 'done' };
    },
    onChange: ignored,
    close: () => sent.push(`${name} closed`),
  };
  return { name, endpoint: { host: name, port: 6379 }, redis, host } as unknown as GroupNode;
}

for (const [seen, outcome, expected] of [
  [{ state: 'stopped' }, 'taken away', ['c 0', 'c closed']],
  [{ state: 'running' }, 'left there', ['c closed']],
  [{ state: 'running', gate: 'waiting' }, 'taken away', ['c stops', 'c 0', 'c closed']],
] as const) {
  test(`the watch of a node that is taken out of its group is ${outcome} when a unit is ${Object.values(seen).join(' and ')} there`, async () => {
    const store = new GroupsStore();
    const sent: string[] = [];
    const unitState = { state: 'stopped' };
    const { controller } = controllerOf(store, async ({ spec }) =>
      spec.nodes.map(({ name }) => nodeWithUnit(name, unitState, name === 'c' ? sent : [])),
    );
    store.put('prod/bots', { nodes: ['a', 'b', 'c'] });
    await controller.start();
    try {
      await until('the watch of c was told of its lease', async () => sent.includes('c 10'));
      sent.length = 0;
      Object.assign(unitState, seen);
      store.put('prod/bots', { nodes: ['a', 'b'] });
      await until('c is let go of', async () => sent.includes('c closed'));
    } finally {
      await controller.stop();
    }
    assert.deepEqual(sent, expected);
  });
}

test('a group that gets another name leaves no watch under the old one: it would stop the programs some day', async () => {
  const store = new GroupsStore();
  const leases: string[] = [];
  const { controller, events } = controllerOf(store, async ({ metadata }) => {
    const observe = async (lease?: { readonly seconds: number; readonly epoch: number }) => {
      if (lease?.seconds === 0) leases.push(`${metadata.name}: ends in epoch ${lease.epoch}`);
      return { state: 'answers', bootId: 'boot', epoch: 7, units: [] };
    };
    const node = awayNode('a', []);
    return [{ ...node, host: { ...node.host, observe } } as unknown as GroupNode];
  });
  store.put('prod/bots');
  await controller.start();
  await until('it is looked at', async () => events.some(({ kind }) => kind === 'decided'));
  store.put('prod/other', { nodes: ['c', 'd'] });
  store.put('prod/robots');
  store.take('prod/bots');
  await until('it is gone', async () => events.some(({ kind }) => kind === 'gone'));
  await until('its watch ends', async () => leases.length > 0);
  events.length = 0;
  store.take('prod/other');
  await until('the other one is gone', async () => events.some(({ kind }) => kind === 'gone'));
  await controller.stop();
  assert.deepEqual(leases, ['bots: ends in epoch 7']);
});
