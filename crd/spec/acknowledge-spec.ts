import { z } from 'zod';

export const acknowledgementSpec = z
  .strictObject({
    reason: z
      .string()
      .max(64)
      .regex(
        /^[A-Za-z][A-Za-z0-9-]*$/,
        'must be a reason as status or doctor prints it, such as NoPersistence',
      )
      .describe('Reason of the finding, as status or doctor prints it.')
      .meta({ example: 'NoPersistence' }),
    subject: z
      .string()
      .min(1)
      .max(512)
      .optional()
      .describe('Limits it to one subject. The name of a node also covers NODE/DETAIL.')
      .meta({ example: 'ct101' }),
  })
  .describe('An accepted warning.');
