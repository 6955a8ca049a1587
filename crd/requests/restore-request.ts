import { z } from 'zod';
import { attempt } from '../attempt.ts';
import { flag, recordOf, utcTime } from '../field-formats.ts';
import type { Parsed } from '../parsed.ts';
import { lastSeenSchema } from '../status/lineage-status.ts';
import { refusalStatus } from './timed-request.ts';

const failureSchema = recordOf('Why the group keeps the data that it had before the restore', {
  kind: z
    .enum(['Refused', 'Unsupported', 'Cancelled', 'Failed'])
    .describe('Refused and Unsupported: nothing was stopped'),
  message: z.string().describe('What happened'),
  inStore: flag('The backup store could not be used, and nothing was stopped'),
});

/** The result of a step's background work (docs/design/restore.md). Each comment names the step that sets the field. */
const jobSchema = z.strictObject({
  /** Identifies the step that this result belongs to (`jobKey`). */
  key: z.string(),
  failure: failureSchema.optional(),
  /** Prepare: the backup to restore, once checked. SaveCurrent: the new backup of the data that will be replaced. */
  backup: z.strictObject({ id: z.string(), memoryBytes: z.int().min(0) }).optional(),
  /** Prepare: the ID of an early backup of the current data. SaveCurrent then usually adds only the latest writes. */
  ahead: z.string().optional(),
  /** Load: the address from which the standby replicates the RDB, and its position once it has loaded all of it. */
  feed: z
    .strictObject({ host: z.string(), port: z.int(), replicationId: z.string(), offset: z.int().optional() })
    .optional(),
});

export type RestoreJob = z.infer<typeof jobSchema>;

const requestSchema = z
  .strictObject({
    /** Identifies the request. It is carried out soon after this time, or never. */
    time: z.iso.datetime(),
    backup: z.string().min(1).optional(),
    undo: z.literal(true).optional(),
    node: z.string().optional(),
    directory: z.string().optional(),
    /**
     * Set if the CLI command does the background work, because only it can reach the backups. `time` is its heartbeat.
     */
    supplier: z.strictObject({ time: z.iso.datetime(), job: jobSchema.optional() }).optional(),
    /**
     * Cancels the restore. Removing the annotation does not, because a GitOps sync may do that while the restore runs.
     */
    cancel: z.literal(true).optional(),
  })
  .refine(({ backup, undo }) => (backup === undefined) !== (undo === undefined));

export type RestoreRequest = z.infer<typeof requestSchema>;

/** Reads the value of `understudy.dev/restore`. */
export function parseRestoreRequest(value: string): Parsed<RestoreRequest> {
  const request = attempt(() => requestSchema.parse(JSON.parse(value)));
  if (request !== undefined) return { ok: true, value: request };
  const problem = `must be JSON such as {"time":"2026-12-24T18:00:00Z","backup":"latest"}, but is "${value}". To request a restore, run: understudy restore`;
  return { ok: false, problem };
}

export const restoreSteps = ['Prepare', 'Load', 'StopPrograms', 'SaveCurrent', 'Replicate'] as const;

const holderSchema = z.strictObject({
  node: z.string().describe('Name of a node'),
  runId: z.string().describe('run_id of the Redis process'),
  replicationId: z.string().describe('Replication ID of the data'),
});

export const upToSchema = lastSeenSchema
  .pick({
    replicationId: true,
    offset: true,
    keys: true,
    persistentKeys: true,
    expiringHashes: true,
    aofBytes: true,
    idleFrom: true,
  })
  .describe('The last probe of the primary whose writes the backup of the current data may have');

const common = {
  request: z.string().describe('The time in the request'),
  backup: z.string().optional().describe('The backup to restore. Absent until an undo has found its own'),
  before: z.string().optional().describe('The backup of the replaced data'),
  ahead: z
    .string()
    .optional()
    .describe('The backup of the current data, taken before the standby was given up'),
  directory: z.string().optional().describe('Used instead of spec.backup.to'),
  failure: failureSchema.optional(),
};

const openSchema = recordOf('The running restore', {
  ...common,
  supplied: flag('The command reads and writes the backups, not the controller'),
  wantsAhead: flag('That command may report `ahead`'),
  startTime: utcTime,
  step: z.enum(restoreSteps).describe('The current step'),
  stepTime: utcTime,
  fromEpoch: z.int().min(0).describe('The epoch before the restore'),
  bytes: z.int().min(0).describe('Size of the data in memory, which extends the time limits'),
  to: z.string().describe('The node that loads the backup'),
  members: z
    .array(z.string().describe('Name of a node'))
    .describe('The primary and its replicas in sync. Only their data is overwritten'),
  original: holderSchema.describe('The primary before the restore'),
  loaded: holderSchema.optional().describe('The server that has loaded the data'),
});

const lastSchema = recordOf('The result of the last request', {
  ...common,
  completionTime: utcTime,
  primary: z.string().optional().describe('The primary at its end'),
  upTo: upToSchema.optional(),
});

const undoSchema = recordOf('What undoes the last successful restore', {
  backup: z.string().describe('The backup of the replaced data'),
  directory: z.string().optional().describe('Where it is, if not in spec.backup.to'),
});

export const restoresStatus = recordOf('Full restores', {
  open: openSchema.optional(),
  last: lastSchema.optional(),
  failed: lastSchema
    .optional()
    .describe('The last restore that was begun, if it failed and `last` is a later request'),
  refused: refusalStatus.optional().describe('A request that arrived during another restore'),
  undo: undoSchema.optional(),
});

const onlyCopySchema = holderSchema
  .extend({
    backup: z.string().describe('The backup that has its data'),
    upTo: upToSchema
      .optional()
      .describe('Present if it holds the data from before the restore: how far the backup may reach'),
    before: z.string().describe('The backup of the replaced data'),
    directory: z.string().optional().describe('Where they are, if not in spec.backup.to'),
  })
  .describe('The process that holds data of which a restore has left no replica');

const sidelinedSchema = recordOf('One node', {
  node: z.string().describe('Name of the node'),
  keeps: z.string().optional().describe('Data with this replication ID is in no backup'),
});

/** The state that a restore leaves for the normal planner. It may outlast the restore. */
export const restoreBookkeeping = {
  sidelined: z
    .array(sidelinedSchema)
    .optional()
    .describe("Nodes on which a restore has left other data than the group's, until they have resynced"),
  onlyCopy: onlyCopySchema.optional(),
};

export type Sidelined = z.infer<typeof sidelinedSchema>;
export type OnlyCopy = z.infer<typeof onlyCopySchema>;
export type UpTo = z.infer<typeof upToSchema>;
export type Restores = z.infer<typeof restoresStatus>;
export type Restore = z.infer<typeof openSchema>;
export type RestoreResult = z.infer<typeof lastSchema>;
export type RestoreFailure = z.infer<typeof failureSchema>;
export type DataHolder = z.infer<typeof holderSchema>;
