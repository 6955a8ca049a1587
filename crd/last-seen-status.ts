import { z } from 'zod';
import { utcTime as time } from './field-formats.ts';

const seconds = z.number().min(0);
const bytes = z.int().min(0);

export const lastSeenSchema = z
  .strictObject({
    replicationId: z.string().describe('Its replication ID'),
    offset: bytes.describe('Its replication offset'),
    aofBytes: bytes.optional().describe('Size of its AOF, if it has one'),
    replicaFiles: z
      .array(
        z
          .strictObject({
            node: z.string().optional().describe('Name of the replica'),
            runId: z.string().describe('run_id of the replica'),
            offset: bytes.describe('Its replication offset'),
            aofBytes: bytes.describe('Size of its AOF, if it has one'),
            aofBaseBytes: bytes.describe('Size of that file after its last rewrite'),
          })
          .describe('The append-only file of a replica'),
      )
      .optional()
      .describe(
        "The replicas' append-only files then. Their growth shows whether the primary's lost its tail",
      ),
    previousReplicationId: z.string().optional().describe('Its previous replication ID'),
    previousEndOffset: bytes
      .optional()
      .describe('First offset that does not belong to the previous replication ID'),
    keys: z.int().min(0).optional().describe('How many keys it held'),
    syncedOffset: bytes.optional().describe('Its replication offset when a replica was last in sync'),
    idleFrom: bytes.optional().describe('If it was idle: the offset at which its writes had ended'),
    bytesPerSecond: seconds
      .optional()
      .describe('Peak growth of its replication stream in the preceding minute'),
    refusesAlone: z.boolean().optional().describe('It refuses writes without a replica that acknowledges'),
    time,
  })
  .describe('Last observation of the old primary; lost bytes are counted from it');
