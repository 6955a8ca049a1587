/**
 * Lists everything that the controller changes in a user's Redis. The planner, `setup` and the manual read this table.
 */
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { RepairKind } from '../../../crd/spec/repair-spec.ts';
import { dormantFence, fenceSetting, fenceValues, maxLagSeconds } from '../../facts/closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { backlogSize, bufferLimit } from './earlier-settings.ts';
import { isBacklogNeeded, restoreBacklog } from './raised-backlog.ts';
import { isResyncFailing, widenedBuffer } from './resync-buffer.ts';
import { isDelayUseless, syncDelay } from './sync-delay.ts';

interface TemporaryRule {
  readonly isWanted: (group: GroupFacts, node: NodeFacts) => boolean;
  /** Returns the value to set, or undefined if the current one will do. */
  readonly valueFor: (group: GroupFacts, node: NodeFacts) => string | undefined;
  /** The switch in `spec.repair` that controls this change, and whose backoff applies. */
  readonly repair?: RepairKind;
}

export interface ImposedSetting {
  readonly name: string;
  readonly why: string;
  /** Where the user's previous value is kept: in that list in status (earlier-settings.ts), or in the node's file. */
  readonly kept: 'earlierSettings' | 'temporarySettings' | 'settings' | 'configFile' | 'nowhere';
  /** The value that every node has for as long as the group is managed. */
  readonly lasting?: string;
  /** Makes `lasting` a mere default: it applies only if this returns true, and `spec.redis.config` wins over it. */
  readonly isDefaultFor?: (spec: FailoverGroupSpec) => boolean;
  /** Other values that Understudy may set, besides `lasting`. */
  readonly others?: readonly string[];
  readonly temporary?: TemporaryRule;
  /** For the manual: which value is set when, if that is not just `lasting`. */
  readonly when?: string;
  /** For the manual: how the change is undone, if not from the record in status. */
  readonly undo?: string;
}

const backlogTtl = 'repl-backlog-ttl';
export const ignoresDiskErrors = 'replica-ignore-disk-write-errors';
export const maxLag = 'min-replicas-max-lag';

export const imposedSettings: readonly ImposedSetting[] = [
  {
    name: fenceSetting,
    others: Object.values(fenceValues),
    when: `${fenceValues.fenced} on a primary that a standby can replace, ${fenceValues.closedByWatchdog} or more on a closed one, otherwise ${fenceValues.off}`,
    why: 'An isolated primary must not accept writes that a failover would lose',
    kept: 'earlierSettings',
  },
  {
    name: 'repl-ping-replica-period',
    lasting: '1',
    why: 'It reveals a dead link within seconds',
    kept: 'earlierSettings',
  },
  {
    name: maxLag,
    lasting: String(maxLagSeconds),
    others: Object.values(dormantFence),
    when: `${maxLagSeconds}, or 0 on a primary whose watchdog can wake the write fence`,
    why: 'It decides how soon an isolated primary refuses writes',
    kept: 'earlierSettings',
  },
  {
    name: ignoresDiskErrors,
    lasting: 'yes',
    why: 'A Redis 7 replica would exit on a full disk',
    kept: 'earlierSettings',
  },
  {
    name: 'replica-read-only',
    lasting: 'yes',
    why: 'A resync would drop writes made to a replica',
    kept: 'earlierSettings',
  },
  {
    name: backlogTtl,
    // This is 68 years.
    lasting: '2147483647' /* safeguard: keep-backlog */,
    why: 'After an hour without replicas, a primary would discard its replication ID and seem to have lost its data',
    kept: 'earlierSettings',
  },
  {
    name: syncDelay,
    lasting: '5',
    isDefaultFor: () => true,
    when: '5, unless the spec sets it',
    why: 'A primary that restarts empty would wipe its replica before the controller can promote it',
    kept: 'earlierSettings',
  },
  {
    name: 'tls-replication',
    lasting: 'yes',
    isDefaultFor: ({ redis }) => redis.tls !== undefined,
    when: 'yes with spec.redis.tls, unless the spec sets it',
    why: 'A replica could not connect to a TLS port',
    kept: 'nowhere',
    undo: 'It stays, because replication needs it',
  },
  {
    name: syncDelay,
    temporary: { isWanted: isDelayUseless, valueFor: () => '0' },
    when: '0 while a full resync of 64 MiB or more is due and every replica is admitted, or a restore has yet to back up the current data, unless the spec sets it',
    why: 'The wait protects nobody then',
    kept: 'temporarySettings',
  },
  {
    name: bufferLimit,
    temporary: { isWanted: isResyncFailing, valueFor: widenedBuffer, repair: 'failedResyncs' },
    when: 'raised for replicas while a full resync keeps failing, unless the spec sets it',
    why: 'The writes during a resync must fit into the buffer',
    kept: 'temporarySettings',
  },
  {
    name: backlogSize,
    temporary: { isWanted: isBacklogNeeded, valueFor: restoreBacklog },
    when: 'up to 256 MiB during a switchover or a large restore',
    why: 'Replicas can continue without a full resync',
    kept: 'temporarySettings',
  },
  {
    name: 'maxmemory',
    when: "raised on a standby that a failover promotes, if its data needs that: to the old primary's limit, or else a quarter above the data",
    why: 'A primary evicts keys or refuses writes at its limit',
    kept: 'nowhere',
    undo: 'It stays, because the earlier limit would cost data',
  },
  {
    name: 'spec.redis.config',
    when: 'your values',
    why: 'Every node gets the same settings',
    kept: 'settings',
    undo: 'They stay, because an earlier maxmemory or appendonly could cost data by now',
  },
  {
    name: 'replicaof',
    when: 'the primary, on every standby',
    why: 'A standby needs the data',
    kept: 'nowhere',
    undo: 'The roles stay as they are',
  },
  {
    name: 'masteruser, masterauth',
    when: "the node's guard user, and the password with the group's mark",
    why: 'A replica may resync only once the controller has admitted it',
    kept: 'nowhere',
    undo: "A deletion or teardown sets the group's own user and password",
  },
  {
    name: 'ACL users understudy-replica-NODE',
    when: 'one for each node, enabled while that node is admitted',
    why: 'They keep a primary that restarts empty from wiping its replicas',
    kept: 'nowhere',
    undo: 'A teardown deletes them on nodes with SSH. Otherwise they are disabled, except for unreachable nodes',
  },
  {
    name: 'requirepass',
    when: "the group's password, also for its ACL user, when you set or rotate it",
    why: 'Every node must accept the same one',
    kept: 'nowhere',
    undo: 'The new password stays',
  },
];

/** The settings that change for as long as the group is managed, and get their earlier value back afterwards. */
export const restorable: readonly ImposedSetting[] = imposedSettings.filter(
  ({ kept }) => kept === 'earlierSettings',
);

export const implicitSettings: readonly string[] = restorable.map(({ name }) => name);

export const lastingValues = (rows: readonly ImposedSetting[]): Record<string, string> =>
  Object.fromEntries(rows.flatMap(({ name, lasting }) => (lasting === undefined ? [] : [[name, lasting]])));

/** Settings of every node, whatever the spec says. */
export const forcedSettings: Readonly<Record<string, string>> = lastingValues(
  imposedSettings.filter(({ isDefaultFor }) => isDefaultFor === undefined),
);

/** True if a controller has configured this server, as its unusual `repl-backlog-ttl` shows, whatever status says. */
export const isManaged = ({ data }: NodeFacts): boolean =>
  data?.config[backlogTtl] === forcedSettings[backlogTtl];

export const isOurValue = ({ lasting, others = [] }: ImposedSetting, value: string): boolean =>
  value === lasting || others.includes(value);
