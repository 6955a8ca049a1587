import { z } from 'zod';
import { recordOf, utcTime } from '../field-formats.ts';

const eventSchema = recordOf('An event', {
  id: z.int().min(1).describe('Sequence number. An event that repeats gets a new one'),
  time: utcTime,
  kind: z
    .enum(['observed', 'decided', 'done'])
    .describe('observed: a change in the group. decided: what the controller will do. done: the outcome'),
  severity: z.enum(['critical', 'warning', 'info']).describe('How serious it is'),
  reason: z.string().describe('One CamelCase word'),
  subject: z.string().optional().describe('What it is about, as in findings. Absent: the group'),
  message: z.string().describe('What happened, and why'),
  ended: z
    .array(z.string().describe('A reason'))
    .optional()
    .describe('For FindingEnded: the reasons of the findings that ended'),
  count: z.int().min(2).optional().describe('How often it has happened since firstTime. Absent: once'),
  firstTime: utcTime.optional(),
});

export const eventsSchema = z
  .array(eventSchema)
  .describe('What was observed, decided and done, oldest first. Bounded in count and size');

export type RecordedEvent = z.infer<typeof eventSchema>;
