import { z } from 'zod';
import { lastSeenSchema } from './last-seen-status.ts';

const offset = z.int().min(0);

const restartSchema = z
  .strictObject({
    replicationId: z.string().describe('The replication ID that the node had before'),
    offset: offset.describe('Its offset at the last probe'),
    lostBytes: offset.describe('An estimate of how much of that data it lacked when it was back'),
    aofBytes: offset.optional().describe('Size of its AOF when it was back'),
    keys: offset.optional().describe('Number of its keys when it was back'),
  })
  .describe('The restart that began this ID, if Redis does not name the previous one. It proves nothing');

const entrySchema = z
  .strictObject({
    replicationId: z.string().describe('The replication ID'),
    node: z.string().describe('The node that was its primary or, if none was seen, that had it'),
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
    restart: restartSchema.optional(),
    endedBy: z.enum(['Restart', 'Demotion']).optional().describe('How its primary stopped extending it'),
    last: lastSeenSchema.optional().describe('The last probe of its primary, once it has ended'),
    lastOnReplica: lastSeenSchema
      .pick({
        replicationId: true,
        offset: true,
        previousReplicationId: true,
        previousEndOffset: true,
        keys: true,
        aofBytes: true,
        idleFrom: true,
        time: true,
      })
      .optional()
      .describe('The last probe of a replica that had it when its primary did not'),
  })
  .describe('A replication ID, its origin and its end');

export const lineageSchema = z
  .array(entrySchema)
  .describe('Where the latest replication IDs came from, newest first. Redis itself remembers only two');

export type LineageEntry = z.infer<typeof entrySchema>;
