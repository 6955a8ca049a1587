import { z } from 'zod';
import { utcTime } from '../field-formats.ts';
import { lastSeenSchema } from './lineage-status.ts';

export const lossWindowSchema = z
  .strictObject({
    startTime: utcTime
      .optional()
      .describe(
        'The new primary has every write that was acknowledged earlier. Absent if no probe proves that',
      ),
    endTime: utcTime
      .optional()
      .describe('The old primary acknowledged no write later. Absent while it may still accept writes'),
  })
  .describe('The span in which a failover may have lost writes, by the clock of the controller');

export type LossWindow = z.infer<typeof lossWindowSchema>;

export const lastReplicatedSchema = lastSeenSchema
  .pick({ replicationId: true, offset: true, time: true })
  .describe('The latest probed position of the old primary that the new one has reached');
