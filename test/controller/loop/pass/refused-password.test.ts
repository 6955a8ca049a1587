import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import type { SecretsPort } from '../../../../controller/ports/secrets.ts';
import type { StoredGroup, StorePort } from '../../../../controller/ports/store.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { until } from '../../../support/redis/until.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

const spec = simSpec(['a', 'b']);
const group: FailoverGroup = {
  apiVersion: 'understudy.dev/v1alpha1',
  kind: 'FailoverGroup',
  metadata: { name: 'one', generation: 1 },
  spec: {
    ...spec,
    redis: { ...spec.redis, auth: { passwordFrom: { file: 'password' }, keepFormerSeconds: 0 } },
  },
};

/** Holds the one group and takes every status, unread. */
const store: StorePort = {
  start: async () => undefined,
  keys: () => ['one'],
  get: (): StoredGroup => ({ key: 'one', group, status: {}, version: '' }),
  rejected: () => undefined,
  claim: async () => ({ kind: 'done' }),
  letGo: async () => ({ kind: 'done' }),
  writeStatus: async () => ({ kind: 'done' }),
  stop: async () => undefined,
};

/** One password, whose changes are noticed only when it is read: a watch on a file may miss them. */
class UnwatchedPassword implements SecretsPort {
  value = 'first';
  reads = 0;
  #known = 'first';

  async read(): Promise<{ current: Secret }> {
    this.reads += 1;
    this.#known = this.value;
    return { current: new Secret(this.value) };
  }

  version(): string {
    return this.#known;
  }

  onChange(): void {}
  close(): void {}
}

/** A node whose Redis refuses the password. */
function refusingNode(name: string): GroupNode {
  const redis = {
    observe: async () => ({ state: 'unauthorised', detail: 'it refuses the password' }),
    onLost: () => undefined,
    close: () => undefined,
  };
  return { name, endpoint: { host: name, port: 6379 }, redis } as unknown as GroupNode;
}

test('while a node refuses the password it is read again, and connections are made again only when it has changed', async (context) => {
  const secrets = new UnwatchedPassword();
  let now = 0;
  let connected = 0;
  const controller = new Controller({
    store,
    secrets,
    connect: async () => {
      connected += 1;
      await secrets.read();
      return ['a', 'b'].map(refusingNode);
    },
    clock: { now: () => now, sleep: async () => undefined },
    commandTimeoutMs: 500,
    probeMs: 5,
    emit: () => {
      // Every probe takes its time.
      now += 1_000;
    },
  });
  context.after(() => controller.stop());
  await controller.start();
  await until('the password was read again', async () => secrets.reads >= 3);
  assert.equal(connected, 1);
  secrets.value = 'second';
  await until('new connections', async () => connected > 1);
  const { reads } = secrets;
  await until('the new one was read again', async () => secrets.reads >= reads + 2);
  assert.equal(connected, 2);
});
