import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ApiFault } from '../../../../../controller/adapters/stores/kubernetes/api-fault.ts';
import type {
  ApiCall,
  KubeObject,
} from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { KubernetesStore } from '../../../../../controller/adapters/stores/kubernetes/kubernetes-store.ts';
import type { Status } from '../../../../../crd/status.ts';
import { ScriptedApi } from '../../../../e2e/kubernetes/scripted-api.ts';
import { group } from '../../../conformance/store.suite.ts';

const key = 'ns/one';

async function stage(context: TestContext) {
  const api = new ScriptedApi();
  const state = { primary: 'a', status: {} as Status, uid: 'u1', more: {} };
  const object = (): KubeObject => {
    const { metadata } = api.object('one');
    const { spec, ...rest } = group('one', state.primary);
    const { uid, more, status } = state;
    return { ...rest, metadata: { ...metadata, uid, generation: 1, ...more }, spec, status };
  };
  api.objects = [object()];
  const changes: string[] = [];
  const store = new KubernetesStore(api.access, 'ns');
  context.after(() => store.close());
  await store.start((changed) => changes.push(changed));
  await api.until(`watch ${api.version}`);
  /** A write of status that the server takes: the object as it is then. */
  const take = (call: ApiCall): KubeObject => {
    state.status = (call.body as { status: Status }).status;
    return object();
  };
  const write = (epoch: number) => store.writeStatus(key, { epoch }, store.get(key)?.version ?? '');
  return { api, state, object, changes, store, take, write };
}

test('what was written is known at once, and its own event is no news', async (context) => {
  const { api, changes, store, take, write } = await stage(context);
  let written: KubeObject | undefined;
  api.answer = async (call) => {
    written = take(call);
    return written;
  };
  assert.deepEqual(await write(5), { kind: 'done' });
  assert.equal(store.get(key)?.status.epoch, 5);
  assert.equal(store.get(key)?.version, written?.metadata.resourceVersion);
  assert.ok(written !== undefined);
  api.say('MODIFIED', written);
  assert.deepEqual(changes, []);
});

test('a group is the same object until it is edited or its status is written', async (context) => {
  const { api, state, object, store, take, write } = await stage(context);
  const first = store.get(key);
  assert.equal(store.get(key), first);
  state.primary = 'b';
  api.say('MODIFIED', object());
  assert.equal(store.get(key)?.group.spec.primary, 'b');
  api.answer = async (call) => take(call);
  await write(5);
  assert.equal(store.get(key)?.status.epoch, 5);
});

test('a server with an older CRD drops a field: that is told, and it is not written again with every pass', async (context) => {
  const { api, state, object, store, take } = await stage(context);
  const written: Status = {
    epoch: 5,
    replicaLagBytes: 10,
    nodes: [{ name: 'a', role: 'primary', reachable: true }],
  };
  let isOld = true;
  api.answer = async (call) => {
    const answer = take(call);
    const { replicaLagBytes, ...kept } = answer.status as Status;
    return isOld ? { ...answer, status: kept } : answer;
  };
  const write = () => store.writeStatus(key, written, store.get(key)?.version ?? '');
  await write();
  assert.deepEqual(store.get(key)?.status, written);
  assert.equal(store.get(key)?.unknownToCrd, 'status.replicaLagBytes');
  const { version = '' } = store.get(key) ?? {};
  api.say('MODIFIED', { ...object(), metadata: { ...object().metadata, resourceVersion: version } });
  // What somebody else writes is believed as it is.
  state.status = { epoch: 6 };
  api.say('MODIFIED', object());
  assert.deepEqual(store.get(key)?.status, { epoch: 6 });
  isOld = false;
  await write();
  assert.deepEqual([store.get(key)?.status, store.get(key)?.unknownToCrd], [written, undefined]);
});

test('what the watch tells late, from before our write, does not set the clock back', async (context) => {
  const { api, object, state, store, take, write } = await stage(context);
  const older = object();
  api.answer = async (call) => take(call);
  await write(5);
  api.say('MODIFIED', older);
  assert.equal(store.get(key)?.status.epoch, 5);
  const written = store.get(key)?.version ?? '';
  api.say('MODIFIED', { ...object(), metadata: { ...object().metadata, resourceVersion: written } });
  state.primary = 'b';
  api.say('MODIFIED', object());
  assert.equal(store.get(key)?.group.spec.primary, 'b');
});

test('an answer that comes after the watch has told of something newer is not taken for the newest', async (context) => {
  const { api, object, state, store, take, write } = await stage(context);
  api.answer = async (call) => {
    const written = take(call);
    api.say('MODIFIED', written);
    state.primary = 'b';
    api.say('MODIFIED', object());
    return written;
  };
  await write(5);
  assert.equal(store.get(key)?.group.spec.primary, 'b');
  // Nothing is waited for: the next change is seen.
  state.primary = 'a';
  api.say('MODIFIED', object());
  assert.equal(store.get(key)?.group.spec.primary, 'a');
});

test('an answer that a list overtook is settled by a fresh list', async (context) => {
  const { api, object, state, store, take, write } = await stage(context);
  api.answer = async (call) => {
    const written = take(call);
    state.primary = 'b';
    api.objects = [object()];
    api.end(new ApiFault('Expired', 'gone'));
    await api.until(`watch ${api.version}`);
    return written;
  };
  await write(5);
  await api.until('list {}', 3);
  await api.until(`watch ${api.version}`, 2);
  assert.equal(store.get(key)?.group.spec.primary, 'b');
  state.primary = 'a';
  api.say('MODIFIED', object());
  assert.deepEqual([store.get(key)?.group.spec.primary, store.get(key)?.status.epoch], ['a', 5]);
});

for (const when of ['before', 'after'])
  test(`a list that shows the object just ${when} our write causes no second list`, async (context) => {
    const { api, store, take, write } = await stage(context);
    api.answer = async (call) => {
      const written = take(call);
      if (when === 'after') api.objects = [written];
      api.end('cut');
      await api.until(`watch ${api.version}`);
      return written;
    };
    await write(5);
    await new Promise(setImmediate);
    assert.equal(store.get(key)?.status.epoch, 5);
    assert.equal(api.asked.filter((one) => one === 'list {}').length, 2);
  });

test('a conflict is refused as one, a timeout is unknown, and an outage says that nothing is changed', async (context) => {
  const { api, write } = await stage(context);
  const outcomes = [];
  for (const code of ['Conflict', 'Unknown', 'Unavailable', 'Forbidden', 'NotFound'] as const) {
    api.answer = async () => {
      throw new ApiFault(code, 'PUT it');
    };
    const outcome = await write(5);
    outcomes.push([outcome.kind, 'reason' in outcome ? outcome.reason : '']);
  }
  assert.deepEqual(outcomes, [
    ['refused', 'Conflict'],
    ['unknown', 'OutcomeUnknown'],
    ['refused', 'StoreUnavailable'],
    ['refused', 'StoreUnavailable'],
    ['refused', 'NotFound'],
  ]);
});

test('a document that is no good leaves the last good one in force, for as long as it is the same object', async (context) => {
  const { api, object, state, store } = await stage(context);
  const bad = () => ({ ...object(), spec: { primary: 'nobody', nodes: [] } });
  api.say('MODIFIED', bad());
  assert.equal(store.get(key)?.group.spec.primary, 'a');
  assert.match(store.get(key)?.problem ?? '', /spec\.nodes/);
  state.uid = 'u2';
  api.say('MODIFIED', bad());
  assert.equal(store.get(key), undefined);
  assert.match(store.rejected(key)?.problem ?? '', /spec\.nodes/);
});

test('it is claimed once, by its metadata alone, and let go of with what others put there left in place', async (context) => {
  const { api, object, state, store } = await stage(context);
  const sent: { metadata: { finalizers: string[] } }[] = [];
  api.answer = async ({ body }) => {
    const asked = body as { metadata: { finalizers: string[] } };
    sent.push(asked);
    state.more = { finalizers: asked.metadata.finalizers };
    return object();
  };
  state.more = { finalizers: ['somebody/else'] };
  api.say('MODIFIED', object());
  await store.claim(key);
  await store.claim(key);
  assert.deepEqual(sent[0]?.metadata.finalizers, ['somebody/else', 'understudy.dev/leases']);
  assert.deepEqual([sent.length, Object.keys(sent[0] ?? {})], [1, ['metadata']]);
  await store.letGo(key);
  assert.deepEqual(sent[1]?.metadata.finalizers, ['somebody/else']);
});

test('a refresh of the last check is no news, even if the watch reports it before the answer', async (context) => {
  const { api, changes, store, take } = await stage(context);
  const before = store.get(key);
  api.answer = async (call) => {
    const written = take(call);
    api.say('MODIFIED', written);
    return written;
  };
  await store.refreshCheck(key, 5_000);
  assert.deepEqual([store.lastCheckOf(key), store.get(key), changes], [5_000, before, []]);
});

test('a write of status does not wait for a refresh, and is repeated if that came first', async (context) => {
  const { api, store, take, write } = await stage(context);
  const slowAnswer = Promise.withResolvers<void>();
  api.answer = async (call) => {
    const { metadata, status } = call.body as KubeObject & { status: Status };
    if (metadata.resourceVersion !== String(api.version)) {
      slowAnswer.resolve();
      throw new ApiFault('Conflict', 'PUT it');
    }
    const written = take(call);
    if (status.epoch === undefined) await slowAnswer.promise;
    return written;
  };
  const refresh = store.refreshCheck(key, 5_000);
  assert.deepEqual([await write(5), await refresh], [{ kind: 'done' }, { kind: 'done' }]);
  assert.equal(store.get(key)?.status.epoch, 5);
});
