import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { LastSeen, NodeStatus, Status, Transition } from '../../crd/status.ts';
import { derive } from '../../reconcilers/facts/derive.ts';
import type { GroupFacts } from '../../reconcilers/facts/group-facts.ts';
import { isoTime } from '../../reconcilers/facts/iso-time.ts';
import type { NodeMemory, Progress } from '../../reconcilers/facts/memory.ts';
import type {
  HostView,
  PrimaryView,
  RedisView,
  ReplicaView,
  SnapshotDisk,
  UnitState,
} from '../../reconcilers/facts/observation.ts';
import type { Overrides } from '../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../reconcilers/facts/time/wall-clock.ts';
import type { ContentResult } from '../../reconcilers/lineage/content.ts';
import type { Ledger } from '../../reconcilers/lineage/history.ts';
import { ledgerAfter } from '../../reconcilers/lineage/update-ledger.ts';
import { plainUnit } from '../support/node/plain-unit.ts';
import { serverView } from '../support/world/server-view.ts';
import { simSpec, units } from '../support/world/sim-group.ts';

/** The time of every probe of these groups. */
export const now = Date.parse('2026-11-22T12:00:00.000Z');

/** The time so many seconds before that probe (after it: less than 0), as status has it. */
export const ago = (seconds: number): string => isoTime(now - seconds * 1000);

/** A healthy primary, but for `change`. */
export const primaryView = (change: Partial<PrimaryView> = {}): PrimaryView => ({
  ...serverView,
  role: 'primary',
  replicationId: 'id-1',
  offset: 5_000,
  replicas: [],
  ...change,
});

/** A healthy replica of the node of that name, but for `change`. */
export const replicaOf = (name: string, change: Partial<ReplicaView> = {}): ReplicaView => ({
  ...serverView,
  role: 'replica',
  replicationId: 'id-1',
  offset: 5_000,
  of: { host: name, port: 6379 },
  link: 'up',
  lastIoSeconds: 0,
  ...change,
});

/** A host whose programs are all in that state, but for `change`. */
export const machine = (
  state: UnitState,
  change: Partial<Extract<HostView, { state: 'answers' }>> = {},
): HostView => ({
  state: 'answers',
  bootId: 'boot',
  epoch: 3,
  redisUnit: plainUnit('redis-server.service', 'running'),
  units: units.map((name) => plainUnit(name, state)),
  lease: { state: 'armed', killAfterSeconds: 3 },
  ...change,
});

export interface NodeOptions {
  readonly redis?: RedisView;
  readonly host?: HostView;
  readonly pulled?: SnapshotDisk;
  readonly reachesPrimary?: boolean;
  /** What its comparison with ct100 has found. */
  readonly content?: ContentResult;
  readonly memory?: NodeMemory;
  /** The last probe of its previous process, which was a primary. The ledger has noted the restart. */
  readonly restartedFrom?: LastSeen;
  readonly recorded?: Partial<NodeStatus>;
}

/** A machine that answers nothing, and has not for so many seconds. */
export const unreachableFor = (seconds: number): NodeOptions => ({
  redis: { state: 'silent' },
  host: { state: 'silent' },
  memory: {
    hostUnreachableSince: now - seconds * 1000,
    redisDownSince: now - seconds * 1000,
    redisHeardAt: now - seconds * 1000,
  },
});

/** A Redis whose process has ended, on a host that answers. */
export const crashed: NodeOptions = {
  redis: { state: 'refused' },
  host: machine('running', { redisUnit: plainUnit('redis-server.service', 'failed') }),
};

/** A fence of a node in the spec: another machine switches it off. */
export const powerFence = {
  ssh: { host: 'power', port: 22, user: 'root' },
  command: ['pct', 'stop', '101'],
  confirm: { command: ['pct', 'status', '101'], stdout: 'stopped' },
};

/** The same for the machine of another name. */
export const fenceOf = (name: string) => ({
  ...powerFence,
  command: ['pct', 'stop', name],
  confirm: { command: ['pct', 'status', name], stdout: 'stopped' },
});

/** The part of the spec in which ct100 and ct101 each have a fence. */
export const withFences = {
  nodes: simSpec(['ct100', 'ct101'], 15).nodes.map((node) => ({ ...node, fence: fenceOf(node.name) })),
};

export interface GroupOptions {
  /** By node. ct100 and ct101 are always there; each further name is another healthy replica of ct100. */
  readonly nodes?: Readonly<Record<string, NodeOptions>>;
  readonly spec?: Partial<FailoverGroupSpec>;
  readonly failover?: Partial<FailoverGroupSpec['failover']>;
  readonly status?: Status;
  readonly overrides?: Overrides;
  readonly ledger?: Ledger;
  /** How far the open change has come in this process. */
  readonly progress?: Partial<Progress>;
}

function withRestart(
  ledger: Ledger,
  [name, { redis, restartedFrom: lastSeen }]: [string, NodeOptions],
): Ledger {
  if (lastSeen === undefined || redis?.state !== 'answers') return ledger;
  const { keys = redis.keys, aofBytes, replicationId, offset } = lastSeen;
  const run = { runId: 'previous run', since: 0, keys, aofBytes, position: { replicationId, offset } };
  return ledgerAfter(ledger, [{ name, data: redis, run, lastSeen }], []);
}

/** The facts of a healthy group, ct100 its primary in epoch 3, but for what `options` say. */
export function groupOf(options: GroupOptions = {}): GroupFacts {
  const { nodes = {}, status, overrides = {}, progress } = options;
  const names = [...new Set(['ct100', 'ct101', ...Object.keys(nodes)])];
  const spec = simSpec(names, 15);
  const isFirst = (name: string) => name === 'ct100';
  const known: Status = {
    epoch: 3,
    currentPrimary: 'ct100',
    lastRequestedPrimary: 'ct100',
    primaryReplicationId: 'id-1',
    nodes: names.map((name) => ({
      name,
      role: isFirst(name) ? 'primary' : 'replica',
      reachable: true,
      lease: { state: 'armed', seconds: 15, refusesAll: true, killAfterSeconds: 3 },
      ...(isFirst(name) ? {} : { inSync: true }),
      ...nodes[name]?.recorded,
    })),
    ...status,
  };
  const begun = { epoch: known.transition?.epoch ?? 0, decidedAt: now, handedOver: false };
  const ledger = Object.entries(nodes).reduce(withRestart, options.ledger ?? []);
  return derive({
    spec: { ...spec, ...options.spec, failover: { ...spec.failover, ...options.failover } },
    generation: 1,
    overrides,
    status: known,
    observation: {
      nodes: names.map((name) => ({
        name,
        redis: nodes[name]?.redis ?? (isFirst(name) ? primaryView() : replicaOf('ct100')),
        host: nodes[name]?.host ?? machine(isFirst(name) ? 'running' : 'stopped'),
        pulled: nodes[name]?.pulled,
        reachesPrimary: nodes[name]?.reachesPrimary === true,
      })),
      comparisons: Object.entries(nodes).flatMap(([replica, { content }]) =>
        content === undefined ? [] : [{ ...content, replica, primary: 'ct100' }],
      ),
    },
    memory: {
      nodes: Object.fromEntries(names.map((name) => [name, nodes[name]?.memory ?? {}])),
      ...(ledger.length === 0 ? {} : { ledger }),
      ...(progress === undefined ? {} : { progress: { ...begun, persisted: [], unknowns: 0, ...progress } }),
    },
    now,
    wall: agreedWall,
  });
}

/** The record of a switchover from ct100 to ct101 that is under way. */
export const openSwitchover = (change: Partial<Transition> = {}): Status => ({
  epoch: 4,
  transition: {
    kind: 'Switchover',
    from: 'ct100',
    to: 'ct101',
    epoch: 4,
    fromEpoch: 3,
    step: 'StopUnits',
    cause: 'Requested',
    startTime: ago(2),
    ...change,
  },
});

/** A machine that has been unreachable for so long, and that no replica has acknowledged to since. */
export const cutOff = (seconds: number): NodeOptions => {
  const { memory, ...rest } = unreachableFor(seconds);
  const aloneSince = now - seconds * 1000;
  const ended = { until: aloneSince, isOver: true };
  const last = { ct100: ended, ct101: ended, ct102: ended };
  return { ...rest, memory: { ...memory, aloneSince, replicaContact: last, reception: last } };
};
