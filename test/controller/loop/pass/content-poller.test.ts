import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ContentPoller } from '../../../../controller/loop/pass/pollers/content-poller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { emptyMemory } from '../../../../reconcilers/facts/memory.ts';
import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import type { ContentResult } from '../../../../reconcilers/lineage/content.ts';
import { primaryView, replicaOf } from '../../../reconcilers/group-of.ts';
import { endless } from '../../../support/fakes/lifetime.ts';

const restarted = primaryView({ runId: 'second', replicationId: 'id-2', offset: 0 });
const disconnected = replicaOf('a', { link: 'down' });

function polled() {
  const jobs: (PromiseWithResolvers<ContentResult> & { signal: AbortSignal })[] = [];
  const compareWith: GroupNode['compareWith'] = (_, { signal }) => {
    const job = { ...Promise.withResolvers<ContentResult>(), signal };
    jobs.push(job);
    return job.promise;
  };
  const nodeOf = (name: string) => ({ name, endpoint: { host: name, port: 6379 }, compareWith }) as GroupNode;
  const nodes = new Map(['a', 'b'].map((name) => [name, nodeOf(name)]));
  const poller = new ContentPoller(endless());
  const stateAt = async (a: RedisView, b: RedisView) => {
    await setImmediate();
    const seen = Object.entries({ a, b }).map(([name, redis]) => ({
      name,
      redis,
      host: { state: 'none' } as const,
    }));
    return poller.take({ nodes, seen: { nodes: seen }, memory: emptyMemory, status: {} }).comparisons?.[0]
      ?.state;
  };
  return { jobs, stateAt };
}

test('servers whose histories relate them are not compared', async () => {
  assert.equal(await polled().stateAt(primaryView(), disconnected), undefined);
});

test('one comparison runs for a pair, and a rejection is its failure', async () => {
  const { jobs, stateAt } = polled();
  assert.equal(await stateAt(restarted, disconnected), 'running');
  assert.equal(await stateAt({ ...restarted, offset: 50 }, disconnected), 'running');
  jobs[0]?.reject(new Error('NOPERM'));
  assert.equal(await stateAt(restarted, disconnected), 'failed');
  assert.equal(jobs.length, 1);
});

test('a result does not count once either has restarted or the replica has moved', async () => {
  for (const [a, b] of [
    [{ ...restarted, runId: 'third' }, disconnected],
    [restarted, { ...disconnected, runId: 'other' }],
    [restarted, { ...disconnected, offset: 6_000 }],
  ] as const) {
    const { jobs, stateAt } = polled();
    await stateAt(restarted, disconnected);
    jobs[0]?.resolve({ state: 'equal' });
    assert.equal(await stateAt(restarted, disconnected), 'equal');
    assert.equal(await stateAt(a, b), 'running');
    assert.equal(jobs[0]?.signal.aborted, true);
  }
});

test('a difference outlasts a missed probe, since later writes would blur a second comparison', async () => {
  const { jobs, stateAt } = polled();
  await stateAt(restarted, disconnected);
  jobs[0]?.resolve({ state: 'different', isPrimaryUnchanged: true });
  assert.equal(await stateAt({ state: 'silent' }, disconnected), undefined);
  assert.equal(await stateAt(restarted, disconnected), 'different');
});

const promoted = primaryView({
  replicationId: 'id-3',
  previousReplicationId: disconnected.replicationId,
  previousEndOffset: 1,
});

test('beside a promoted node, a restarted primary is asked for writes until it has run one', async () => {
  const { jobs, stateAt } = polled();
  assert.equal(await stateAt(primaryView(), promoted), undefined);
  assert.equal(await stateAt(restarted, promoted), 'running');
  jobs[0]?.resolve({ state: 'different', isPrimaryUnchanged: true });
  assert.equal(await stateAt(restarted, { ...promoted, offset: 9_000 }), 'different');
  assert.equal(await stateAt({ ...restarted, unsavedChanges: 1 }, promoted), 'running');
  jobs[1]?.resolve({ state: 'different', isPrimaryUnchanged: false });
  assert.equal(await stateAt({ ...restarted, unsavedChanges: 2 }, promoted), 'different');
});
