import { z } from 'zod';

const offset = z.int().min(0);

const entrySchema = z
  .strictObject({
    replicationId: z.string().describe('The replication ID'),
    node: z.string().describe('The node on which it was first seen'),
    parent: z
      .strictObject({
        replicationId: z.string().describe('The previous replication ID'),
        offset: offset.describe('The last offset that both share'),
      })
      .optional()
      .describe('Where it branched off by a promotion or a restart. Its offsets continue from there'),
    includes: z
      .array(
        z
          .strictObject({
            replicationId: z.string().describe('The other replication ID'),
            offset: offset.describe('Up to which offset its data is included'),
            since: offset.describe('From which offset of this ID on'),
          })
          .describe('Data of another replication ID'),
      )
      .optional()
      .describe('Data that it was proved to have, although Redis names no shared history'),
  })
  .describe('A replication ID and its origin');

export const lineageSchema = z
  .array(entrySchema)
  .describe('Where the latest replication IDs came from, newest first. Redis itself remembers only two');

export type LineageEntry = z.infer<typeof entrySchema>;
