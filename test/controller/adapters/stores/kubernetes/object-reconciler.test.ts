import assert from 'node:assert/strict';
import { test } from 'node:test';
import PQueue from 'p-queue';
import { ApiFault } from '../../../../../controller/adapters/stores/kubernetes/api-fault.ts';
import {
  type OwnedObject,
  ownedObjects,
  serviceNames,
} from '../../../../../controller/adapters/stores/kubernetes/endpoints/endpoint-objects.ts';
import type {
  ApiCall,
  KubeAccess,
  KubeObject,
} from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import {
  type ObjectEvent,
  ObjectReconciler,
} from '../../../../../controller/adapters/stores/kubernetes/object-reconciler.ts';
import { until } from '../../../../support/redis/until.ts';

const uid = 'u-1';
const path = '/apis/discovery.k8s.io/v1/namespaces/prod/endpointslices/g-primary-ipv4';

function slice(ip: string, epoch: number, by = uid): OwnedObject {
  const owner = { name: 'g', namespace: 'prod', uid: by };
  const primary = [{ ip, port: 6379 }];
  const options = { owner, names: serviceNames('g'), epoch, primary, replicas: [], nodes: [] };
  const found = ownedObjects(options, 'discovery.k8s.io/v1').find(({ name }) => name === 'g-primary-ipv4');
  assert.ok(found !== undefined);
  return found;
}

function live({ body }: OwnedObject, resourceVersion: string): KubeObject {
  const { metadata, ...rest } = structuredClone(body) as { metadata: object };
  return { ...rest, metadata: { ...metadata, uid: 'o-1', resourceVersion } } as unknown as KubeObject;
}

/** One object on a server that numbers its versions and checks preconditions. */
class Shelf {
  readonly calls: string[] = [];
  object: KubeObject | undefined;
  leftMs = 15_000;
  readonly events: ObjectEvent[] = [];
  readonly queue = new PQueue({ concurrency: 1 });
  before: () => void = () => undefined;
  #version = 10;

  keeper(seen: KubeObject | undefined): ObjectReconciler {
    const access = { call: (async (call: ApiCall) => this.#answer(call)) as KubeAccess['call'] };
    const emit = (event: ObjectEvent): void => void this.events.push(event);
    const leadership = { leftMs: () => this.leftMs };
    return new ObjectReconciler({ access, leadership, queue: this.queue, path, emit }, seen);
  }

  put(object: OwnedObject | undefined): KubeObject | undefined {
    this.#version += 1;
    this.object = object === undefined ? undefined : live(object, String(this.#version));
    return this.object;
  }

  /** Until nothing is under way any more. */
  async settled(): Promise<readonly string[]> {
    for (let turn = 0; turn < 50; turn += 1) await Promise.resolve();
    return this.calls.splice(0);
  }

  #answer({ method, body }: ApiCall): KubeObject {
    this.calls.push(method);
    const interfere = this.before;
    this.before = () => undefined;
    interfere();
    const { object } = this;
    if (method === 'POST' && object !== undefined) throw new ApiFault('Conflict', 'exists');
    if (method !== 'POST' && object === undefined) throw new ApiFault('NotFound', 'nothing there');
    if (method === 'GET' && object !== undefined) return object;
    const { metadata, preconditions, ...rest } = body as Record<string, Record<string, unknown>>;
    const version = preconditions?.resourceVersion ?? metadata?.resourceVersion;
    if (object !== undefined && version !== object.metadata.resourceVersion)
      throw new ApiFault('Conflict', 'changed');
    this.#version += 1;
    const next = { ...object, ...rest } as Record<string, unknown>;
    next.metadata = { ...object?.metadata, ...metadata, uid: 'o-1', resourceVersion: String(this.#version) };
    this.object = method === 'DELETE' ? undefined : (next as unknown as KubeObject);
    return next as unknown as KubeObject;
  }

  get ip(): string | undefined {
    const [endpoint] = (this.object?.endpoints ?? []) as { addresses: string[] }[];
    return endpoint?.addresses[0];
  }
}

test('what is missing is made, what differs is patched, and what is right is left alone', async () => {
  const shelf = new Shelf();
  const keeper = shelf.keeper(undefined);
  keeper.want({ uid, object: slice('10.0.0.1', 1) });
  assert.deepEqual(await shelf.settled(), ['POST']);
  keeper.want({ uid, object: slice('10.0.0.1', 2) });
  assert.deepEqual(await shelf.settled(), []);
  keeper.want({ uid, object: slice('10.0.0.2', 2) });
  assert.deepEqual(await shelf.settled(), ['PATCH']);
  assert.equal(shelf.ip, '10.0.0.2');
  keeper.want({ uid, object: undefined });
  assert.deepEqual(await shelf.settled(), ['DELETE']);
  assert.equal(shelf.object, undefined);
  keeper.stop();
});

test('a write that was decided on an old version is decided again', async () => {
  const shelf = new Shelf();
  const keeper = shelf.keeper(shelf.put(slice('10.0.0.1', 1)));
  shelf.put(slice('10.0.0.9', 1));
  keeper.want({ uid, object: slice('10.0.0.2', 2) });
  assert.deepEqual(await shelf.settled(), ['PATCH', 'GET', 'PATCH']);
  assert.equal(shelf.ip, '10.0.0.2');
  keeper.stop();
});

test('a write never replaces an object with a higher epoch, however old the view behind it is', async () => {
  const shelf = new Shelf();
  const keeper = shelf.keeper(shelf.put(slice('10.0.0.1', 1)));
  shelf.put(slice('10.0.0.9', 3));
  keeper.want({ uid, object: slice('10.0.0.2', 2) });
  assert.deepEqual(await shelf.settled(), ['PATCH', 'GET']);
  assert.equal(shelf.ip, '10.0.0.9');
  keeper.want({ uid, object: slice('10.0.0.3', 2) });
  assert.deepEqual(await shelf.settled(), []);
  assert.deepEqual(shelf.events, Array(2).fill({ kind: 'newer', epoch: 3 }));
  keeper.want({ uid, object: slice('10.0.0.9', 2) });
  assert.deepEqual(shelf.events.at(-1), { kind: 'well' }, 'the same, whatever the epoch');
  keeper.stop();
});

test('a deposed leader does not complain of what a newer one wrote', async () => {
  const shelf = new Shelf();
  shelf.leftMs = 0;
  const keeper = shelf.keeper(shelf.put(slice('10.0.0.9', 3)));
  keeper.want({ uid, object: slice('10.0.0.1', 1) });
  assert.deepEqual([await shelf.settled(), shelf.events], [[], []]);
  keeper.stop();
});

test('without time left to lead nothing is sent', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const shelf = new Shelf();
  shelf.leftMs = 1_999;
  const keeper = shelf.keeper(shelf.put(slice('10.0.0.1', 1)));
  keeper.want({ uid, object: slice('10.0.0.2', 2) }, true);
  assert.deepEqual(await shelf.settled(), []);
  shelf.leftMs = 2_000;
  t.mock.timers.tick(1_000);
  assert.deepEqual(await shelf.settled(), ['PATCH']);
  keeper.stop();
});

test("another's object is left alone and told of, until the name is free", async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const shelf = new Shelf();
  shelf.put(slice('10.0.0.9', 1, 'another'));
  // The object lacks our label, so the mirror does not show it.
  const keeper = shelf.keeper(undefined);
  keeper.want({ uid, object: slice('10.0.0.1', 1) });
  assert.deepEqual(await shelf.settled(), ['POST', 'GET']);
  assert.deepEqual(shelf.events, [{ kind: 'taken' }]);
  t.mock.timers.tick(5_000);
  assert.deepEqual(await shelf.settled(), ['GET']);
  keeper.want({ uid, object: undefined });
  assert.deepEqual(await shelf.settled(), []);
  keeper.want({ uid, object: slice('10.0.0.1', 1) });
  assert.deepEqual(await shelf.settled(), ['GET']);
  shelf.put(undefined);
  t.mock.timers.tick(5_000);
  assert.deepEqual(await shelf.settled(), ['GET', 'POST']);
  assert.equal(shelf.ip, '10.0.0.1');
  assert.equal(shelf.events.at(-1)?.kind, 'well');
  keeper.stop();
});

test('an object that is wanted during a write is written by the next one', async () => {
  const shelf = new Shelf();
  const keeper = shelf.keeper(shelf.put(slice('10.0.0.1', 1)));
  shelf.before = () => keeper.want({ uid, object: slice('10.0.0.3', 3) }, true);
  keeper.want({ uid, object: slice('10.0.0.2', 2) });
  assert.deepEqual(await shelf.settled(), ['PATCH', 'PATCH']);
  assert.equal(shelf.ip, '10.0.0.3');
  keeper.stop();
});

test('what the server refuses is told', async () => {
  const shelf = new Shelf();
  shelf.before = () => {
    throw new ApiFault('Forbidden', 'no rights');
  };
  const keeper = shelf.keeper(undefined);
  keeper.want({ uid, object: slice('10.0.0.1', 1) });
  assert.deepEqual(await shelf.settled(), ['POST']);
  assert.deepEqual(
    shelf.events.map(({ kind }) => kind),
    ['refused'],
  );
  keeper.stop();
});

test('a write behind a slow webhook gets more time, and leaves its place to others', async (t) => {
  const shelf = new Shelf();
  const timeouts: unknown[] = [];
  const call = async ({ timeoutMs }: ApiCall): Promise<never> => {
    if (timeouts.push(timeoutMs) < 3) throw new ApiFault('Unknown', 'no answer in time');
    return new Promise(() => undefined);
  };
  const leadership = { leftMs: () => 15_000 };
  const slow = new ObjectReconciler(
    { access: { call }, leadership, queue: shelf.queue, path, emit: () => undefined },
    undefined,
  );
  t.after(() => slow.stop());
  slow.want({ uid, object: slice('10.0.0.1', 1) });
  await until('the third attempt', async () => timeouts.length === 3);
  assert.deepEqual(timeouts, [2_000, 4_000, 8_000]);
  shelf.keeper(undefined).want({ uid, object: slice('10.0.0.2', 1) });
  await until('the other is written', async () => shelf.ip === '10.0.0.2');
});

test('an urgent wish passes all that waits', async () => {
  const queue = new PQueue({ concurrency: 1 });
  const open = Promise.withResolvers<void>();
  const held = queue.add(() => open.promise);
  const sent: string[] = [];
  const access = {
    call: (async ({ method }: ApiCall) => {
      sent.push(method);
      return live(slice('10.0.0.1', 1), '1');
    }) as KubeAccess['call'],
  };
  const options = { access, leadership: { leftMs: () => 15_000 }, queue, path, emit: () => undefined };
  const keeper = new ObjectReconciler(options, undefined);
  const waiting = new ObjectReconciler(options, undefined);
  waiting.want({ uid, object: slice('10.0.0.1', 1) });
  keeper.want({ uid, object: slice('10.0.0.1', 1) }, true);
  assert.deepEqual(sent, ['POST']);
  open.resolve();
  await held;
  for (let turn = 0; turn < 50; turn += 1) await Promise.resolve();
  assert.deepEqual(sent, ['POST', 'POST']);
  for (const one of [keeper, waiting]) one.stop();
});

test('what waits for its turn goes at once when it becomes urgent, and once only', async () => {
  const shelf = new Shelf();
  const crowd = Promise.withResolvers<void>();
  void shelf.queue.add(() => crowd.promise);
  const keeper = shelf.keeper(undefined);
  keeper.want({ uid, object: slice('10.0.0.1', 1) });
  assert.deepEqual(await shelf.settled(), []);
  keeper.want({ uid, object: slice('10.0.0.2', 2) }, true);
  assert.deepEqual(await shelf.settled(), ['POST']);
  keeper.want({ uid, object: slice('10.0.0.3', 3) }, true);
  assert.deepEqual(await shelf.settled(), ['PATCH']);
  crowd.resolve();
  assert.deepEqual(await shelf.settled(), []);
  keeper.want({ uid, object: slice('10.0.0.4', 4) });
  assert.deepEqual(await shelf.settled(), ['PATCH']);
  keeper.stop();
});

function restored(ip: string, metadata: object = {}): OwnedObject {
  const { body, ...rest } = slice(ip, 9);
  return {
    ...rest,
    body: { ...body, metadata: { ...(body.metadata as object), ownerReferences: undefined, ...metadata } },
  };
}

for (const ip of ['10.0.0.1', '10.0.0.9'])
  test(`a restored slice for ${ip} is adopted in one write, and its higher epoch stops no later one`, async () => {
    const shelf = new Shelf();
    const keeper = shelf.keeper(shelf.put(restored(ip)));
    for (const [epoch, wanted] of ['10.0.0.1', '10.0.0.2'].entries()) {
      keeper.want({ uid, object: slice(wanted, epoch) });
      assert.deepEqual([await shelf.settled(), shelf.ip], [['PATCH'], wanted]);
    }
    keeper.stop();
  });

for (const [what, metadata] of Object.entries({
  'lacks our label': { labels: {} },
  'has an owner that is no controller': { ownerReferences: [{ kind: 'ConfigMap', uid: 'theirs' }] },
  'has another manager': {
    labels: {
      'app.kubernetes.io/managed-by': 'understudy',
      'endpointslice.kubernetes.io/managed-by': 'mesh',
    },
  },
}))
  test(`a slice that ${what} is neither adopted nor deleted`, async () => {
    const shelf = new Shelf();
    const keeper = shelf.keeper(shelf.put(restored('10.0.0.9', metadata)));
    keeper.want({ uid, object: slice('10.0.0.1', 10) });
    assert.deepEqual([await shelf.settled(), shelf.events], [['GET'], [{ kind: 'taken' }]]);
    keeper.want({ uid, object: undefined });
    assert.deepEqual(await shelf.settled(), []);
    keeper.stop();
  });

test('a restored slice that is not needed is deleted, except by a group without Services', async () => {
  const shelf = new Shelf();
  const keeper = shelf.keeper(shelf.put(restored('10.0.0.9')));
  keeper.want({ uid, object: undefined, sparesOrphan: true });
  assert.deepEqual(await shelf.settled(), []);
  keeper.want({ uid, object: undefined });
  assert.deepEqual(await shelf.settled(), ['DELETE']);
  keeper.stop();
});

test('a server error is reported only when it lasts, and until the write succeeds', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const shelf = new Shelf();
  let failures = 0;
  shelf.before = function fail() {
    failures += 1;
    if (failures < 6) shelf.before = fail;
    throw new ApiFault('Unknown', 'failed calling webhook');
  };
  const keeper = shelf.keeper(undefined);
  keeper.want({ uid, object: slice('10.0.0.1', 1) });
  while ((await shelf.settled()).length > 0) t.mock.timers.tick(5_000);
  assert.deepEqual(
    shelf.events.map(({ kind }) => kind),
    ['refused', 'written', 'well'],
  );
  keeper.stop();
});
