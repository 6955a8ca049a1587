import type { NodeSpec } from '../../crd/failover-group.ts';
import type { Fence, FencingProof, LastSeen, NodeStatus } from '../../crd/status.ts';
import type { ContentComparison } from '../lineage/content.ts';
import type { Ledger } from '../lineage/history.ts';
import type { Finding } from '../reasons.ts';
import type { InForce } from './in-force.ts';
import type { FenceMemory, NodeMemory, Progress } from './memory.ts';
import {
  type HostView,
  type Observation,
  type PrimaryView,
  type RedisView,
  type RehearsalView,
  type ReplicaView,
  type ServerView,
  type SnapshotDisk,
  unitsOn,
} from './observation.ts';
import type { KnownIntegrity } from './replication/integrity.ts';
import { epochOf, type Situation } from './situation.ts';
import type { Absence } from './time/observed-time.ts';

/** Everything that a reconcile pass knows about one node, from its probe, the spec, status and memory. See `derive`. */
export interface NodeFacts {
  readonly name: string;
  /** undefined: the node was taken out of the spec, and status still names it. */
  readonly spec: NodeSpec | undefined;
  readonly redis: RedisView;
  /** When (ms) the reply of Redis arrived. undefined: by the end of the probe. */
  readonly redisAt: number | undefined;
  /** Has no `redisUnit` if Redis runs outside that unit. */
  readonly host: HostView;
  /**
   * The node's preserved snapshots that the controller has fetched and stores. undefined: it has no storage for them.
   */
  readonly pulled: SnapshotDisk | undefined;
  /** Its Redis is not run by spec.redis.unit, or was not when it last answered. */
  readonly runsOutsideUnit: boolean;
  /** Redis is about to stop there, and may wait for that until another node is primary. */
  readonly isLeaving: boolean;
  readonly isDrained: boolean;
  /** Its Redis answers with replica-priority 0. */
  readonly isNeverPromoted: boolean;
  /** The controller runs on this node's machine. */
  readonly hasController: boolean;
  /** `redis` if it is usable, and the same narrowed to each role. Otherwise undefined. */
  readonly data: ServerView | undefined;
  readonly primary: PrimaryView | undefined;
  readonly replica: ReplicaView | undefined;
  /** The name of the node that it replicates from, or tries to. See `followedNode`. */
  readonly follows: string | undefined;
  /**
   * Whether it heard its primary just now. The link's state is no proof: it stays up for a minute after a power loss.
   */
  readonly hearsPrimary: boolean;
  /** Its replication link has stalled, but its host has just opened a new TCP connection to that primary. */
  readonly reachesPrimary: boolean;
  /** No name server answers for its host name. */
  readonly isDnsUnreachable: boolean;
  /** The name of its primary, if it is a connected replica that has all data, up to `spec.failover.maxLagBytes`. */
  readonly inSyncWith: string | undefined;
  /** The comparison of its keys with those of the primary that it replicates from, if there is one. */
  readonly content: ContentComparison | undefined;
  /** Whether it applied every write up to its offset. */
  readonly integrity: KnownIntegrity | undefined;
  /** A replica that is no node of the group is attached to it, or was when it was last seen. */
  readonly hasOutsideReplica: boolean;
  /**
   * Its config files have just been read, and would give it another role at the next start. undefined:
   * nothing was read.
   */
  readonly startsInOldRole: boolean | undefined;
  /** The group's units that are active there, and not behind their gates; undefined: its host does not say. */
  readonly activeUnits: readonly string[] | undefined;
  /** Those of `activeUnits` that have ended, while their programs may still run in a container. They start nowhere. */
  readonly stopsInDoubt: readonly string[];
  /** While its host is unreachable: the units that may run there even after its lease has expired. */
  readonly uncontainedUnits: readonly string[];
  readonly memory: NodeMemory;
  /** The node's entry in `status.nodes`. */
  readonly recorded: NodeStatus | undefined;
  /** The state of its power fence (STONITH). undefined: it has none. */
  readonly powerFence: FenceMemory | undefined;
  /** Its entry in `status.fences`: the recorded proof that it was fenced. */
  readonly fence: Fence | undefined;
  /**
   * The node as a primary, when it was last seen alive: by this process, or by the one that began the change under way.
   */
  readonly lastSeen: LastSeen | undefined;
  /** The proof that the whole node is off. */
  readonly off: FencingProof | undefined;
}

export interface GroupFacts
  extends Pick<Situation, 'spec' | 'generation' | 'overrides' | 'status' | 'memory' | 'now' | 'wall'> {
  /** When the probe began (ms). */
  readonly begunAt: number;
  /** By when (ms) the probe had been sent to every host. */
  readonly askedAt: number;
  /** The periods in which the controller was not running: see `observedMs`. */
  readonly absences?: readonly Absence[] | undefined;
  /** The group's units that an operator keeps stopped. */
  readonly held: readonly InForce[];
  readonly drained: readonly InForce[];
  /** By node: the results of the programs' `check` units and the hashes of their `sameFiles`, if just reported. */
  readonly rehearsals: Readonly<Record<string, RehearsalView>>;
  /** The results of the controller's background work, such as backups, heartbeats and fence checks. */
  readonly reports: Omit<Observation, 'nodes'>;
  readonly problem: Finding | undefined;
  readonly commandOptions: readonly string[] | undefined;
  /** Why the plan is not carried out, for messages: 'the group is paused'. undefined: it is carried out. */
  readonly whyIdle: string | undefined;
  /** In the order of the spec. */
  readonly nodes: readonly NodeFacts[];
  /** This process's progress with `status.transition`. undefined if there is none, or if another process began it. */
  readonly progress: Progress | undefined;
}

export function othersThan(nodes: readonly NodeFacts[], { name }: Pick<NodeFacts, 'name'>): NodeFacts[] {
  return nodes.filter((node) => node.name !== name);
}

/** The lineage of replication IDs: from memory or, in a new process, from status. */
export const ledgerOf = ({ memory, status }: Pick<GroupFacts, 'memory' | 'status'>): Ledger =>
  memory.ledger ?? status.lineage ?? [];

/** Returns the role that a controller has stored on the host for Redis's next start. Epoch 0 is only a default. */
export const assignmentOf = ({ host }: NodeFacts): Extract<HostView, { state: 'answers' }>['assignment'] =>
  host.state === 'answers' && host.assignment?.epoch !== 0 ? host.assignment : undefined;

/**
 * `activeUnits` without those that only have a queued systemd job. They have not run, and the job may even be a stop.
 */
export const startedUnits = ({ activeUnits = [], host }: NodeFacts): string[] =>
  activeUnits.filter((name) => !unitsOn(host).some((unit) => unit.name === name && unit.isQueued === true));

const epochOn = (host: HostView): number =>
  host.state === 'answers' ? Math.max(host.epoch, host.assignment?.epoch ?? 0) : 0;

/**
 * The highest epoch known anywhere: a lost status file must not restart the count. A host shows its epoch at
 * each probe, a Redis server only when it refuses a command.
 */
export function highestEpoch({ nodes, status }: Pick<GroupFacts, 'nodes' | 'status'>): number {
  // safeguard: newer-epoch
  const seen = nodes.map(({ host, memory }) => Math.max(epochOn(host), memory.newerEpoch ?? 0));
  return Math.max(epochOf(status), ...seen);
}

/**
 * Returns the epoch that an operator's `accept-data-of` must name. If status is lost, the hosts still know the epoch.
 * Example: the group's file still contains `a@0`, which chose the first primary. That must not choose node a again.
 */
export function askedEpoch(group: Pick<GroupFacts, 'nodes' | 'status'>): number {
  const { status } = group;
  return status.currentPrimary === undefined ? highestEpoch(group) : epochOf(status);
}
