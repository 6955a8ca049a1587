import type { PreservedSnapshot, Status } from '../../crd/status.ts';
import type { FailedLogins, ServerView } from '../../reconcilers/facts/observation.ts';
import type { ContentResult, SnapshotContent } from '../../reconcilers/lineage/content.ts';
import type { LoadedConfig } from '../../reconcilers/plan/settings/config-rewrite.ts';
import type { ClientPort } from './client.ts';
import type { Clock } from './clock.ts';
import type { BulkClient, DirectClient, OtherLogin } from './direct-client.ts';
import type { FencePort } from './fence.ts';
import type { HostPort, PulledSnapshotsPort, StartRecord } from './host.ts';
import type { PresencePort } from './presence.ts';
import type { RdbStream, StreamRange } from './rdb-stream.ts';
import type { Endpoint, RedisNodePort, Reply, UserAccessPort } from './redis-node.ts';

/** Tests a login over a new connection, which changes nothing and is closed afterwards. */
export interface NewLogin<Fault> {
  /**
   * Resolves with the fault that a probe would get after a reconnect, or undefined if the login works. Never rejects.
   */
  attempt(): Promise<Fault | undefined>;
  /** Equal for SSH logins of the same user with the same keys, in any group. One attempt answers for them all. */
  readonly id?: string;
}

export type NewLogins = {
  readonly [Part in keyof FailedLogins]?: NewLogin<NonNullable<FailedLogins[Part]>>;
};

export interface ComparisonRequest {
  /** The replica has become a primary, whose keys keep changing. None is read, and the result is `different`. */
  readonly isPromoted?: boolean;
  readonly replicaRunId: string;
  readonly primaryRunId: string;
  readonly signal: AbortSignal;
}

export type AofSizes = Required<Pick<ServerView, 'aofBytes' | 'aofBaseBytes'>>;

/** The AOFs of a replica and its primary at the last probe that showed both at one offset. */
export interface SinceInSync {
  /** Unix time (ms), no later than that probe. */
  readonly time: number;
  readonly replica: AofSizes;
  readonly primary: AofSizes;
  /** What the replica has appended since. */
  readonly appendedBytes: number;
}

export interface SnapshotRequest {
  readonly snapshot: PreservedSnapshot;
  readonly nodes: readonly GroupNode[];
  readonly primaryRunId: string;
  readonly signal: AbortSignal;
}

/** A client in a server's CLIENT LIST. */
export interface ClientConnection {
  readonly id: number;
  /** host:port, as the server sees it. */
  readonly address: string;
  readonly host: string;
  /** It comes from the server's own machine. */
  readonly isLocal: boolean;
  /** What its last command was. */
  readonly use: 'write' | 'transaction' | 'other';
}

/** The connections to a node: its Redis and, if the spec gives a way to the machine, its host. */
export interface GroupNode {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly redis: RedisNodePort;
  /** Passes on what status has about the node: the group's ID, earlier addresses, and a first AOF. */
  readonly noteRecord?: (status: Status) => void;
  /** Whether that status lists the node in `firstAofs`. */
  readonly awaitsFirstAof?: () => boolean;
  readonly isDnsUnreachable?: () => boolean;
  /** A client like those of the group's programs. Absent: this kind of node has none. */
  readonly client?: () => ClientPort;
  /** The clients of its Redis, without Understudy's own. undefined: Redis did not list them. Never rejects. */
  readonly connections?: () => Promise<readonly ClientConnection[] | undefined>;
  /** A client for an operator's commands on single keys. */
  readonly direct?: (login?: OtherLogin) => DirectClient;
  /** Connects a pipeline for reading or writing many keys. */
  readonly bulk?: (login?: OtherLogin) => Promise<BulkClient>;
  /** Streams an RDB of its data, as in a full resync. With `range`: that part of its replication backlog instead. */
  readonly snapshot?: (range?: StreamRange, signal?: AbortSignal) => Promise<RdbStream>;
  /** Compares this replica's keys with a primary's, if both still have the requested run IDs. May reject. */
  readonly compareWith?: (primary: GroupNode, request: ComparisonRequest) => Promise<ContentResult>;
  /**
   * Whether their AOFs prove that a restarted primary has every write of this replica. Absent: no access to its files.
   */
  readonly hasSameAppends?: (primary: GroupNode, since: SinceInSync) => Promise<boolean>;
  /** Compares a preserved snapshot with this primary's keys, if it still has the requested run ID. May reject. */
  readonly compareSnapshot?: (request: SnapshotRequest) => Promise<Omit<SnapshotContent, 'time'>>;
  /** What CONFIG REWRITE would write. */
  readonly loadedConfig?: () => Promise<Reply<LoadedConfig>>;
  /** Builds the record from which the start hook restarts Redis with the role and settings of this probe. */
  readonly startRecord?: (view: ServerView) => StartRecord;
  /** Absent: this kind of node holds no connection that could outlive its login. */
  readonly newLogins?: NewLogins;
  readonly presence?: PresencePort;
  readonly access?: UserAccessPort;
  readonly host?: HostPort;
  /** The node's snapshots that the controller stores itself. Absent: it has no place for them. */
  readonly pulled?: PulledSnapshotsPort;
  readonly fence?: FencePort;
  /** The controller runs on this node's machine. */
  readonly hasController?: boolean;
}

/** The connections, clock and callbacks that an action uses. */
export interface Reach {
  readonly nodes: ReadonlyMap<string, GroupNode>;
  readonly clock: Clock;
  /** After this long (ms) and the node's `allowanceMs()` without an answer, a Redis command's outcome is unknown. */
  readonly commandTimeoutMs: number;
  /** Called in a handover just before the primary's clients are disconnected and it is demoted. */
  readonly demoting?: (node: string) => void;
  /** Called as soon as a node is the primary in a handover. */
  readonly promoted?: (node: string) => void;
}

/** Returns the port that can read or delete a preserved snapshot: the node's host, or the controller's own storage. */
export function holderOf(
  nodes: readonly Pick<GroupNode, 'name' | 'host' | 'pulled'>[],
  { node, onController }: PreservedSnapshot,
): Pick<HostPort, 'readCopy' | 'removeCopy'> | undefined {
  const owner = nodes.find(({ name }) => name === node);
  return onController === true ? owner?.pulled : owner?.host;
}

export function closeNode({ redis, host, pulled, fence }: GroupNode): void {
  redis.close();
  host?.close();
  pulled?.close();
  fence?.close();
}

/** Runs CONFIG GET for each name over a new connection. An unknown setting is undefined. Rejects on failure. */
export async function settingsOf(
  node: Pick<GroupNode, 'direct'>,
  names: readonly string[],
): Promise<(string | undefined)[]> {
  const client = node.direct?.();
  if (client === undefined) throw new Error('no access to its settings');
  const replies = names.map((name) => client.callBuffer('CONFIG', 'GET', name) as Promise<Buffer[]>);
  const pairs = await Promise.all(replies).finally(() => client.disconnect());
  return pairs.map(([, value]) => value?.toString());
}
