import { z } from 'zod';
import { flag, recordOf, utcTime } from '../field-formats.ts';

const args = z.array(z.string().describe('The program, or one argument'));

const remedySchema = recordOf('A command that helps', {
  on: z.string().describe('Where to run it: the name of a node, or "the controller"'),
  args: args.describe('The command as an argument list, without shell quoting'),
  andThen: args.optional().describe('A second command, to run if the first one succeeds'),
});

export const remediesSchema = z
  .array(remedySchema)
  .optional()
  .describe('The commands that the message names, in its order');

const messageParts = {
  fact: z
    .string()
    .optional()
    .describe('The first part of the message: what is so. Absent if it has no other'),
  why: z.string().optional().describe('Its second part: the reason, and what it costs'),
  step: z.string().optional().describe('Its third part: the next step, with at most one command at its end'),
  more: z.string().optional().describe('Its last part: details and alternatives'),
};

const findingSchema = recordOf('A finding. Reason and subject identify it', {
  reason: z.string().describe('One CamelCase word'),
  severity: z
    .enum(['critical', 'warning', 'info'])
    .describe('critical: writes or programs are affected now. warning: a risk. info: expected state'),
  subject: z.string().describe('What it is about: group, a node, a unit, a sink, or NODE/DETAIL'),
  message: z.string().describe('The fact, the reason, and what to do next'),
  ...messageParts,
  remedies: remediesSchema,
  cause: z.string().optional().describe('REASON/SUBJECT of the finding that causes it and has the advice'),
  condition: z.string().optional().describe('The condition that it keeps from being True'),
  until: utcTime.optional().describe('For a past event: ignore it after this time'),
  backup: z.string().optional().describe('The backup that it offers, which is retained meanwhile'),
  acknowledged: flag('It matches an entry of spec.acknowledge'),
});

export const findingsSchema = z.array(findingSchema).describe('Every current finding, most severe first');

export type Remedy = z.infer<typeof remedySchema>;
export type ReportedFinding = z.infer<typeof findingSchema>;
export type MessageParts = Pick<ReportedFinding, keyof typeof messageParts>;
export type Severity = ReportedFinding['severity'];
