import { z } from 'zod';
import { flag, listOf, recordOf, utcTime } from '../field-formats.ts';
import { restoreBookkeeping } from '../requests/restore-request.ts';
import { failoverBookkeeping } from './failover-status.ts';
import { gateBookkeeping } from './gate-status.ts';
import { sightingsSchema } from './sightings-status.ts';

export const faultReasons = [
  'CandidateTooSmall',
  'ConfigFileNotWritten',
  'PodLost',
  'PreserveImpossible',
  'RedisCrashLooping',
  'ResyncFailing',
  'ResyncGuardBypassed',
] as const;

const faultSchema = recordOf('A fault of a node', {
  node: z.string().describe('Name of the node'),
  reason: z.enum(faultReasons).describe('What is wrong there'),
  until: utcTime.optional().describe('The node is well again, and the fault expires at this time'),
  machine: z.string().optional().describe('The Kubernetes node of a lost pod'),
  offer: z
    .strictObject({
      keys: z.int().min(0).describe('Keys of the replica'),
      primaryKeys: z.int().min(0).describe('Keys of its primary'),
    })
    .optional()
    .describe("The operator was offered this replica's data in place of its primary's"),
});

const leftFaultSchema = recordOf('A fault that a node had when the primary left it', {
  node: z.string().describe('Name of the node'),
  unit: z.string().optional().describe('The program that did not work. Absent: Redis refused writes'),
  time: utcTime,
  isShown: flag('A probe shows the fault too, and so will show when it is fixed'),
});

const remindersSchema = recordOf('The schedule of reminders, while a problem stands', {
  sinks: listOf('One sink', { name: z.string().describe('Name of the sink'), time: utcTime }).describe(
    'When each sink was last reminded. Before its first reminder: when its first problem was recorded',
  ),
  findings: listOf('One finding', { id: z.string().describe('REASON/SUBJECT'), since: utcTime })
    .optional()
    .describe('The findings that raise no alert but are reminded of, such as a hold without an end'),
});

const cleanStopSchema = recordOf('The primary is about to stop cleanly, or has stopped', {
  node: z.string().describe('Name of the node'),
  replicationId: z.string().describe('Its replication ID'),
  runId: z.string().optional().describe('run_id of the process that stops'),
  offset: z.int().min(0).optional().describe('Once it has stopped: the offset that it has saved at least'),
  isComplete: flag('A replica was connected to the end, so no write lies beyond'),
});

const damagedAofSchema = recordOf('A write to this AOF has failed since its last rewrite', {
  node: z.string().describe('Name of the node'),
  runId: z.string().describe('run_id of its Redis'),
  rewrites: z.int().min(0).describe('Its aof_rewrites when the write failed'),
});

const firstAofSchema = recordOf('The spec asks for an AOF, which this node has yet to complete', {
  node: z.string().describe('Name of the node'),
  state: z.enum(['Off', 'Writing', 'Failed']).describe('What its Redis last showed'),
  since: utcTime.optional().describe('When that state began. Absent: the AOF has not been on yet'),
  failures: z.int().min(1).optional().describe('How many attempts have failed'),
});

const snapshotQuestionSchema = z
  .strictObject({
    primary: z.string().describe('The node whose data would stay'),
    runId: z.string().describe('The run ID of its Redis'),
    nodes: z
      .array(z.string().describe('Name of the node'))
      .describe('The nodes whose data would be given up'),
    epoch: z.int().min(0).describe('The first epoch that an answer may name'),
    fromEpoch: z.int().min(0).describe('The epoch before the question'),
  })
  .describe('The operator was asked to give up data of which no snapshot can be preserved');

const addressSchema = recordOf('An address of a Redis', {
  host: z.string().describe('A host name or IP address'),
  port: z.int().describe('Its port'),
});

const replicationAddressesSchema = recordOf('One pair of nodes', {
  replica: z.string().describe('The node that connects'),
  primary: z.string().describe('The node that it connects to'),
  inSpec: addressSchema,
  addresses: z.array(addressSchema).describe('The addresses to try in turn, the likeliest first'),
  hasSpecFailed: flag("The replica has tried the spec's address, and had to return to another one"),
});

export const internalSchema = z
  .strictObject({
    members: listOf('One node', {
      name: z.string().describe('Name of the node'),
      node: z.string().describe('How it is reached, as JSON'),
    })
      .optional()
      .describe(
        'The nodes that the group cannot do without. They stay in the group even if they leave spec.nodes',
      ),
    programs: z
      .array(z.string().describe('Name of the unit'))
      .optional()
      .describe(
        'The programs that the controller manages. One that has left spec.units stays until it stops',
      ),
    earlierSettings: listOf('One node', {
      node: z.string().describe('Name of the node'),
      values: z
        .record(z.string(), z.string().describe('The earlier value'))
        .describe('By name of the setting'),
    })
      .optional()
      .describe('The Redis settings that a node gets back when it is no longer managed'),
    temporarySettings: listOf('One setting on one node', {
      node: z.string().describe('Name of the node'),
      name: z.string().describe('Name of the Redis setting'),
      earlier: z.string().describe('The value to restore'),
      value: z.string().describe('The value until then'),
    })
      .optional()
      .describe('The Redis settings that the controller has changed for a while'),
    absentPods: listOf('A pod that is unreachable', {
      node: z.string().describe('Name of the node'),
      replicationId: z.string().describe('Its last replication ID'),
      offset: z.int().min(0).describe('The offset that the primary must have reached in it'),
    })
      .optional()
      .describe('The data of unreachable pods, to judge whether the group can do without their volumes'),
    nameOwners: listOf('One name', {
      name: z.string().describe('metadata.name or spec.redis.masterName'),
      owner: z.string().describe('The group for which it is reserved'),
    })
      .optional()
      .describe('Which group owns each name by which clients would ask for this group'),
    replicationAddresses: z
      .array(replicationAddressesSchema)
      .optional()
      .describe("Where the nodes reach each other, if that is not at the spec's addresses"),
    cleanStop: cleanStopSchema.optional(),
    isSpecPending: flag('The observed generation waits for a Secret, and is not in force'),
    damagedAofs: z.array(damagedAofSchema).optional().describe('The AOFs that need a rewrite'),
    firstAofs: z.array(firstAofSchema).optional().describe('The nodes that must not restart from an AOF yet'),
    persistence: listOf('One node', {
      node: z.string().describe('Name of the node'),
      isOn: z.boolean().describe('It has save points or an AOF'),
      mayExitUnsaved: z.boolean().optional().describe('It may exit on SIGTERM without saving everything'),
    })
      .optional()
      .describe('Whether each node saved its data when it last answered'),
    lastFence: z
      .strictObject({
        node: z.string().describe('Name of the primary'),
        awakeAfter: z
          .number()
          .optional()
          .describe(
            "The node's uptime at the watchdog's last check. Absent: the fence may be off or dormant",
          ),
      })
      .optional()
      .describe('The write fence of a primary at maxclients, if a controller saw it later than its watchdog'),
    vacated: z
      .array(z.string().describe('Name of the node'))
      .optional()
      .describe('The drained nodes that the primary has left, so that their maintenance may have begun'),
    faults: z.array(faultSchema).optional().describe('The faults of nodes that a single probe cannot show'),
    leftFaults: z.array(leftFaultSchema).optional().describe('The faults that are not known to be fixed'),
    resyncGuard: z
      .enum(['Verified', 'Unverified'])
      .optional()
      .describe('The resync guard was in use when a node last answered, and whether it was known to work'),
    refusedSetting: z.string().optional().describe('Redis has refused a setting of the spec, in these words'),
    primaryRun: z
      .strictObject({
        node: z.string().describe('Name of the node'),
        bootId: z.string().describe('Boot ID of its host'),
        since: utcTime.describe('When that boot was first recorded'),
        runId: z.string().describe('run_id of its Redis'),
        refusedFrom: z.number().describe('The uptime at which its watchdog last closed Redis, or 0'),
      })
      .optional()
      .describe('The primary as its host last reported it. A difference shows an outage that no probe saw'),
    sightings: sightingsSchema.optional(),
    incident: z
      .strictObject({
        atLeast: flag('The controller did not see all of it'),
        cause: z
          .strictObject({
            reason: z.string().describe('Its cause'),
            node: z.string().optional().describe('The primary at its start'),
          })
          .optional()
          .describe('The outage with which it began'),
        faults: listOf('A fault', {
          id: z.string().describe('Its subject and node'),
          title: z.string().describe('Its title'),
        })
          .optional()
          .describe('What has happened, apart from changes of primary'),
      })
      .optional()
      .describe('Further fields of the incident in notices.incident'),
    reminders: remindersSchema.optional(),
    snapshotQuestion: snapshotQuestionSchema.optional(),
    ...failoverBookkeeping,
    ...gateBookkeeping,
    ...restoreBookkeeping,
  })
  .describe("The controller's own bookkeeping. It is no interface, and any release may change it");

export type Internal = z.infer<typeof internalSchema>;
export type Address = z.infer<typeof addressSchema>;
export type ReplicationAddresses = z.infer<typeof replicationAddressesSchema>;
export type CleanStop = z.infer<typeof cleanStopSchema>;
export type DamagedAof = z.infer<typeof damagedAofSchema>;
export type Fault = z.infer<typeof faultSchema>;
export type FirstAof = z.infer<typeof firstAofSchema>;
export type LeftFault = z.infer<typeof leftFaultSchema>;
export type SnapshotQuestion = z.infer<typeof snapshotQuestionSchema>;
export type Reminders = z.infer<typeof remindersSchema>;
