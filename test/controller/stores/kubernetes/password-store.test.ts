import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { ApiFault } from '../../../../controller/stores/kubernetes/api-fault.ts';
import type { ApiCall, KubeAccess } from '../../../../controller/stores/kubernetes/kube-access.ts';
import { PasswordStore } from '../../../../controller/stores/kubernetes/password-store.ts';
import { group } from '../../conformance/store.suite.ts';

const place = 'ns/auth/password';

function cluster() {
  const state = { data: {}, isForbidden: false, faults: 0 };
  const call = async ({ body }: ApiCall): Promise<unknown> => {
    if (state.isForbidden) throw new ApiFault('Forbidden', 'forbidden');
    state.data = { ...state.data, ...(body as { data?: object } | undefined)?.data };
    return { data: state.data };
  };
  const leader = (uid: string): PasswordStore => {
    const one = { ...group('one'), metadata: { name: 'one', namespace: 'ns', uid } };
    Object.assign(one.spec, {
      redis: { auth: { passwordFrom: { secret: { name: 'auth', key: 'password' } } } },
    });
    const store = {
      keys: () => ['one'],
      get: (key: string) => ({ key, group: one, status: {}, version: '' }),
    };
    const onFault = (): void => {
      state.faults += 1;
    };
    return new PasswordStore({ call } as KubeAccess, { namespace: 'own', store, onFault });
  };
  return { state, leader };
}

test('passwords go to the next leader, but not to a new group with the same name', async () => {
  const { leader } = cluster();
  await leader('u1').remember(place, ['old']);
  assert.deepEqual(await leader('u1').remember(place, ['new']), ['new', 'old']);
  assert.deepEqual(await leader('u2').remember(place, ['other']), ['other']);
});

test('without access to its Secret the leader warns once, works, and reads it later', async (context) => {
  context.mock.timers.enable({ apis: ['setInterval'] });
  const { state, leader } = cluster();
  await leader('u1').remember(place, ['old']);
  state.isForbidden = true;
  const next = leader('u1');
  assert.deepEqual(await next.remember(place, ['new']), ['new']);
  for (const isForbidden of [true, false]) {
    state.isForbidden = isForbidden;
    context.mock.timers.tick(10_000);
    await turn();
  }
  assert.deepEqual(
    [state.faults, next.isLate, await next.remember(place, ['new'])],
    [1, true, ['new', 'old']],
  );
});
