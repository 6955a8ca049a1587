/** The fields of `status.internal` that say which warm programs may be started on a standby. */
import { z } from 'zod';
import { flag, recordOf, utcTime } from '../field-formats.ts';

const gateFaultSchema = recordOf('A warm program did not reach its gate on a standby', {
  name: z.string().describe('Name of the unit'),
  node: z.string().describe('Name of the node'),
  cause: z
    .enum(['Crashed', 'Exited', 'Ignored'])
    .describe('It ended before its gate, with or without an error, or it kept running without waiting there'),
  time: utcTime,
  earlierReads: z
    .array(z.string().describe('NODE/ID'))
    .optional()
    .describe('The reads of its gate that were known then, and so prove nothing any more'),
  hasFailedCheck: flag('Its check has failed there too, which explains a crash'),
  isRetried: flag('The program has read its gate on another node since, so it may try again'),
  isRepeated: flag('That try has failed too, so only a read on this node counts now'),
});

export const gateBookkeeping = {
  provenGates: z
    .array(z.string().describe('Name of the unit'))
    .optional()
    .describe('The warm programs that have been seen to read their gates'),
  gateFaults: z.array(gateFaultSchema).optional().describe('The faults that keep such a program cold'),
};

export type GateFault = z.infer<typeof gateFaultSchema>;
