/** Which group plays which cases, and when. */
import { released } from '../cluster/layout.ts';
import { PodGroup } from '../pod-group.ts';
import {
  fullPrimary,
  otherSecret,
  scaledDownPrimary,
  scaling,
  smallMaxmemory,
  startSettings,
} from './edits.ts';
import { firstAof, killedInFirstAof, killedInRollout } from './first-aof.ts';
import { drainedNode, lostNode, partitionOfPrimary, partitionOfThree, partitionWithLeader } from './nodes.ts';
import { apiAway, noController, recoveredKey, unreachableDns } from './outages.ts';
import {
  alpine,
  assignedUser,
  assignedUserId,
  bothDeleted,
  damagedAof,
  eviction,
  killedPod,
  restartedSidecar,
  reusedAddress,
  slowReload,
  table,
} from './pods.ts';
import type { PodEvent } from './scene.ts';
import { issue, tlsRenewal, tlsTurnedOff, tlsTurnedOn, tlsValues } from './tls.ts';
import { applyExample, chartUpgrade, controllerUpgrade, exampleUpgrade } from './upgrade.ts';

export interface GroupKind {
  readonly name: string;
  /** `namespace` is new. */
  install(namespace: string): Promise<PodGroup>;
}

/** Cases that one group plays in turn. */
export interface Lane {
  readonly kind: GroupKind;
  readonly neighbour?: GroupKind;
  readonly events: Readonly<Record<string, PodEvent>>;
}

function fromChart(name: string, values: object = {}, labels: object = {}): GroupKind {
  const install = async (namespace: string): Promise<PodGroup> => {
    const group = await PodGroup.prepare(namespace, labels);
    if ('tls' in values) group.logins = [(await issue(group)).login];
    await group.helm({ existingSecret: 'redis-auth', ...values });
    return group;
  };
  return { name, install };
}

const releasedChart: GroupKind = {
  name: 'released-chart',
  install: async (namespace) => {
    const group = await PodGroup.prepare(namespace);
    await group.helm({ existingSecret: 'redis-auth' }, { checkout: released });
    return group;
  },
};

const releasedExample: GroupKind = {
  name: 'released-example',
  install: async () => {
    // The example names its namespace.
    const group = await PodGroup.prepare('redis');
    await applyExample(group, released);
    return group;
  },
};

const onTwoNodes = { key: 'kubernetes.io/hostname', operator: 'In', values: ['node-1', 'node-2'] };
const nodeAffinity = {
  requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [onTwoNodes] }] },
};

/** Played under the released controller, which it replaces. */
export const first: Lane = {
  kind: releasedChart,
  neighbour: releasedExample,
  events: { upgrade: controllerUpgrade },
};

/** These disturb no other group, so they play side by side. */
export const sideBySide: readonly Lane[] = [
  { kind: releasedChart, events: { upgrade: chartUpgrade } },
  { kind: releasedExample, events: { upgrade: exampleUpgrade } },
  ...Object.entries({
    'first-aof': firstAof,
    'killed-in-first-aof': killedInFirstAof,
    'killed-in-rollout': killedInRollout,
  }).map(([name, event]) => ({
    kind: { ...releasedChart, name },
    events: { [name]: event },
  })),
  {
    kind: fromChart('tls', tlsValues),
    events: { 'tls-renewal': tlsRenewal, 'tls-turned-off': tlsTurnedOff },
  },
  { kind: fromChart('plain'), events: { 'tls-turned-on': tlsTurnedOn, eviction } },
  { kind: fromChart('slow'), events: { 'restarted-sidecar': restartedSidecar, 'slow-reload': slowReload } },
  { kind: fromChart('rdb', { appendonly: false }), events: { ...table, 'both-deleted': bothDeleted } },
  { kind: fromChart('aof'), events: { ...table, 'damaged-aof': damagedAof } },
  {
    kind: fromChart('edited'),
    events: { scaling, 'scaled-down-primary': scaledDownPrimary, 'other-secret': otherSecret },
  },
  {
    kind: fromChart('small', { maxmemory: '64mb' }),
    events: {
      'full-primary': fullPrimary,
      'small-maxmemory': smallMaxmemory,
      'start-settings': startSettings,
    },
  },
  {
    kind: fromChart('lost'),
    neighbour: fromChart('neighbour'),
    events: { 'reused-address': reusedAddress, 'killed-pod': killedPod },
  },
  { kind: fromChart('alpine', { image: 'redis:8-alpine' }), events: { alpine } },
  {
    kind: fromChart('assigned', { omitUserIds: true }, { 'assigned-user': String(assignedUserId) }),
    events: { 'assigned-user': assignedUser },
  },
];

/** These disturb the whole cluster, so they play one at a time. */
export const alone: readonly Lane[] = [
  {
    kind: fromChart('three', { replicas: 3, affinity: { nodeAffinity } }),
    events: { 'partition-of-three': partitionOfThree },
  },
  {
    // Without a cooldown, each failover is as quick as a first one.
    kind: fromChart('pair', { spec: { failover: { cooldownSeconds: 0 } } }),
    events: {
      'silent-dns': unreachableDns,
      'recovered-key': recoveredKey,
      'no-controller': noController,
      'api-away': apiAway,
      partition: partitionOfPrimary,
      'partition-with-leader': partitionWithLeader,
      'drained-node': drainedNode,
      'lost-node': lostNode,
    },
  },
];
