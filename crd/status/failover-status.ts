/** The fields of `status.internal` that a failover needs after a restart of the controller. */
import { z } from 'zod';
import { flag, recordOf, utcTime } from '../field-formats.ts';
import { lastSeenSchema } from './lineage-status.ts';

const restartFirstSchema = z
  .strictObject({
    node: z.string().describe('Name of the node'),
    since: utcTime.optional().describe('When it failed. Absent: it is back, and has stayed up'),
    standby: z.string().optional().describe('The node that was eligible to take over then'),
    kept: lastSeenSchema
      .pick({ replicationId: true, offset: true, idleFrom: true, aofBytes: true, time: true })
      .describe('The position up to which its files had its writes'),
  })
  .describe('The primary is restarted instead of replaced, and no standby has been in sync with it since');

const replicaStartSchema = recordOf('A Redis that started as a replica without the resync guard', {
  node: z.string().describe('Name of the node'),
  runId: z.string().describe('run_id of its Redis'),
  isUncertain: flag('Its role was changed before a controller saw it, so it may have started as a primary'),
});

export const failoverBookkeeping = {
  replicaStarts: z.array(replicaStartSchema).optional().describe('The nodes that have saved no role since'),
  restartFirst: restartFirstSchema.optional(),
  primaryMaxMemoryBytes: z.int().min(0).optional().describe("The primary's maxmemory, if it has one"),
};

export type ReplicaStart = z.infer<typeof replicaStartSchema>;
export type RestartFirst = z.infer<typeof restartFirstSchema>;
