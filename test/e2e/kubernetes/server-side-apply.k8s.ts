/** A GitOps tool applies the same manifest again and again. That must change nothing. */
import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import type { KubeObject } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { until } from '../../support/redis/until.ts';
import { ApiServer } from './api-server.ts';
import type { ClusterController } from './cluster-controller.ts';
import { FailoverStage, type NodeName } from './failover-stage.ts';

/** .ci/soak has a hundred. */
const times = process.env.UNDERSTUDY_PROOF === '1' ? 100 : 10;
const flags = ['--server-side', '--force-conflicts', '--field-manager=gitops', '--validate=false'];
let server: ApiServer;
let stage: FailoverStage;
let controller: ClusterController;

before(async () => {
  server = await ApiServer.start();
  await server.applyCrd();
});

after(() => server?.stop());

beforeEach(async () => {
  // Without hosts, a primary is set to refuse writes when alone only if being unreachable for long counts as a fence.
  const spec = { failover: { cooldownSeconds: 0, fencing: 'BestEffort' } };
  stage = await FailoverStage.raise({ kubeconfig: server.kubeconfig, spec });
  controller = stage.controller('one');
  await stage.untilLed('a');
});

afterEach(() => stage?.dispose());

/** As it stands in Git: what the server and the controller add is not in there. */
async function manifest(primary: 'a' | 'b'): Promise<string> {
  const { apiVersion, kind, metadata, spec } = await stage.call({ method: 'GET', path: stage.path });
  const { name, namespace } = metadata;
  const wanted = { ...(spec as object), primary };
  return `${JSON.stringify({ apiVersion, kind, metadata: { name, namespace }, spec: wanted })}\n`;
}

/** Resolves to how often it was applied: kubectl takes one document after the other. */
async function apply(text: string, count = 1): Promise<number> {
  const output = await server.kubectl(['apply', ...flags, '-f', '-'], text.repeat(count));
  return output.split('\n').filter((line) => line.endsWith('serverside-applied')).length;
}

/** Writes of the controller to groups, as it counts them itself. */
async function writes(): Promise<string[]> {
  const response = await fetch(`http://127.0.0.1:${await controller.httpPort()}/metrics`);
  const lines = (await response.text()).split('\n');
  return lines.filter(
    (line) =>
      /^understudy_api_requests_total\{method="(PUT|PATCH|POST|DELETE)"/.test(line) &&
      !line.includes('"leases"'),
  );
}

/** The last thing that a change of primary leads to: the new one refuses writes alone once its replica acknowledges. */
async function untilSettled(primary: NodeName): Promise<void> {
  const admin = await stage.server(primary).admin();
  await until(`${primary} refuses writes alone`, async () => {
    const [, shown] = (await admin.config('GET', 'min-replicas-to-write')) as string[];
    return shown === '1';
  });
  admin.disconnect();
  // At first a replica may be idle for longer than is tolerated: the primary is only now set to ping it every second.
  for (let before = ''; ;) {
    await stage.untilCalm(controller);
    await stage.probed(controller, 5, primary);
    const { metadata } = await stage.call({ method: 'GET', path: stage.path });
    if (metadata.resourceVersion === before) return;
    before = metadata.resourceVersion ?? '';
  }
}

/** The same manifest a hundred times, with a controller that probes the group meanwhile. */
async function assertNothingComesOfIt(text: string, primary: NodeName = 'a'): Promise<void> {
  await untilSettled(primary);
  const object = (): Promise<KubeObject> => stage.call({ method: 'GET', path: stage.path });
  const before = {
    object: await object(),
    writes: await writes(),
    marks: await stage.marks(),
    mark: controller.mark,
  };
  assert.equal(await apply(text, times), times);
  await stage.probed(controller, 3, 'a');
  await stage.probed(controller, 3, 'b');
  assert.deepEqual(await object(), before.object, 'not one field of the object, nor its version');
  assert.deepEqual(await writes(), before.writes, 'no write to the API server');
  assert.deepEqual(await stage.effects(controller, before.marks), [], 'no command that changes a Redis');
  const acted = controller.since(before.mark).filter(({ msg }) => msg === 'acted');
  assert.deepEqual(acted, [], 'no action');
  assert.ok((before.object.metadata.finalizers as readonly string[]).length > 0, 'it is claimed still');
}

describe(`the same manifest by server-side apply, ${times} times`, () => {
  test('in steady state: no write, no action', async () => {
    const text = await manifest('a');
    // The first time it takes the fields over: who owns them is written in the object.
    await apply(text);
    await assertNothingComesOfIt(text);
  });

  test('after a switchover that came by way of Git: no write, no action', async () => {
    const text = await manifest('b');
    await apply(text);
    await stage.untilLed('b');
    await assertNothingComesOfIt(text, 'b');
  });

  test('after a failover, while Git names the former primary: it is no order to go back', async () => {
    const text = await manifest('a');
    await apply(text);
    await stage.server('a').kill();
    await stage.untilStatus('b leads', ({ currentPrimary }) => currentPrimary === 'b');
    await stage.server('a').restart();
    await stage.untilLed('b');
    await assertNothingComesOfIt(text, 'b');
    assert.deepEqual(await stage.roles(), { a: 'slave', b: 'master' });
  });
});
