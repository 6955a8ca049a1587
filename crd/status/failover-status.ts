/** The fields of `status.internal` that a failover needs after a restart of the controller. */
import { z } from 'zod';
import { utcTime } from '../field-formats.ts';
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

export const failoverBookkeeping = {
  restartFirst: restartFirstSchema.optional(),
  primaryMaxMemoryBytes: z.int().min(0).optional().describe("The primary's maxmemory, if it has one"),
};

export type RestartFirst = z.infer<typeof restartFirstSchema>;
