import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConnectGroup } from '../../../../controller/loop/pass/connected-groups.ts';
import type { ControllerEvent } from '../../../../controller/loop/pass/controller.ts';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import type { StoredGroup, StorePort } from '../../../../controller/ports/store.ts';
import { UnderstudyError } from '../../../../controller/ports/understudy-error.ts';
import type { Status } from '../../../../crd/status.ts';
import { simSpec, units } from '../../../support/world/sim-group.ts';
import { calm, simClock, simNodes } from '../../../support/world/sim-ports.ts';
import { World } from '../../../support/world/world.ts';

/** A store in memory that holds one group, and lets a test wait for what is written. */
class OneGroupStore implements StorePort {
  status: Status = {};
  unknownToCrd: string | undefined;
  primary = 'a';
  touch: () => void = () => undefined;
  readonly #waits: { holds: (status: Status) => boolean; resolve: () => void }[] = [];

  async start(onChange: (key: string) => void): Promise<void> {
    this.touch = () => onChange('one');
  }

  keys(): readonly string[] {
    return ['one'];
  }

  get(): StoredGroup {
    const group = {
      apiVersion: 'understudy.dev/v1alpha1' as const,
      kind: 'FailoverGroup' as const,
      metadata: { name: 'one', generation: 1 },
      spec: { ...simSpec(['a', 'b']), primary: this.primary },
    };
    const { status, unknownToCrd } = this;
    return {
      key: 'one',
      group,
      status,
      version: '',
      ...(unknownToCrd === undefined ? {} : { unknownToCrd }),
    };
  }

  rejected(): undefined {
    return undefined;
  }

  async claim(): Promise<{ kind: 'done' }> {
    return { kind: 'done' };
  }

  async letGo(): Promise<{ kind: 'done' }> {
    return { kind: 'done' };
  }

  async writeStatus(_key: string, status: Status): Promise<{ kind: 'done' }> {
    this.status = status;
    for (const wait of this.#waits) if (wait.holds(status)) wait.resolve();
    return { kind: 'done' };
  }

  async stop(): Promise<void> {}

  until(holds: (status: Status) => boolean): Promise<void> {
    return new Promise((resolve) => (holds(this.status) ? resolve() : this.#waits.push({ holds, resolve })));
  }
}

const readyReason = (status: Status): string | undefined =>
  status.conditions?.find((condition) => condition.type === 'Ready')?.reason;

function controller(connect: ConnectGroup): {
  controller: Controller;
  store: OneGroupStore;
  world: World;
  events: ControllerEvent[];
} {
  const store = new OneGroupStore();
  const world = new World(['a', 'b'], units);
  const events: ControllerEvent[] = [];
  const made = new Controller({
    store,
    connect,
    clock: simClock(world),
    commandTimeoutMs: 500,
    probeMs: 5,
    emit: (event) => events.push(event),
  });
  return { controller: made, store, world, events };
}

test('status says why a group cannot be connected to, until that is fixed', async () => {
  let password: string | undefined;
  const nodes: { current: ReturnType<typeof simNodes> } = { current: new Map() };
  const {
    controller: made,
    store,
    world,
  } = controller(async () => {
    if (password === undefined) throw new UnderstudyError('SecretUnavailable', '/run/password is not there.');
    return [...nodes.current.values()];
  });
  nodes.current = simNodes(world, calm());
  await made.start();
  await store.until((status) => readyReason(status) === 'Unconnected');
  assert.match(store.status.conditions?.[0]?.message ?? '', /run\/password/);
  password = 'there now';
  store.touch();
  await store.until((status) => status.currentPrimary === 'a');
  await made.stop();
});

test('a fault in a pass is reported and does not end the loop', async () => {
  let broken = true;
  const nodes: { current: ReturnType<typeof simNodes> } = { current: new Map() };
  const {
    controller: made,
    store,
    world,
    events,
  } = controller(async () => {
    if (broken) throw new Error('a bug');
    return [...nodes.current.values()];
  });
  nodes.current = simNodes(world, calm());
  await made.start();
  await store.until((status) => readyReason(status) === 'Unconnected');
  broken = false;
  store.touch();
  await store.until((status) => status.currentPrimary === 'a');
  await made.stop();
  assert.ok(events.some((event) => event.kind === 'fault'));
});

test('a CRD that is older than the controller is told with the command that updates it', async () => {
  const nodes: { current: ReturnType<typeof simNodes> } = { current: new Map() };
  const { controller: made, store, world, events } = controller(async () => [...nodes.current.values()]);
  nodes.current = simNodes(world, calm());
  store.unknownToCrd = 'status.configNotSaved';
  await made.start();
  await store.until((status) => status.currentPrimary === 'a');
  await made.stop();
  const decided = events.find((event) => event.kind === 'decided');
  const problem = decided?.kind === 'decided' ? decided.situation.problem : undefined;
  assert.equal(problem?.reason, 'CrdTooOld');
  assert.match(problem?.message ?? '', /status\.configNotSaved\. .*kubectl apply -f \S+\.yaml$/);
});

test('a controller that is stopped during a handover records the new primary before it exits', async () => {
  const store = new OneGroupStore();
  const world = new World(['a', 'b'], units);
  const stopped = Promise.withResolvers<void>();
  const loop: Controller = new Controller({
    store,
    connect: async () => [...simNodes(world, calm()).values()],
    clock: simClock(world),
    commandTimeoutMs: 500,
    probeMs: 5,
    emit: (event) => {
      if (event.kind === 'decided') world.advance(100);
      if (event.kind === 'acted' && event.action.kind === 'handOver') stopped.resolve(loop.stop());
    },
  });
  await loop.start();
  await store.until((status) => readyReason(status) === 'Converged');
  store.primary = 'b';
  await stopped.promise;
  assert.equal(store.status.currentPrimary, 'b');
  assert.ok(store.status.outage?.endTime);
});
