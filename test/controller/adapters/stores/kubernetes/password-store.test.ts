import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import {
  passwordFindings,
  readRedisSecrets,
} from '../../../../../controller/adapters/secrets/redis-secrets.ts';
import { ApiFault } from '../../../../../controller/adapters/stores/kubernetes/api-fault.ts';
import type {
  ApiCall,
  KubeAccess,
} from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { KubernetesSecrets } from '../../../../../controller/adapters/stores/kubernetes/kubernetes-secrets.ts';
import { PasswordStore } from '../../../../../controller/adapters/stores/kubernetes/password-store.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import type { Status } from '../../../../../crd/status.ts';
import { group } from '../../../conformance/store.suite.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** The Secrets of the namespace `ns` hold their own names as passwords. */
function cluster(context: TestContext) {
  const state = { data: {} as Record<string, string>, isForbidden: false, faults: 0, status: {} as Status };
  const items = ['first', 'second', 'third'].map((name) => ({
    metadata: { name, namespace: 'ns', resourceVersion: '1' },
    data: { password: base64(name) },
  }));
  const call = async ({ path, body }: ApiCall): Promise<unknown> => {
    if (path.includes('/ns/')) return { metadata: { resourceVersion: '1' }, items };
    if (state.isForbidden) throw new ApiFault('Forbidden', 'forbidden');
    const patched = Object.entries({ ...state.data, ...(body as { data?: object } | undefined)?.data });
    state.data = Object.fromEntries(patched.filter(([, value]) => value !== null));
    return { data: state.data };
  };
  const watch = (_path: string, _query: object, { signal }: { signal: AbortSignal }): Promise<void> =>
    new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
  const access = { call, watch } as unknown as KubeAccess;
  /** A new process, whose groups have these UIDs. */
  const leader = (...uids: string[]) => {
    const groupOf = (uid: string, name = 'first'): FailoverGroup => {
      const one = { ...group('one'), metadata: { name: `g${uids.indexOf(uid)}`, namespace: 'ns', uid } };
      Object.assign(one.spec, { redis: { auth: { passwordFrom: { secret: { name, key: 'password' } } } } });
      return one;
    };
    const store = {
      keys: () => uids,
      get: (key: string) => ({ key, group: groupOf(key), status: state.status, version: '' }),
    };
    const onFault = (): void => {
      state.faults += 1;
    };
    const passwords = new PasswordStore(access, { namespace: 'own', store, onFault });
    const secrets = new KubernetesSecrets(access);
    secrets.refresh(passwords);
    context.after(() => secrets.close());
    /** What the group's servers are offered while its spec names that Secret. */
    const offered = async (uid: string, secret: string): Promise<unknown> => {
      const { password, formerPasswords } = await readRedisSecrets(groupOf(uid, secret), secrets);
      return [password, ...formerPasswords].map((one) => one?.reveal());
    };
    const reasons = (uid: string): unknown =>
      passwordFindings(groupOf(uid), secrets).map(({ reason }) => reason);
    return { passwords, offered, reasons };
  };
  /** Writes a Secret as that field manager. Only a leader that starts later sees it. */
  const write = (name: string, password: string, manager: string, annotations: object = {}): void => {
    const secret = items.find(({ metadata }) => metadata.name === name) ?? assert.fail();
    secret.data.password = base64(password);
    const managedFields = [{ manager, fieldsV1: { 'f:data': { 'f:password': {} } } }];
    Object.assign(secret.metadata, { managedFields, annotations });
  };
  return { state, leader, write };
}

test('passwords go to the next leader, whichever Secret they came from, but not to a new group with the same name', async (context) => {
  const { state, leader } = cluster(context);
  await leader('u1').offered('u1', 'first');
  assert.deepEqual(await leader('u1').offered('u1', 'second'), ['second', 'first']);
  assert.deepEqual(await leader('u1').offered('u1', 'third'), ['third', 'second', 'first']);
  assert.deepEqual(await leader('u2').offered('u2', 'third'), ['third']);
  assert.equal(Object.keys(state.data).length, 1);
});

test('passwords outlast a leader that never saw the new Secret', async (context) => {
  const { leader } = cluster(context);
  await leader('u1').offered('u1', 'first');
  const between = leader('u1', 'u2');
  await assert.rejects(between.offered('u1', 'missing'), /does not exist/);
  await between.offered('u2', 'third');
  assert.deepEqual(await leader('u1', 'u2').offered('u1', 'second'), ['second', 'first']);
});

test('groups that shared an entry of 0.3.0 each keep its passwords, and get no later ones of the other', async (context) => {
  const { state, leader } = cluster(context);
  state.data = { bySecret: base64('{"groups":["u1","u2"],"passwords":["first","old"]}') };
  assert.deepEqual(await leader('u1', 'u2').offered('u1', 'second'), ['second', 'first', 'old']);
  const next = leader('u1', 'u2', 'u3');
  assert.deepEqual(await next.offered('u2', 'first'), ['first', 'old']);
  assert.deepEqual(await next.offered('u3', 'second'), ['second']);
});

test('without access to its Secret the leader warns once, works, and reads it later', async (context) => {
  context.mock.timers.enable({ apis: ['setInterval'] });
  const { state, leader } = cluster(context);
  await leader('u1').offered('u1', 'first');
  state.isForbidden = true;
  const next = leader('u1');
  assert.deepEqual(await next.offered('u1', 'second'), ['second']);
  assert.deepEqual(await next.offered('u1', 'third'), ['third', 'second']);
  for (const isForbidden of [true, false]) {
    state.isForbidden = isForbidden;
    context.mock.timers.tick(10_000);
    await turn();
  }
  assert.deepEqual(
    [state.faults, next.passwords.isLate, await next.offered('u1', 'third')],
    [1, true, ['third', 'second', 'first']],
  );
});

const ready = { conditions: [{ type: 'Ready', status: 'True' }] } as Status;
const statuses = {
  finished: ready,
  open: { ...ready, passwordRotation: { startTime: '2026-01-01T00:00:00Z' } },
  'not begun': {},
} as const;

/** The group's password has changed from `first` to `second`, in the Secret `first` or by naming `second`. */
async function rotated(context: TestContext, secret: string, rotation: keyof typeof statuses) {
  context.mock.timers.enable({ apis: ['setInterval'] });
  const { state, leader, write } = cluster(context);
  const before = leader('u1');
  await before.offered('u1', 'first');
  before.passwords.stop();
  write(secret, 'second', 'understudy');
  const during = leader('u1');
  await during.offered('u1', secret);
  state.status = statuses[rotation];
  for (const _ of [1, 2]) {
    context.mock.timers.tick(10_000);
    await turn();
  }
  during.passwords.stop();
  return { state, leader, write };
}

const kept = { 'helm.sh/resource-policy': 'keep' };
for (const [manager, annotations, rotation, current] of [
  ['helm', kept, 'finished', 'second'],
  ['helm', kept, 'open', 'second'],
  ['helm-controller', {}, 'finished', 'second'],
  ['argocd-controller', {}, 'finished', 'second'],
  ['kustomize-controller', {}, 'finished', 'second'],
  ['kustomize-controller', {}, 'open', 'first'],
  ['kustomize-controller', {}, 'not begun', 'first'],
  ['kubectl-replace', kept, 'finished', 'first'],
] as const)
  test(`the ${current} password counts if ${manager} writes the first one back, and the rotation is ${rotation}`, async (context) => {
    const { leader, write } = await rotated(context, 'first', rotation);
    write('first', 'first', manager, annotations);
    for (const next of [leader('u1'), leader('u1')]) {
      assert.deepEqual(await next.offered('u1', 'first'), [...new Set([current, 'first', 'second'])]);
      assert.deepEqual(next.reasons('u1'), current === 'second' ? ['PasswordRolledBack'] : []);
    }
  });

test('naming the earlier Secret again undoes an open rotation', async (context) => {
  const { leader } = await rotated(context, 'second', 'open');
  assert.deepEqual(await leader('u1').offered('u1', 'first'), ['first', 'second']);
});

test('a revoked password does not return with its Secret, but with a new Secret that holds it', async (context) => {
  const { state, leader, write } = await rotated(context, 'second', 'finished');
  assert.deepEqual(await leader('u1').offered('u1', 'first'), ['second', 'first']);
  // A pod that mounts that Secret makes the controller revoke it again.
  state.status = statuses.open;
  write('third', 'first', 'argocd-controller');
  const next = leader('u1');
  assert.deepEqual(await next.offered('u1', 'first'), ['second', 'first']);
  assert.deepEqual(await next.offered('u1', 'third'), ['first', 'second']);
  assert.deepEqual(next.reasons('u1'), []);
});
