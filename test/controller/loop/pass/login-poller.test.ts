import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { LoginPoller } from '../../../../controller/loop/pass/pollers/login-poller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { Status } from '../../../../crd/status.ts';
import type { FailedLogins } from '../../../../reconcilers/facts/observation.ts';
import { machine, primaryView } from '../../../reconcilers/group-of.ts';
import { endless } from '../../../support/fakes/lifetime.ts';

const refusal = { state: 'unusable', detail: 'refused', refusesKey: true } as const;

/** Groups that share one host, each with the key that `keys` names. */
class Groups {
  now = 0;
  fault: FailedLogins['host'];
  isChanging = false;
  /** When (s) the host was asked. */
  readonly attempts: number[] = [];
  readonly #all: { watch: LoginPoller; node: GroupNode }[];

  constructor(...keys: readonly string[]) {
    const attempt = async () => {
      this.attempts.push(this.now / 1000);
      return this.fault;
    };
    const options = { ...endless({ now: () => this.now }), probeMs: 1_000, phase: 0 };
    this.#all = keys.map((id) => ({
      watch: new LoginPoller({ ...options, all: () => this.#all.map(({ watch }) => watch) }),
      node: { name: 'a', newLogins: { host: { id, attempt } } } as GroupNode,
    }));
  }

  reconnect(): void {
    for (const { watch, node } of this.#all) watch.noteLost(node, 'host');
  }

  /** Probes once a second, and returns how many groups had a finding each time. */
  async run(seconds: number): Promise<number[]> {
    const counts: number[] = [];
    for (let second = 0; second < seconds; second += 1) {
      this.now += 1_000;
      const seen = {
        begunAt: this.now,
        nodes: [{ name: 'a', redis: primaryView(), host: machine('running') }],
      };
      const status = (this.isChanging ? { transition: { to: 'b' } } : {}) as Status;
      const taken = this.#all.map(({ watch, node }) =>
        watch.take({ nodes: new Map([['a', node]]), seen, status }),
      );
      counts.push(taken.filter(({ failedLogins }) => failedLogins !== undefined).length);
      await turn();
    }
    return counts;
  }
}

test('a host gets one login every five minutes, however many groups use it', async () => {
  const groups = new Groups('key', 'key', 'key');
  await groups.run(900);
  assert.deepEqual(groups.attempts, [300, 600, 900]);
});

test('one failed login is tried again, and is no finding', async () => {
  const groups = new Groups('key');
  groups.fault = refusal;
  const first = await groups.run(310);
  groups.fault = undefined;
  assert.equal(Math.max(...first, ...(await groups.run(60))), 0);
  assert.deepEqual(groups.attempts, [300, 320]);
});

test('a refused key is a finding of every group until the repair', async () => {
  const groups = new Groups('key', 'key');
  groups.fault = refusal;
  await groups.run(320);
  assert.deepEqual(new Set(await groups.run(3_600)), new Set([2]));
  groups.fault = undefined;
  assert.equal((await groups.run(61)).at(-1), 0);
});

test('a new connection that works ends the finding at once', async () => {
  const groups = new Groups('key');
  groups.fault = refusal;
  assert.equal((await groups.run(330)).at(-1), 1);
  groups.reconnect();
  assert.deepEqual(await groups.run(1), [0]);
});

test('no login is tried while the primary changes', async () => {
  const groups = new Groups('key');
  groups.isChanging = true;
  await groups.run(400);
  assert.deepEqual(groups.attempts, []);
});
