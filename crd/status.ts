import { z } from 'zod';
import { flag, listOf, recordOf, utcTime as time } from './field-formats.ts';
import { sourceStatus } from './git-source.ts';
import { newPasswordStatus } from './requests/password-request.ts';
import { restoresStatus } from './requests/restore-request.ts';
import { rolloutsStatus } from './requests/rollout-request.ts';
import { tasksStatus } from './requests/task-request.ts';
import { backupsStatus } from './spec/backup-spec.ts';
import { drillsStatus } from './spec/drill-spec.ts';
import { repairsStatus } from './spec/repair-spec.ts';
import { addressesSchema } from './status/address-status.ts';
import { eventsSchema } from './status/event-status.ts';
import { findingsSchema, remediesSchema } from './status/finding-status.ts';
import { integritySchema, serverSchema } from './status/integrity-status.ts';
import { internalSchema } from './status/internal-status.ts';
import { keyCollapseSchema } from './status/key-collapse-status.ts';
import { lastSeenSchema, lineageSchema } from './status/lineage-status.ts';
import { lastReplicatedSchema, lossWindowSchema } from './status/loss-window-status.ts';
import { noticesSchema } from './status/notice-status.ts';
import { outageSchema } from './status/outage-status.ts';
import { powerFenceSchema } from './status/power-fence-status.ts';
import { settlingSchema } from './status/settling-status.ts';

/** The steps a change of primary goes through; `status.transition.step` names the next one to do. */
const transitionSteps = ['StopUnits', 'Fence', 'HandOver', 'Promote', 'StartUnits', 'Repoint'] as const;
export const transitionKinds = ['Switchover', 'Failover', 'Failback', 'Adoption'] as const;
const fencingProofs = ['Stopped', 'PoweredOff', 'LeaseExpired', 'OperatorConfirmed'] as const;

const seconds = z.number().min(0);
const bytes = z.int().min(0);
const epoch = z.int().min(0);
const nodeName = z.string().describe('Name of a node');
const formerPrimary = z.string().describe('Node that was primary before, when one was');
const newPrimary = z.string().describe('Node that becomes primary');
const kindOfTransition = z
  .enum(transitionKinds)
  .describe(
    'Switchover and Failback: planned. Failover: the primary was lost. Adoption: it happened without the controller, such as a promotion by hand',
  );
const cause = z.string().describe('The reason that led to it');

const conditionSchema = z.strictObject({
  type: z.string().describe('What the condition is about'),
  status: z.enum(['True', 'False', 'Unknown']).describe('Whether the condition is met'),
  reason: z.string().describe('One CamelCase word; the same in events, logs and metrics'),
  message: z.string().describe('The fact, the reason, and what to do next'),
  observedGeneration: z.int().min(0).describe('The generation of the spec that the condition is based on'),
  lastTransitionTime: time,
});

const unreplicatedSeconds = seconds
  .optional()
  .describe('How long the old primary may have accepted further writes that the new one did not receive');

const userDifferences = z
  .array(z.string().describe('One user, and what it lacks'))
  .optional()
  .describe('What ACL users of the old primary lack on the new one, in words');

const transitionSchema = z
  .strictObject({
    kind: kindOfTransition,
    from: formerPrimary.optional(),
    to: newPrimary,
    epoch: epoch.describe('The epoch that begins with it'),
    fromEpoch: epoch.describe('The epoch before it: annotations that name it still hold'),
    step: z.enum(transitionSteps).describe('The next step to do'),
    cause,
    startTime: time,
    lastSeen: lastSeenSchema.optional(),
    lastReplicated: lastReplicatedSchema.optional(),
    unreplicatedSeconds,
    lostBytes: bytes
      .optional()
      .describe('Bytes that only the old primary has, counted when it came back during the change'),
    lostBytesExact: flag('false: more may be lost'),
    userDifferences,
    isRestart: flag(
      'The recorded primary has only restarted as a replica of `from`, which is fenced in case it was promoted',
    ),
  })
  .describe('A change of primary under way; recorded before its first irreversible step');

const transitionRecordSchema = z.strictObject({
  kind: kindOfTransition,
  from: formerPrimary.optional(),
  to: z.string().describe('Node that became primary'),
  epoch: epoch.describe('The epoch that began with it'),
  cause,
  startTime: time,
  completionTime: time,
  detectSeconds: seconds.optional().describe('Time from the last successful probe to the decision'),
  fenceSeconds: seconds.optional().describe('Time taken to fence the old primary'),
  promoteSeconds: seconds.optional().describe('From the decision to the new primary'),
  unitsSeconds: seconds
    .optional()
    .describe(
      'From the first unit stopped to the last one started. A cold program may still be loading then',
    ),
  writeGapSeconds: seconds.optional().describe('Write downtime'),
  outage: outageSchema.optional().describe('The whole outage of which this change was a part'),
  lastSeen: lastSeenSchema.optional(),
  unreplicatedSeconds,
  lossWindow: lossWindowSchema.optional(),
  lostBytes: bytes
    .optional()
    .describe('Bytes of the replication stream that the new primary is known to lack'),
  lostBytesExact: flag('false: more may be lost, within unreplicatedSeconds'),
  lostBytesKnown: flag('In a failover without it, an inexact lostBytes is an upper estimate'),
  lostKeys: z
    .int()
    .min(1)
    .optional()
    .describe('Keys lost when the primary restarted without most of its data'),
  userDifferences,
  disconnectedSubscribers: z
    .int()
    .min(1)
    .optional()
    .describe('Subscribers that lost their connection in a planned change, and may have missed messages'),
  preservedBytes: bytes.optional().describe('Size of the preserved snapshot'),
  preserved: z.string().optional().describe('Preserved snapshot of the old primary, as node:path'),
});

const leaseClosingSchema = z
  .enum(['byStop', 'impossible'])
  .describe(
    'Only while Redis turns new connections away. byStop: the watchdog may have to stop Redis, which takes longer. impossible: it cannot, so Redis may accept writes after the lease has expired',
  );
export type LeaseClosing = z.infer<typeof leaseClosingSchema>;

const leaseSchema = z
  .strictObject({
    state: z
      .enum(['armed', 'carryingOn', 'expired', 'absent'])
      .describe(
        'armed: the controller renews it. carryingOn: it has run out, but a replica is connected, so the node goes on. expired: the node has stopped its units and refuses writes',
      ),
    seconds: seconds.describe('How long it lasts after a renewal'),
    refusesAll: flag(
      'Once the lease has expired, Redis refuses writes even if a replica outside the group acknowledges them',
    ),
    killAfterSeconds: seconds
      .optional()
      .describe(
        'How long after the lease has expired the units are killed. Absent: the node script is not supported, so the lease proves nothing',
      ),
    closing: leaseClosingSchema.optional(),
    findsNoRedis: flag(
      "The watchdog cannot identify the node's Redis, so it would not close it when the lease expires",
    ),
    runId: z.string().optional().describe('run_id of the Redis beside which the watchdog was last seen'),
  })
  .describe("The node's lease as last observed. Its watchdog stops the units in a network partition");

const comparisonSchema = z
  .strictObject({
    time,
    result: z
      .enum(['KeysDiffer', 'FunctionsDiffer', 'PrimaryHasMore', 'Incomplete', 'Redundant'])
      .describe(
        'PrimaryHasMore: no key differs, but the primary may have lost deletions. Incomplete: some data cannot be compared. Redundant: the controller deletes the snapshot',
      ),
    missingKeys: z.int().min(0).describe('Keys of the snapshot that the primary lacked'),
    changedKeys: z.int().min(0).describe('Keys that had another value or TTL on the primary'),
    keys: z
      .int()
      .min(0)
      .optional()
      .describe('Keys of the snapshot, if the primary had fewer and lacked most of these'),
    primaryKeys: z.int().min(0).optional().describe('Keys of the primary in that case'),
  })
  .describe('How the snapshot differed from the primary when the controller compared them');

const preservedSchema = recordOf('A preserved snapshot of diverged data', {
  node: nodeName,
  path: z
    .string()
    .describe(
      "Path of the snapshot on the node's host, on the controller's machine, or after volume:, backups: or database: in that store",
    ),
  onController: flag(
    'The node had no host, so the controller keeps the snapshot: in its state directory, or in a store',
  ),
  bytes: bytes.describe('Size of the preserved snapshot'),
  epoch: epoch.describe('The epoch in which the snapshot was preserved'),
  pruning: flag('Its disk is short, so it is deleted if a new comparison finds nothing to restore'),
  comparison: comparisonSchema.optional(),
  precaution: flag('It holds the files of a node that crashed, and no write is known to be lost'),
  pendingUntil: time
    .optional()
    .describe('The snapshot is not reported before its comparison has ended, or before this time'),
});

export const defaultReplicaPriority = 100;

const nodeFields = z.strictObject({
  name: nodeName,
  role: z.enum(['primary', 'replica', 'unknown']).describe('The role that its Redis reports'),
  reachable: z.boolean().describe('Whether its Redis responds'),
  inSync: flag('Was in sync with the primary of this epoch at the last probe'),
  linkStatus: z.enum(['up', 'down', 'syncing']).optional().describe('Its replication link to the primary'),
  lagBytes: bytes
    .optional()
    .describe('Bytes by which it was behind the primary when this status was last written'),
  lastIoSecondsAgo: seconds
    .optional()
    .describe('How long ago it had heard from the primary when this status was last written'),
  usedMemoryBytes: bytes.optional().describe('Memory that its Redis used when this status was last written'),
  reason: z.string().optional().describe('What is wrong with it'),
  logFile: z.string().optional().describe('The logfile of its Redis'),
  replicaPriority: z.int().min(0).optional().describe('Its replica-priority, unless that is 100'),
  unannounced: flag('It has replica-announced no, so readers are not offered it'),
  failedChecks: z
    .array(z.string().describe('Name of the check unit'))
    .optional()
    .describe('Checks whose last run on this node failed. They block a switchover to it'),
  failedLoads: z
    .array(z.string().describe('Name of the unit'))
    .optional()
    .describe('Warm programs that have exited on this node before their gate, and are cold since'),
  outsideReplica: flag('It is a primary with a replica that is not in spec.nodes, or was when last seen'),
  redisOutsideUnit: flag('Its Redis is not run by spec.redis.unit, or was not when last seen'),
  unitsAreStale: flag('Its host does not answer, and `units` lists those that may still run there'),
  addresses: addressesSchema.optional(),
  server: serverSchema.optional(),
  integrity: integritySchema.optional(),
  lease: leaseSchema.optional(),
  units: listOf('A unit on the node', {
    name: z.string().describe('Name of the unit'),
    state: z.string().describe('State of the unit, as last seen'),
  })
    .optional()
    .describe('The units of the group on this node'),
});
const nodeStatusSchema = nodeFields.describe('A node as last seen');

const fenceSchema = recordOf('A node that was proved to be off', {
  node: nodeName,
  proof: z.enum(fencingProofs).describe('What proves that it is off'),
  epoch: epoch.describe('The epoch in which it was proved'),
  time,
});

const attemptSchema = recordOf('The last switchover that failed and was rolled back', {
  to: newPrimary,
  back: z.string().optional().describe('The old primary, until it is primary again'),
  count: z.int().min(1).describe('How often it was tried'),
  reason: z.string().describe('Why it failed, in one word'),
  message: z.string().describe('Why it failed, and what to do'),
  remedies: remediesSchema,
  unitResult: z.string().optional().describe('How the program ended that did not stay up, if that was seen'),
  time,
  fromEpoch: epoch
    .optional()
    .describe('The epoch that the attempt began in: a failback asked for it is still asked for'),
  retryTime: time,
});

const hungUnitSchema = z
  .strictObject({
    name: z.string().describe('Name of the unit'),
    node: nodeName.optional(),
    since: time,
    restarts: z.int().min(0).describe('How often it was restarted because of that'),
    moved: flag('The primary was moved because of that. It is not moved again'),
    lastStep: time.optional(),
  })
  .describe('A unit whose heartbeat went stale, or that could not run. Kept for a while after it recovers');

/**
 * The status of a FailoverGroup: everything that a new controller needs to take over. Only the controller writes it.
 */
export const statusSchema = z.strictObject({
  observedGeneration: z.int().min(0).optional().describe('The generation of the spec that was last acted on'),
  epoch: epoch.optional().describe('+1 for every change of primary'),
  groupId: z
    .string()
    .optional()
    .describe('Marks the servers of this group. The controller changes no server with another ID'),
  currentPrimary: z.string().optional().describe('Node that is primary now'),
  primaryReplicationId: z.string().optional().describe('Replication ID of the current primary'),
  primaryLastSeen: lastSeenSchema
    .optional()
    .describe(
      'Replication position of the current primary when this status was last written. Writes lost in a power cut are counted from here',
    ),
  lineage: lineageSchema.optional(),
  keyCollapse: keyCollapseSchema.optional(),
  lastRequestedPrimary: z
    .string()
    .optional()
    .describe(
      'The last value of spec.primary that was carried out, or overruled by a failover. A different value in spec.primary asks for a switchover',
    ),
  replicaLagBytes: bytes
    .optional()
    .describe(
      'Bytes by which the slowest replica is behind: 0 up to maxLagBytes, a power of ten above that. The metrics have the exact number',
    ),
  transition: transitionSchema.optional(),
  failedAttempt: attemptSchema.optional(),
  demoting: z.array(nodeName).optional().describe('Former primaries whose demotion may not be complete yet'),
  configNotSaved: z
    .array(nodeName)
    .optional()
    .describe('Nodes whose config file may lack the latest settings'),
  settings: listOf('One setting on one node', {
    node: nodeName,
    name: z.string().describe('Name of the Redis setting'),
    previous: z.string().optional().describe('The value that the spec replaced, if it is known'),
    wanted: z.string().optional().describe('The value in the spec, if a change of it can have a cost'),
    edit: z
      .strictObject({
        from: z.string().optional().describe('The value that the spec had before'),
        replaces: z.string().optional().describe('The value that Redis had at the edit'),
      })
      .optional()
      .describe('The value was edited in the spec, and is yet to be applied whatever it costs'),
    leftOver: z
      .strictObject({ value: z.string().describe('The value that Redis still has'), until: time })
      .optional()
      .describe('The setting has left the spec, which is reported until this time'),
  })
    .optional()
    .describe('The settings of spec.redis.config on each node, kept to notice an edit or a removal'),
  stoppedRedis: z
    .array(nodeName)
    .optional()
    .describe(
      'Nodes whose Redis the controller or a watchdog stopped to fence it. The controller starts it again',
    ),
  passwordRotation: z
    .strictObject({
      startTime: time,
      formerUntil: time
        .optional()
        .describe('Set when every node uses the new password. Until this time the previous one works too'),
    })
    .optional()
    .describe('The password was changed, and the nodes accept both the new and the previous one'),
  preserved: z
    .array(preservedSchema)
    .optional()
    .describe('Preserved snapshots of diverged data, newest first; at most 50 for each node'),
  expiredOverrides: z
    .array(z.string().describe('annotation=value'))
    .optional()
    .describe('Annotations that have had their effect and are ignored from now on'),
  hungUnits: z
    .array(hungUnitSchema)
    .optional()
    .describe('Units that hung or could not run recently, and the actions taken'),
  loadedCode: listOf('The version of a warm program on a standby', {
    node: nodeName,
    name: z.string().describe('Name of the unit'),
    files: z.string().describe('Short hashes of its sameFiles when it started'),
    since: time,
  })
    .optional()
    .describe('What the waiting warm programs have loaded'),
  unitExits: listOf('An unexpected exit on the primary', {
    name: z.string().describe('Name of the unit'),
    node: nodeName,
    time,
    result: z.string().optional().describe("systemd's Result, such as watchdog"),
  })
    .optional()
    .describe("The last notified exit of each unit that has a heartbeat, or that systemd's watchdog killed"),
  heartbeats: listOf('A heartbeat that works', {
    name: z.string().describe('Name of the unit'),
    source: z.string().describe('Short fingerprint of its source'),
    writer: z.string().optional().describe('Boot ID and PID of the last process that finished starting up'),
  })
    .optional()
    .describe(
      'Heartbeats that have been seen since they were configured. The others never make the controller act',
    ),
  heldUnits: listOf('A unit that is kept stopped', {
    name: z.string().describe('Name of the unit'),
    until: time.optional(),
    bySpec: flag('Held by hold: true in the spec'),
  })
    .optional()
    .describe('Units that an operator keeps stopped. They run nowhere until they are released'),
  drainedNodes: listOf('A node that may be switched off once it has neither the primary nor programs', {
    name: nodeName,
    until: time.optional(),
    bySpec: flag('By drain: true in the spec'),
  })
    .optional()
    .describe('Nodes drained for maintenance'),
  repairs: repairsStatus.optional(),
  drills: drillsStatus.optional(),
  rollouts: rolloutsStatus.optional(),
  backups: backupsStatus.optional(),
  restores: restoresStatus.optional(),
  newPassword: newPasswordStatus.optional(),
  lastValidSpec: z
    .string()
    .optional()
    .describe('In Kubernetes: the last valid spec as JSON, which stays in force while the spec is invalid'),
  headline: z
    .string()
    .optional()
    .describe(
      'In Kubernetes: Healthy, or the worst problem and its obstacle, each as REASON or REASON(SUBJECT)',
    ),
  lastCheckTime: time
    .optional()
    .describe(
      'In Kubernetes: when a controller last wrote or confirmed this status. It does so about every 5 minutes at least',
    ),
  source: sourceStatus.optional(),
  tasks: tasksStatus.optional(),
  notices: noticesSchema.optional(),
  findings: findingsSchema.optional(),
  fences: z.array(fenceSchema).optional().describe('Fenced nodes, each with its proof'),
  powerFences: z.array(powerFenceSchema).optional().describe('What is known of each power fence'),
  conditions: z
    .array(conditionSchema.describe('One part of the state'))
    .optional()
    .describe('The state of the group, each part with its reason; Ready sums them up'),
  settling: settlingSchema.optional(),
  nodes: z.array(nodeStatusSchema).optional().describe('The nodes as last seen'),
  outage: outageSchema.optional().describe('The current or last time in which writes or programs were down'),
  lastTransition: transitionRecordSchema.optional().describe('The last change of primary that was completed'),
  history: z
    .array(transitionRecordSchema.describe('A change of primary'))
    .optional()
    .describe('The last 20 changes, newest first'),
  events: eventsSchema.optional(),
  internal: internalSchema.optional(),
});

export type Status = z.infer<typeof statusSchema>;
export type Condition = z.infer<typeof conditionSchema>;
export type Transition = z.infer<typeof transitionSchema>;
export type TransitionKind = (typeof transitionKinds)[number];
export type TransitionStep = (typeof transitionSteps)[number];
export type TransitionRecord = z.infer<typeof transitionRecordSchema>;
export type NodeStatus = z.infer<typeof nodeStatusSchema>;
export type Fence = z.infer<typeof fenceSchema>;
export type FencingProof = (typeof fencingProofs)[number];
export type FailedAttempt = z.infer<typeof attemptSchema>;
export type HungUnit = z.infer<typeof hungUnitSchema>;
export type SnapshotComparison = z.infer<typeof comparisonSchema>;
export type PreservedSnapshot = z.infer<typeof preservedSchema>;
export type LastSeen = z.infer<typeof lastSeenSchema>;
