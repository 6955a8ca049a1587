import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import type { KubeObject } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { claimOn, holdMs } from '../../../controller/adapters/stores/kubernetes/shards/claim.ts';
import {
  leaseName,
  shardedName,
  shardOf,
} from '../../../controller/adapters/stores/kubernetes/shards/shard.ts';
import { mayHaveLeader } from '../../../controller/commands/access/cluster/cluster-access.ts';
import { manifest, run } from '../../../deploy/release/project.ts';
import type { LogLine } from '../../support/controller/controller-log.ts';
import { until } from '../../support/redis/until.ts';
import { may } from './access-review.ts';
import { ApiServer } from './api-server.ts';
import { ClusterController } from './cluster-controller.ts';
import { FailoverStage, reasonOf } from './failover-stage.ts';
import { Installation } from './installation.ts';

let server: ApiServer;
before(async () => {
  server = await ApiServer.start();
  await server.applyCrd();
});
after(() => server.stop());

const patience = { timeoutMs: 60_000, everyMs: 100 };
const gone = ({ msg }: LogLine): boolean => msg === 'group gone';
const label = (stage: FailoverStage, shard: string): Promise<KubeObject> =>
  stage.patch({ metadata: { labels: { shard } } });
const objectOf = (stage: FailoverStage): Promise<KubeObject> =>
  stage.call({ method: 'GET', path: stage.path });
const holderOf = async (stage: FailoverStage): Promise<string | undefined> =>
  claimOn(await objectOf(stage)).holder;
const untilWaiting = (stage: FailoverStage): Promise<unknown> =>
  stage.untilStatus('the group waits', (status) => reasonOf(status, 'Ready') === 'ShardHandover');

const untilUnselected = (stage: FailoverStage): Promise<unknown> =>
  stage.untilStatus('no shard has the group', (status) => reasonOf(status, 'Ready') === 'NoShard');

async function onStage(play: (stage: FailoverStage) => Promise<void>): Promise<void> {
  const stage = await FailoverStage.raise({ kubeconfig: server.kubeconfig });
  try {
    await label(stage, 'one');
    await play(stage);
  } finally {
    await stage.dispose();
  }
}

interface Shards {
  readonly stage: FailoverStage;
  readonly old: ClusterController;
  readonly next: ClusterController;
}

/** `old` manages the group. Both shards have their Lease in one namespace. */
const withShards = (play: (shards: Shards) => Promise<void>, selector = 'shard=two'): Promise<void> =>
  onStage(async (stage) => {
    const old = stage.controller('old', { selector: 'shard=one' });
    await stage.untilLed('a');
    await stage.untilCalm(old);
    const next = stage.controller('next', { selector });
    await next.leads();
    await play({ stage, old, next });
  });

/** Moves the group under writers while `old` is as `disturb` leaves it. The new shard then switches over. */
async function move(
  { stage, old, next }: Shards,
  steps: { readonly disturb: () => Promise<unknown>; readonly recover?: () => Promise<unknown> },
): Promise<void> {
  const traffic = await stage.traffic();
  const marks = await stage.marks();
  await steps.disturb();
  await stage.patchSpec({ primary: 'b' });
  await stage.untilLed('b');
  await steps.recover?.();
  await stage.probed(next, 1, 'b');
  assert.equal(await holderOf(stage), shardOf('shard=two', stage.namespace).id);
  assert.notDeepEqual(await stage.effects(next, marks), []);
  // Neither a late command nor the clean-up of a deleted group.
  assert.deepEqual(await stage.effects(old, marks), []);
  assert.equal(await stage.lost(traffic, 'b'), 0);
}

async function waitsUntouched({ stage, next }: Shards): Promise<void> {
  await untilWaiting(stage);
  assert.deepEqual(await stage.effects(next), []);
}

/** Resolves when the shard has renewed its Lease, every 2 s, for longer than an unconfirmed claim lasts. */
async function outlastHold(stage: FailoverStage, selector: string): Promise<void> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${stage.namespace}/leases/${shardedName(leaseName, selector)}`;
  const versions = new Set<unknown>();
  const isOutlasted = async (): Promise<boolean> =>
    versions.add((await stage.call({ method: 'GET', path })).metadata.resourceVersion).size >
    holdMs / 2_000 + 2;
  await until('renewals of the Lease', isOutlasted, { timeoutMs: 120_000, everyMs: 500 });
}

describe('Shards', { concurrency: 4 }, () => {
  test('a frozen shard loses a relabelled group after a reported wait, and changes nothing when it resumes', () =>
    withShards((shards) =>
      move(shards, {
        disturb: async () => {
          shards.old.signal('SIGSTOP');
          await label(shards.stage, 'two');
          await waitsUntouched(shards);
        },
        recover: async () => {
          const { mark } = shards.old;
          shards.old.signal('SIGCONT');
          await shards.old.leads(mark);
        },
      }),
    ));

  test('a dead shard loses a relabelled group after a reported wait, even if the edit drops the claim', () =>
    withShards((shards) =>
      move(shards, {
        disturb: async () => {
          await shards.old.kill();
          await shards.stage.patch({ metadata: { labels: { shard: 'two' }, annotations: null } });
          await waitsUntouched(shards);
        },
      }),
    ));

  test('with overlapping selectors the holder keeps the group until it is gone', () =>
    withShards(async ({ stage, old, next }) => {
      await next.line('the overlap', ({ msg }) => msg === 'selectors overlap');
      await stage.patchSpec({ primary: 'b' });
      await stage.untilLed('b');
      assert.deepEqual(await stage.effects(next), []);
      await old.kill();
      await untilWaiting(stage);
      await stage.patchSpec({ primary: 'a' });
      await stage.untilLed('a');
    }, 'shard in (one,two)'));

  test('a live shard releases a relabelled group without touching its nodes or Services', () =>
    withShards(async (shards) => {
      const { stage, old } = shards;
      const path = `/api/v1/namespaces/${stage.namespace}/services/pair-primary`;
      const service = await stage.call({ method: 'GET', path });
      await move(shards, { disturb: () => label(stage, 'two') });
      await old.line('the release', gone);
      assert.equal((await stage.call({ method: 'GET', path })).metadata.uid, service.metadata.uid);
      await label(stage, 'none');
      await until('the claim to be released', async () => (await holderOf(stage)) === '', patience);
    }));

  test('a group that loses its label while its shard is down is not left Ready, and a shard takes it again', () =>
    withShards(async ({ stage, old }) => {
      await old.stop();
      await label(stage, 'none');
      stage.controller('restarted', { selector: 'shard=one' });
      await untilUnselected(stage);
      assert.equal(await mayHaveLeader(stage.access, await objectOf(stage)), false);
      await label(stage, 'two');
      await stage.patchSpec({ primary: 'b' });
      await stage.untilLed('b');
    }));

  test('a controller without a selector does not keep a shard from switching over', () =>
    withShards(async ({ stage }) => {
      const stray = stage.controller('stray');
      await stray.line('the owner', ({ detail = '' }) => detail.startsWith('Another controller'));
      await stage.patchSpec({ primary: 'b' });
      await stage.untilLed('b');
      await stage.untilStatus('the group is ready', (status) => reasonOf(status, 'Ready') === 'Converged');
      const writes = async (): Promise<string[]> =>
        (await (await fetch(`http://127.0.0.1:${await stray.httpPort()}/metrics`)).text())
          .split('\n')
          .filter((line) => /method="PUT".*failovergroups/.test(line));
      const before = await writes();
      await outlastHold(stage, 'shard=one');
      assert.notDeepEqual(before, []);
      assert.deepEqual(await writes(), before);
      assert.deepEqual(await stage.effects(stray), []);
    }));

  test('a selector that the API server rejects ends the controller with exit code 2', () =>
    onStage(async (stage) => {
      const typo = stage.controller('typo', { selector: 'shard in (a' });
      await typo.line('the error', ({ msg }) => msg.includes('--selector'));
      assert.equal((await typo.ended).code, 2);
    }));

  test('a group relabelled during a switchover gets commands from one shard after the other, and loses no write', () =>
    withShards(async ({ stage, old, next }) => {
      const traffic = await stage.traffic();
      const begun = old.line('the record', ({ action }) => action === 'record', { mark: old.mark });
      await stage.patchSpec({ primary: 'b' });
      await begun;
      await label(stage, 'two');
      await stage.probed(next, 1, 'b');
      await stage.untilLed('b');
      await stage.patchSpec({ primary: 'a' });
      await stage.untilLed('a');
      const [earlier, later] = [await stage.effects(old), await stage.effects(next)];
      const interleaved = earlier.filter((one) =>
        later.some(({ node, id }) => node === one.node && id < one.id),
      );
      assert.deepEqual(interleaved, []);
      assert.equal(await stage.lost(traffic, 'a'), 0);
    }));

  test('a shard keeps its groups at rest, its standby takes them over, and commands find its Lease', () =>
    withShards(async ({ stage, old }) => {
      const standby = stage.controller('standby', { selector: 'shard=one' });
      await standby.follows();
      await outlastHold(stage, 'shard=one');
      assert.deepEqual(old.lines.filter(gone), []);
      assert.equal(await mayHaveLeader(stage.access, await objectOf(stage)), true);
      await old.stop();
      await stage.patchSpec({ primary: 'b' });
      await stage.untilLed('b');
      await stage.deleteGroup();
      await until('the group to be deleted', () => stage.isGone(), patience);
    }));
});

function release(namespace: string, selector: string): Installation {
  const chart = join(server.folder, `understudy-${manifest.version}.tgz`);
  const values = ['--set', 'crds.enabled=false', '--set-literal', `selector=${selector}`];
  const text = run(
    '.cache/conda/helm/bin/helm',
    ['template', 'understudy', chart, '-n', namespace, ...values],
    {
      KUBECONFIG: '/dev/null',
    },
  );
  return Installation.of(
    server,
    parseAllDocuments(text).flatMap((document) => document.toJS() ?? []),
  );
}

test('two Helm releases manage disjoint groups and move one with only the rights that the chart grants', (context) =>
  onStage((first) =>
    onStage(async (second) => {
      run(process.execPath, ['deploy/release/main.ts', '--out', server.folder, '--only', 'chart']);
      await label(first, 'red');
      await label(second, 'blue');
      const start = async (namespace: string, selector: string): Promise<ClusterController> => {
        const installation = release(namespace, selector);
        await installation.apply();
        const wish = { verb: 'update', group: 'coordination.k8s.io', resource: 'leases', namespace };
        const user = { name: installation.user };
        assert.equal(await may(server.kubeconfig, user, { ...wish, name: 'understudy-controller' }), false);
        const controller = new ClusterController(await installation.controllerOptions(namespace));
        context.after(() => controller.kill());
        return controller;
      };
      const [red, blue] = [await start('red', 'shard=red'), await start('blue', 'shard in (blue,green)')];
      await Promise.all([first.untilLed('a'), second.untilLed('a')]);
      assert.equal(await holderOf(first), shardOf('shard=red', 'red').id);
      assert.deepEqual(red.lines.filter(second.own(() => true)), []);
      assert.deepEqual(blue.lines.filter(first.own(() => true)), []);
      const path = `/api/v1/namespaces/red/secrets/${shardedName('understudy-passwords', 'shard=red')}`;
      assert.equal(Object.keys((await first.call({ method: 'GET', path })).data ?? {}).length, 1);
      await label(first, 'none');
      await untilUnselected(first);
      assert.equal(await holderOf(first), '');
      await label(first, 'green');
      await first.patchSpec({ primary: 'b' });
      await first.untilLed('b');
      assert.doesNotMatch(JSON.stringify([red.lines, blue.lines]), /forbidden/i);
    }),
  ));
