import { z } from 'zod';
import { flag, utcTime } from '../field-formats.ts';

const time = (meaning: string) => utcTime.optional().describe(meaning);

const sightingsSchema = z.strictObject({
  lastWorkingTime: utcTime.describe('When it was last seen working'),
  workingAgainTime: time('When it was first seen working again'),
});

export type Sightings = z.infer<typeof sightingsSchema>;

export const outageSchema = z.strictObject({
  cause: z.string().describe('The reason with which it began'),
  node: z.string().optional().describe('Node that was primary when it began'),
  startTime: utcTime.describe('When writes or the first program stopped'),
  detectionTime: time('When the controller noticed it'),
  writesStopTime: time('When writes stopped, other than for a handover'),
  writesResumeTime: time('When a primary accepted writes again'),
  earlierStopSeconds: z
    .number()
    .min(0)
    .optional()
    .describe('Total length of its stops of writes before that one'),
  unitsStartTime: time('When the last program was started. It may still be loading then'),
  heartbeatTime: time('When every affected program with a heartbeat had written one again'),
  relapsed: flag('A program exited again soon after its start, and is not proven to work'),
  atLeast: flag('The controller did not see its start or its end, so it may have lasted longer'),
  writesSeen: sightingsSchema
    .optional()
    .describe('Its stops of writes, if it had any, lie between these times'),
  groupSeen: sightingsSchema.optional().describe('The whole outage lies between these times'),
  endTime: time('Absent while the outage lasts'),
});

export type Outage = z.infer<typeof outageSchema>;
