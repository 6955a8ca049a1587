import { z } from 'zod';
import { utcTime } from '../field-formats.ts';

export const keyCollapseSchema = z
  .strictObject({
    time: utcTime,
    keys: z.int().min(0).describe('How many keys the primary had before'),
    backup: z.string().optional().describe('The newest known backup or preserved snapshot from before'),
  })
  .describe('The primary has lost most of its keys without a restart or a change of primary');

export type KeyCollapse = z.infer<typeof keyCollapseSchema>;
