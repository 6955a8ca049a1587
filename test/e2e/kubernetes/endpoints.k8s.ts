import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import {
  epochAnnotation,
  ownedObjects,
  serviceNames,
} from '../../../controller/adapters/stores/kubernetes/endpoints/endpoint-objects.ts';
import { PatchType } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { patchFor } from '../../../controller/adapters/stores/kubernetes/object-patch.ts';
import { endProcess } from '../../support/node/server.ts';
import { endpointSliceApi } from './assets.ts';
import { sharedServer } from './shared-server.ts';
import { SimStage } from './sim-stage.ts';

const server = await sharedServer();

/** Repairs take less than this (ms). A write that has not come by then will not come. */
const mendMs = 1_000;
/** The same whoever is primary. */
const nodes = 'quantshift-nodes-ipv4-6379: 10.9.0.1:6379 10.9.0.2:6379';
const settled = [
  nodes,
  'quantshift-primary-ipv4: 10.9.0.1:6379',
  'quantshift-replicas-ipv4-6379: 10.9.0.2:6379',
];
const moved = [
  nodes,
  'quantshift-primary-ipv4: 10.9.0.2:6379',
  'quantshift-replicas-ipv4-6379: 10.9.0.1:6379',
];

async function staged(play: (stage: SimStage) => Promise<void>, name = 'quantshift'): Promise<void> {
  const stage = await SimStage.raise(server.kubeconfig, { name });
  try {
    await play(stage);
  } finally {
    await stage.dispose();
  }
}

const untilSlices = (stage: SimStage, wanted: readonly string[]): Promise<boolean> =>
  stage.until(wanted.join(', '), async () => (await stage.slices()).join() === wanted.join());

async function led(stage: SimStage): Promise<void> {
  await stage.createGroup();
  await stage.run();
  await stage.untilSo('Ready', 'True');
  await untilSlices(stage, settled);
}

/** No write since then was for the names of the nodes. */
function assertNodesUntouched(stage: SimStage, mark: number): void {
  const written = stage.writes.slice(mark).map(({ id }) => id);
  assert.ok(!written.some((id) => id.includes('/quantshift-nodes')), written.join(', '));
}

const path = (stage: SimStage, kind: 'services' | 'endpointslices', name: string): string =>
  `${stage.collection(kind)}/${name}`;

test('Services lead to the primary, to the replicas and to each node, and in steady state nothing is written', () =>
  staged(async (stage) => {
    await led(stage);
    const services = await stage.list('services');
    assert.deepEqual(
      services.map(({ metadata }) => metadata.name),
      ['quantshift-nodes', 'quantshift-primary', 'quantshift-replicas'],
    );
    for (const { spec, metadata } of services) {
      assert.equal((spec as { selector?: unknown }).selector, undefined);
      const [owner] = metadata.ownerReferences as { uid: string }[];
      assert.equal(owner?.uid, stage.store.uid(stage.key));
    }
    const written = stage.writes.length;
    const passes = stage.events.length;
    await stage.until('twenty more passes', async () => stage.events.length > passes + 20);
    assert.equal(stage.writes.length, written);
  }));

test('after a death the slice leads to the new primary with the promotion, and the dead one is no replica', () =>
  staged(async (stage) => {
    await led(stage);
    const mark = stage.writes.length;
    endProcess(stage.world.get('a'), 'crashed', stage.world.now);
    await untilSlices(stage, [nodes, 'quantshift-primary-ipv4: 10.9.0.2:6379']);
    // The slice is written within the pass, and both are noted a moment after they happened.
    const promoted = await stage.until('the promotion', async () =>
      stage.events.find(({ event }) => event.kind === 'acted' && event.action.kind === 'promote'),
    );
    // An earlier write empties the slice when the failover is decided.
    const write = await stage.until('the write of the slice', async () =>
      stage.writes
        .slice(mark)
        .find(({ id, at }) => id.endsWith('/quantshift-primary-ipv4') && at >= promoted.at),
    );
    console.log(`# promotion to slice written: ${(write.at - promoted.at).toFixed(1)} ms`);
    assert.equal(write.method, 'PATCH');
    assertNodesUntouched(stage, mark);
  }));

test('a switchover is followed by the Services of the roles, and writes nothing for the names of the nodes', () =>
  staged(async (stage) => {
    await led(stage);
    const mark = stage.writes.length;
    await stage.patchGroup({ spec: { primary: 'b' } });
    await untilSlices(stage, moved);
    const slice = await stage.access.call({
      method: 'GET',
      path: path(stage, 'endpointslices', 'quantshift-primary-ipv4'),
    });
    const { annotations } = slice.metadata as { annotations?: Record<string, string> };
    assert.equal(annotations?.[epochAnnotation], String(stage.store.get(stage.key)?.status.epoch));
    assertNodesUntouched(stage, mark);
  }));

test('each node has its name in DNS, also one that is dead', () =>
  staged(async (stage) => {
    endProcess(stage.world.get('b'), 'crashed', stage.world.now);
    await stage.createGroup();
    await stage.run();
    await stage.until('the slice', async () => (await stage.slices()).includes(nodes));
    const slice = await stage.access.call({
      method: 'GET',
      path: path(stage, 'endpointslices', 'quantshift-nodes-ipv4-6379'),
    });
    const endpoints = slice.endpoints as { hostname?: string; conditions: { ready?: boolean } }[];
    assert.deepEqual(
      endpoints.map(({ hostname, conditions }) => [hostname, conditions.ready]),
      [
        ['a', true],
        ['b', true],
      ],
    );
  }));

test('the API server takes every name that a node can have, and several nodes at one address', () =>
  staged(async (stage) => {
    const named = [
      { hostname: `0${'x'.repeat(62)}`, ip: '10.9.0.1', port: 6379 },
      { hostname: '100', ip: '10.9.0.1', port: 6379 },
      { hostname: 'a--b', ip: '10.9.0.1', port: 7000 },
      { hostname: '100', ip: 'fd00::1', port: 6379 },
    ];
    const owner = { name: 'g', namespace: stage.namespace, uid: 'u-1' };
    const published = { owner, names: serviceNames('g'), epoch: 1, primary: [], replicas: [], nodes: named };
    const objects = ownedObjects(published, endpointSliceApi()).filter(({ name }) =>
      name.startsWith('g-nodes'),
    );
    assert.equal(objects.length, 4);
    for (const object of objects) {
      const collection = stage.collection(object.kind === 'Service' ? 'services' : 'endpointslices');
      const live = await stage.access.call({ method: 'POST', path: collection, body: object.body });
      assert.equal(patchFor(live, object), undefined, object.name);
    }
  }));

test('objects that somebody deletes or edits are repaired', () =>
  staged(async (stage) => {
    await led(stage);
    await stage.access.call({ method: 'DELETE', path: path(stage, 'services', 'quantshift-primary') });
    await stage.access.call({
      method: 'DELETE',
      path: path(stage, 'endpointslices', 'quantshift-replicas-ipv4-6379'),
    });
    const edit = { patch: PatchType.Merge, method: 'PATCH' } as const;
    await stage.access.call({
      ...edit,
      path: path(stage, 'endpointslices', 'quantshift-primary-ipv4'),
      body: { endpoints: [{ addresses: ['10.66.0.1'] }] },
    });
    await stage.access.call({
      ...edit,
      path: path(stage, 'services', 'quantshift-replicas'),
      body: {
        spec: { selector: { app: 'x' } },
        metadata: { labels: { 'app.kubernetes.io/managed-by': null } },
      },
    });
    await untilSlices(stage, settled);
    await stage.until('the Services are back', async () => {
      const services = await stage.list('services');
      return (
        services.length === 3 &&
        services.every(
          ({ spec, metadata }) =>
            (spec as { selector?: unknown }).selector === undefined && metadata.labels !== undefined,
        )
      );
    });
  }));

test("somebody else's Service of the same name is left alone and reported", () =>
  staged(async (stage) => {
    const spec = { ports: [{ port: 80 }], selector: { app: 'theirs' } };
    const body = { metadata: { name: 'quantshift-primary' }, spec };
    await stage.access.call({ method: 'POST', path: stage.collection('services'), body });
    await led(stage);
    const reported = await stage.until('the Event', async () =>
      (await stage.list('events')).find(({ reason }) => reason === 'ServiceNameTaken'),
    );
    assert.match(String(reported.message), /Service sim-\w+\/quantshift-primary that does not belong/);
    const theirs = await stage.access.call({
      method: 'GET',
      path: path(stage, 'services', 'quantshift-primary'),
    });
    assert.deepEqual((theirs.spec as { selector?: unknown }).selector, { app: 'theirs' });
  }));

test('our Service for the names of the nodes cannot be repaired once it has an address, and that is reported', () =>
  staged(async (stage) => {
    await led(stage);
    // The controller writes nothing meanwhile.
    stage.leftMs = 0;
    const service = path(stage, 'services', 'quantshift-nodes');
    const { metadata, spec } = await stage.access.call({ method: 'GET', path: service });
    await stage.access.call({ method: 'DELETE', path: service });
    const { name, labels, ownerReferences } = metadata;
    const { ports } = spec as { ports: unknown };
    const addressed = { metadata: { name, labels, ownerReferences }, spec: { ports } };
    await stage.access.call({ method: 'POST', path: stage.collection('services'), body: addressed });
    stage.leftMs = 15_000;
    const reported = await stage.until('the Event', async () =>
      (await stage.list('events')).find(({ reason }) => reason === 'EndpointsNotWritten'),
    );
    assert.match(String(reported.message), /quantshift-nodes could not be written: .*clusterIP/);
  }));

test('a deposed leader writes nothing, whatever it decides', () =>
  staged(async (stage) => {
    await led(stage);
    stage.leftMs = 0;
    const written = stage.writes.length;
    const action = { kind: 'promote', node: 'b', evenWhileSyncing: false } as const;
    const act = { kind: 'acted', key: stage.key, pass: 0, action, epoch: 99, milliseconds: 0 } as const;
    stage.publisher.note({ ...act, outcome: { kind: 'done' } });
    const mended = path(stage, 'services', 'quantshift-replicas');
    await stage.access.call({ method: 'DELETE', path: mended });
    await delay(mendMs);
    assert.equal(stage.writes.length, written);
    assert.deepEqual(await stage.slices(), settled);
  }));

test('nothing goes over what a newer leader published', () =>
  staged(async (stage) => {
    await led(stage);
    const newer = {
      endpoints: [{ addresses: ['10.9.0.7'] }],
      metadata: { annotations: { [epochAnnotation]: '1000' } },
    };
    const slice = path(stage, 'endpointslices', 'quantshift-primary-ipv4');
    await stage.access.call({ method: 'PATCH', path: slice, patch: PatchType.Merge, body: newer });
    const written = stage.writes.length;
    const passes = stage.events.length;
    await stage.until('twenty more passes', async () => stage.events.length > passes + 20);
    assert.equal(stage.writes.length, written);
    assert.ok((await stage.slices()).includes('quantshift-primary-ipv4: 10.9.0.7:6379'));
  }));

test('off takes them away, and on brings them back', () =>
  staged(async (stage) => {
    await led(stage);
    await stage.patchGroup({ metadata: { annotations: { 'understudy.dev/services': 'off' } } });
    await untilSlices(stage, []);
    await stage.until('no Services', async () => (await stage.list('services')).length === 0);
    await stage.patchGroup({ metadata: { annotations: { 'understudy.dev/services': null } } });
    await untilSlices(stage, settled);
  }));

test('objects that are deleted with their group are not created again', () =>
  staged(async (stage) => {
    await led(stage);
    // A deletion in the foreground: the group stays until what it owns is gone.
    await stage.patchGroup({
      metadata: { finalizers: ['understudy.dev/test', ...(await stage.finalizers())] },
    });
    await stage.deleteGroup();
    await stage.until('it is let go', async () => stage.events.some(({ event }) => event.kind === 'retired'));
    const written = stage.writes.length;
    await stage.access.call({ method: 'DELETE', path: path(stage, 'services', 'quantshift-primary') });
    await delay(mendMs);
    assert.equal(stage.writes.length, written);
    await stage.patchGroup({ metadata: { finalizers: [] } });
  }));

test('a name that makes no name of a Service is shortened and told', () =>
  staged(
    async (stage) => {
      await stage.createGroup();
      await stage.run();
      const reported = await stage.until('the Event', async () =>
        (await stage.list('events')).find(({ reason }) => reason === 'ServiceNameShortened'),
      );
      const services = await stage.list('services');
      assert.match(String(reported.message), new RegExp(services[0]?.metadata.name ?? 'none'));
    },
    `1st.${'x'.repeat(80)}`,
  ));

test('restored objects are adopted, and a slice of the backup that arrives later is deleted', () =>
  staged(async (stage) => {
    const owner = { name: stage.name, namespace: stage.namespace, uid: 'earlier' };
    const old = [{ ip: '10.66.0.1', port: 7000 }];
    const backup = {
      owner,
      names: serviceNames(stage.name),
      epoch: 50,
      primary: old,
      replicas: old,
      nodes: old,
    };
    const restore = async (names: RegExp): Promise<void> => {
      for (const { kind, name, body } of ownedObjects(backup, endpointSliceApi())) {
        const metadata = { ...(body.metadata as object), ownerReferences: undefined };
        const collection = stage.collection(kind === 'Service' ? 'services' : 'endpointslices');
        if (names.test(name))
          await stage.access.call({ method: 'POST', path: collection, body: { ...body, metadata } });
      }
    };
    await restore(/./);
    await led(stage);
    await stage.until('the owners', async () =>
      (await stage.list('services')).every(({ metadata }) => metadata.ownerReferences !== undefined),
    );
    await restore(/-7000$/);
    await untilSlices(stage, settled);
    await stage.patchGroup({ spec: { primary: 'b' } });
    await untilSlices(stage, moved);
  }));

test('a used-up quota is one steady warning, also for the next leader, until there is room', () =>
  staged(async (stage) => {
    const quotas = `/api/v1/namespaces/${stage.namespace}/resourcequotas`;
    const hard = { services: '5' };
    await stage.access.call({
      method: 'POST',
      path: quotas,
      body: { metadata: { name: 'team' }, spec: { hard } },
    });
    const use = (services: string) =>
      stage.access.call({
        method: 'PATCH',
        path: `${quotas}/team/status`,
        patch: PatchType.Merge,
        body: { status: { hard, used: { services } } },
      });
    const warning = () =>
      stage.store.get(stage.key)?.status.findings?.find(({ reason }) => reason === 'EndpointsNotWritten');
    await use('5');
    await led(stage);
    const first = await stage.until('the warning', async () => warning());
    assert.equal(first.severity, 'warning');
    assert.match(first.message, /quantshift-primary could not be written: .*exceeded quota/);
    const mark = stage.events.length;
    stage.publisher.lead({ leftMs: () => stage.leftMs });
    // Without a recorded warning to repeat, the next leader has one only after its own refusal.
    await stage.until('its refusal', async () => {
      const stored = stage.store.get(stage.key);
      return stored !== undefined && stage.publisher.findings({ ...stored, status: {} }).length > 0;
    });
    await use('6');
    await delay(mendMs);
    for (const { event } of stage.events.slice(mark))
      if (event.kind === 'decided')
        assert.ok(event.decision.status.findings?.some(({ message }) => message === first.message));
    await use('0');
    await stage.until('its end', async () => warning() === undefined);
    assert.equal((await stage.list('services')).length, 3);
  }));
