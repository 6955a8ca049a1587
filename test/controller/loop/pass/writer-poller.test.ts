import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { connectionsIn } from '../../../../controller/adapters/redis/clients/writing-clients.ts';
import { WriterPoller } from '../../../../controller/loop/pass/pollers/writer-poller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import type { HostView, ServerView } from '../../../../reconcilers/facts/observation.ts';
import { groupOf, primaryView, replicaOf } from '../../../reconcilers/group-of.ts';
import { endless } from '../../../support/fakes/lifetime.ts';

interface Client {
  readonly cmd: string;
  readonly place?: string;
  readonly name?: string;
  /** The node that it runs on, or another address. It is connected to a. */
  readonly from?: string;
}

const addresses: Readonly<Record<string, string>> = { a: '10.0.0.1', b: '10.0.0.2' };
const service = (name: string): string => `/system.slice/${name}.service`;
const shop = { cmd: 'incr', place: service('shop') };
const timer = { name: 'report.timer', job: { name: 'report.service' } };
const host = { state: 'answers', units: [timer] } as unknown as HostView;

function watched(clients: Client[], status: Status = {}) {
  const world = {
    clients,
    firstId: 1,
    units: [{ name: 'bot.service' }, { name: timer.name }],
    views: { a: primaryView(), b: replicaOf('a') } as Record<string, ServerView>,
    now: 0,
    lists: 0,
    questions: 0,
  };
  const addressOf = ({ from = 'a' }: Client, at: number): string =>
    `${from === 'a' ? '127.0.0.1' : (addresses[from] ?? from)}:${4000 + at}`;
  const lineOf = (one: Client, at: number): string =>
    `id=${world.firstId + at} addr=${addressOf(one, at)} laddr=10.0.0.1:6379 name=${one.name ?? ''} cmd=${one.cmd} user=default`;
  const nodeOf = (name: string) =>
    ({
      name,
      endpoint: { host: addresses[name], port: 6379 },
      connections: async () => {
        world.lists += Number(name === 'a');
        return connectionsIn(name === 'a' ? world.clients.map(lineOf) : []);
      },
      host: {
        clients: async () => {
          world.questions += 1;
          const value = world.clients.flatMap((one, at) =>
            (one.from ?? 'a') === name ? { own: addressOf(one, at), peer: '', place: one.place ?? '/' } : [],
          );
          return { kind: 'done', value };
        },
      },
    }) as unknown as GroupNode;
  const nodes = new Map(['a', 'b'].map((name) => [name, nodeOf(name)]));
  const poller = new WriterPoller(endless({ now: () => world.now }));
  const { spec } = groupOf();
  /** Makes a pass every 5 s, and returns the reports of the last. */
  const after = async (seconds: number, each?: () => void) => {
    for (let passed = 0; ; passed += 5) {
      each?.();
      const seen = { nodes: Object.entries(world.views).map(([name, redis]) => ({ name, redis, host })) };
      const group = { spec: { ...spec, units: world.units } } as FailoverGroup;
      const reports = poller.take({ group, status, nodes, seen });
      await setImmediate();
      if (passed >= seconds) return reports;
      world.now += 5_000;
    }
  };
  const change = (node: 'a' | 'b', field: 'readOnlyErrors' | 'unsavedChanges' | 'clients', by: number) => {
    const view = world.views[node] as ServerView;
    world.views[node] = { ...view, [field]: (view[field] ?? 0) + by };
  };
  return { world, after, change };
}

const reported = (...nodes: string[]) => ({ unlistedWriters: [{ unit: 'shop.service', nodes }] });

test('a service that writes is reported with its nodes, until the spec lists it', async () => {
  const { world, after } = watched([shop, { ...shop, cmd: 'evalsha', from: 'b' }]);
  assert.deepEqual(await after(5), reported('a', 'b'));
  world.units.push({ name: 'shop.service' });
  assert.deepEqual(await after(0), {});
});

const harmless: Readonly<Record<string, Client>> = {
  'a reader': { ...shop, cmd: 'hgetall' },
  'a reader with transactions': { ...shop, cmd: 'exec' },
  'a subscriber': { ...shop, cmd: 'subscribe' },
  'an exporter': { cmd: 'eval', place: service('prometheus-redis-exporter') },
  'a listed program': { ...shop, place: service('bot') },
  'the container of a listed program': { ...shop, place: '/bot.service.slice/docker-1f.scope' },
  'the job of a listed timer': { ...shop, place: service('report') },
  'a connection of our own': { ...shop, name: 'understudy-trial:shop' },
  'the watchdog': { ...shop, place: service('understudy-watch-shop') },
  'a proxy': { ...shop, place: service('haproxy') },
  "a person's redis-cli": { ...shop, place: '/user.slice/user-0.slice/session-4.scope' },
  "a person's redis-cli on a host without logind": { ...shop, place: service('ssh') },
  'a writer on another machine': { ...shop, from: '10.0.0.9' },
};
for (const [what, client] of Object.entries(harmless))
  test(`${what} is not reported`, async () => {
    assert.deepEqual(await watched([client]).after(120), {});
  });

test('a transaction counts as a write only if nothing else explains the changed data', async () => {
  const transaction = { ...shop, cmd: 'exec' };
  const alone = watched([transaction]);
  assert.deepEqual(await alone.after(40, () => alone.change('a', 'unsavedChanges', 1)), reported('a'));
  const beside = watched([transaction, { ...shop, place: service('bot') }]);
  assert.deepEqual(await beside.after(40, () => beside.change('a', 'unsavedChanges', 1)), {});
});

test('a writer stays reported while it reads, and for five minutes after it has gone', async () => {
  const { world, after } = watched([shop]);
  await after(5);
  world.clients = [{ ...shop, cmd: 'get' }];
  assert.deepEqual(await after(600), reported('a'));
  world.clients = [];
  assert.deepEqual(await after(240), reported('a'));
  assert.deepEqual(await after(90), {});
});

test('a host is asked once about a lasting connection, and seldom if connections keep changing', async () => {
  const { world, after } = watched([{ ...shop, place: service('bot') }]);
  await after(3_600);
  assert.equal(world.questions, 1);
  await after(3_600, () => {
    world.firstId += 1;
  });
  assert.ok(world.questions < 25, `${world.questions} questions`);
});

test('a server with 10,000 clients lists them at most every 25 minutes', async () => {
  const { world, after, change } = watched([shop]);
  change('a', 'clients', 10_000);
  assert.deepEqual(await after(3_600), reported('a'));
  assert.equal(world.lists, 2);
});

test("a new controller keeps its predecessor's findings until it has evidence of its own", async () => {
  const finding = { severity: 'warning', message: '' } as const;
  const findings = [
    { ...finding, reason: 'ProgramNotListed', subject: 'shop.service' },
    { ...finding, reason: 'StandbyGetsWrites', subject: 'b' },
  ];
  const { after } = watched([], { findings });
  assert.deepEqual(await after(20), { ...reported(), writtenReplicas: ['b'] });
  assert.deepEqual(await after(330), {});
});

test('a replica that keeps refusing writes is reported until they stop, or it is promoted', async () => {
  const { world, after, change } = watched([]);
  const refuse = () => change('b', 'readOnlyErrors', 25);
  assert.deepEqual(await after(15, refuse), {});
  assert.deepEqual(await after(10, refuse), { writtenReplicas: ['b'] });
  assert.deepEqual(await after(35), {});
  assert.deepEqual(await after(25, refuse), { writtenReplicas: ['b'] });
  world.views.b = primaryView();
  assert.deepEqual(await after(0), {});
});

test('a job that writes to a replica once a minute is reported without a break', async () => {
  const { after, change } = watched([]);
  const minutes = [];
  for (let minute = 0; minute < 15; minute += 1) {
    change('b', 'readOnlyErrors', 1);
    minutes.push((await after(60)).writtenReplicas?.length ?? 0);
  }
  assert.equal(minutes.join(''), '000000000011111');
});

test("neither old refusals, a burst after a switchover nor a person's mistakes are reported", async () => {
  const { after, change } = watched([]);
  change('b', 'readOnlyErrors', 5_000);
  assert.deepEqual(await after(60), {});
  assert.deepEqual(await after(10, () => change('b', 'readOnlyErrors', 500)), {});
  assert.deepEqual(await after(400), {});
  assert.deepEqual(await after(30, () => change('b', 'readOnlyErrors', 1)), {});
});
