import { z } from 'zod';
import { flag, utcTime } from '../field-formats.ts';

const time = (meaning: string) => utcTime.optional().describe(meaning);
const seconds = (meaning: string) => z.number().min(0).optional().describe(meaning);

export const outageSchema = z.strictObject({
  cause: z.string().describe('The reason with which it began'),
  node: z.string().optional().describe('Node that was primary when it began'),
  startTime: utcTime.describe('When writes or the first program stopped'),
  detectionTime: time('When the controller noticed it'),
  writesStopTime: time('When writes stopped, other than for a handover'),
  writesResumeTime: time('When a primary accepted writes again'),
  earlierStopSeconds: seconds('Total length of its stops of writes before that one'),
  unitsStartTime: time('When the last program was started. It may still be loading then'),
  heartbeatTime: time('When every affected program with a heartbeat had written one again'),
  relapsed: flag('A program exited again soon after its start, and is not proven to work'),
  atLeast: flag('The controller did not see its start or its end, so it may have lasted longer'),
  maxSeconds: seconds('With atLeast: the longest that it can have lasted, if that is known'),
  maxStopSeconds: seconds('The same for its stops of writes'),
  endTime: time('Absent while the outage lasts'),
});

export type Outage = z.infer<typeof outageSchema>;
