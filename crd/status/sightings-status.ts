/** What was seen of the current or last outage. `status.outage` and every figure of downtime are derived from this. */
import { z } from 'zod';
import { flag, utcTime } from '../field-formats.ts';

/** No probe sees the moment of a stop, only that it lies between two times. */
const stop = z
  .strictObject({
    lastWorkingTime: utcTime.optional().describe('When it was last seen working, if ever'),
    firstDownTime: utcTime.describe('The earliest time at which it is known to have been down'),
  })
  .describe('It stopped between these times');

/** Never before the `firstDownTime` of its stop. */
const resume = z
  .strictObject({
    lastDownTime: utcTime.describe('The latest time at which it is known to have been down'),
    workingAgainTime: utcTime
      .optional()
      .describe('When it was first seen working again, if anything shows that'),
  })
  .describe('It resumed between these times');

const inState = <Name extends string, Fields extends z.ZodRawShape>(name: Name, fields: Fields) =>
  z.strictObject({ state: z.literal(name).describe('What is known of it'), stop, ...fields });

const interruption = z.discriminatedUnion('state', [inState('Down', {}), inState('Back', { resume })]);

const name = z.string().describe('Name of its unit');
const unit = {
  name,
  start: resume.describe('Its unit has run since a moment between these times'),
  isRestarted: flag('The unit has started or passed its gate since the stop, and has not run throughout'),
};

/** A program is `Down` whenever writes are, since it can do nothing without them. */
const program = z.discriminatedUnion('state', [
  inState('Down', { name }),
  // Its unit runs, and its first heartbeat is awaited.
  inState('Started', unit),
  inState('Back', { ...unit, resume, isConfirmed: flag('A heartbeat has dated its return') }),
]);

export const sightingsSchema = z
  .strictObject({
    cause: z.string().describe('The reason with which the outage began'),
    node: z.string().optional().describe('Node that was primary then'),
    detectionTime: utcTime.describe('When the controller noticed it'),
    group: interruption.describe(
      'The whole outage. It begins with the first stop, and is over only if all else is back',
    ),
    writes: interruption.optional().describe('Its latest stop of writes, other than for a handover'),
    earlierStopSeconds: z.number().min(0).optional().describe('Total length of its earlier stops of writes'),
    programs: z.array(program.describe('One program')).optional().describe('The programs that it affects'),
    relapsed: flag('A program exited again soon after its start, and is not proven to work'),
    isEndHidden: flag('A program is still loading, and has no heartbeat to show when it has finished'),
  })
  .describe('What was seen of status.outage');

export type Sightings = z.infer<typeof sightingsSchema>;
export type Stop = z.infer<typeof stop>;
export type Resume = z.infer<typeof resume>;
export type Interruption = z.infer<typeof interruption>;
export type Program = z.infer<typeof program>;
