import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { readRedisSecrets } from '../../../../../controller/adapters/secrets/redis-secrets.ts';
import { ApiFault } from '../../../../../controller/adapters/stores/kubernetes/api-fault.ts';
import type {
  ApiCall,
  KubeAccess,
} from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { KubernetesSecrets } from '../../../../../controller/adapters/stores/kubernetes/kubernetes-secrets.ts';
import { PasswordStore } from '../../../../../controller/adapters/stores/kubernetes/password-store.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { group } from '../../../conformance/store.suite.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** The Secrets of the namespace `ns` hold their own names as passwords. */
function cluster(context: TestContext) {
  const state = { data: {} as Record<string, string>, isForbidden: false, faults: 0 };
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
      get: (key: string) => ({ key, group: groupOf(key), status: {}, version: '' }),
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
    return { passwords, offered };
  };
  return { state, leader };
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
