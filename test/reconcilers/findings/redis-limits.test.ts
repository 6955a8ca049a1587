import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AttachedReplica } from '../../../reconcilers/facts/observation.ts';
import { redisFindings } from '../../../reconcilers/findings/redis-limits.ts';
import {
  type GroupOptions,
  groupOf,
  type NodeOptions,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const at = (host: string, port = 6379): AttachedReplica => ({
  host,
  port,
  state: 'online',
  offset: 1,
  lagSeconds: 0,
});

const attached = (replicas: readonly AttachedReplica[], ct101: NodeOptions = {}): GroupOptions => ({
  nodes: { ct100: { redis: primaryView({ replicas }) }, ct101 },
});

const listed = { reason: 'ReplicaNotInSpec', subject: 'ct100', severity: 'warning', message: '' } as const;

const cases: readonly (readonly [string, GroupOptions, RegExp])[] = [
  ['a stranger is named', attached([at('ct101'), at('10.0.0.9')]), /^ct100 has .* \(10\.0\.0\.9:6379\)/],
  [
    'a stranger beside a node behind NAT is one of two',
    attached([at('nat'), at('x')]),
    /\(among nat:6379, x:6379\)/,
  ],
  [
    'a stranger that replicates from the standby is reported',
    attached([at('ct101')], { redis: replicaOf('ct100', { chained: [at('x')] }) }),
    /^ct101 has .* \(x:6379\)/,
  ],
  [
    'an outage of the standby does not resolve the finding',
    { ...attached([at('x')], unreachableFor(60)), status: { findings: [listed] } },
    /\(x:6379\)/,
  ],
  ['a backup stream is no stranger', attached([at('ct101'), at('controller', 0)]), /^$/],
  ['a node under another address is no stranger', attached([at('nat', 7000)]), /^$/],
  ['the old connection of a node that reconnected is no stranger', attached([at('nat'), at('nat')]), /^$/],
  [
    'an unreachable node under another address is no stranger',
    attached([at('nat')], unreachableFor(3)),
    /^$/,
  ],
];

for (const [sentence, options, expected] of cases)
  test(sentence, () => {
    const group = groupOf(options);
    const found = redisFindings(group, group.nodes[0]).filter(({ reason }) => reason === 'ReplicaNotInSpec');
    assert.match(found.map(({ message }) => message).join('\n'), expected);
  });
