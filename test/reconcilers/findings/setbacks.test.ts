import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withMemory } from '../../../reconcilers/facts/derive.ts';
import { persistenceFindings } from '../../../reconcilers/findings/persistence.ts';
import { redisFindings } from '../../../reconcilers/findings/redis-limits.ts';
import { setbackFindings } from '../../../reconcilers/findings/setbacks.ts';
import { noteProbe } from '../../../reconcilers/note-probe.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { groupOf, machine, type NodeOptions, primaryView, replicaOf } from '../group-of.ts';

type Probe = { readonly ct100?: NodeOptions; readonly ct101?: NodeOptions };

function reasonsAfter(probes: readonly Probe[]): string[] {
  let group = groupOf();
  for (const { ct100, ct101 } of probes) {
    const probed = groupOf({
      nodes: { ct100: ct100 ?? {}, ct101: { ...ct101, memory: group.memory.nodes.ct101 ?? {} } },
    });
    group = withMemory(probed, noteProbe(probed));
  }
  return [...setbackFindings(group), ...persistenceFindings(group), ...redisFindings(group, undefined)].map(
    ({ reason }) => reason,
  );
}

const standby = (view: object): Probe => ({ ct101: { redis: replicaOf('ct100', view) } });
const restarted = (restarts: number): Probe => ({
  ct101: {
    host: machine('stopped', { redisUnit: { ...plainUnit('redis-server.service', 'running'), restarts } }),
  },
});
const pod =
  (view: object) =>
  (run: number): Probe => ({
    ct101: { host: { state: 'none' }, redis: replicaOf('ct100', { runId: `run-${run}`, ...view }) },
  });
const served =
  (...ports: number[]) =>
  (fullResyncs: number): Probe => {
    const replicas = ports.map(
      (port) => ({ host: 'ct101', port, state: 'syncing', offset: 0, lagSeconds: 0 }) as const,
    );
    return { ...standby({ link: 'syncing' }), ct100: { redis: primaryView({ fullResyncs, replicas }) } };
  };

const cases: readonly (readonly [string, readonly Probe[], ...string[]])[] = [
  ['systemd restarts Redis three times', [7, 8, 9, 10].map(restarted), 'RedisCrashLooping'],
  ['systemd restarts Redis twice', [7, 8, 9].map(restarted)],
  ['a pod restarts three times', [0, 1, 2, 3].map(pod({})), 'RedisCrashLooping'],
  ['a pod announces each of its stops', [0, 1, 2, 3].map(pod({ isStopping: true }))],
  [
    'each full resync holds for a moment',
    ['syncing', 'up', 'syncing', 'up', 'syncing', 'up'].map((link) => standby({ link })),
    'ResyncFailing',
  ],
  ['a full resync begins anew between probes', [4, 5, 6].map(served(6379)), 'ResyncFailing'],
  ['backups run during one long resync', [4, 5, 6, 7].map(served(6379, 0))],
  ['an AOF rewrite has failed', [standby({ isAofRewriteFailing: true })], 'AofRewriteFailing'],
  ['a save of a megabyte takes minutes', [standby({ childSeconds: 200, usedMemoryBytes: 1e6 })], 'SaveStuck'],
  ['a save of a gigabyte takes minutes', [standby({ childSeconds: 200, usedMemoryBytes: 1e9 })]],
  ['an fsync is delayed', [standby({}), standby({ delayedFsyncs: 1 })], 'AofFsyncSlow'],
  ['a connection is rejected', [standby({}), standby({ rejectedConnections: 1 })], 'ConnectionsRejected'],
  ['the counters are old', Array(2).fill(standby({ delayedFsyncs: 5, rejectedConnections: 5 }))],
];

for (const [what, probes, ...reasons] of cases)
  test(`${reasons[0] ?? 'nothing'} is reported when ${what}`, () =>
    assert.deepEqual(reasonsAfter(probes), reasons));
