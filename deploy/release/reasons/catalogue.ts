import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { repairedSchema } from './repaired.ts';

/** What the code reads. `Traits` in reconcilers/reasons.ts explains each. */
const traitsSchema = z
  .object({
    title: z.string(),
    severity: z.enum(['critical', 'warning', 'info']),
    advice: z.enum(['safe', 'judgement']),
    configFault: z.literal(true),
    failsDoctor: z.literal(true),
    inDoctor: z.strictObject({ subject: z.string(), reason: z.string(), urgency: z.int() }).partial(),
    sameFault: z.string(),
    waitsFor: z.enum(['start', 'data', 'person']),
    setup: z.enum(['fixes', 'warns']),
  })
  .partial();

const entrySchema = z
  .strictObject({
    /** A command, an adapter or the node script spells the name out, so `Reason` leaves it out. */
    literal: z.literal(true).optional(),
    ...traitsSchema.shape,
    meaning: z.string(),
    /** Absent: there is nothing to do. */
    remedy: z.string().optional(),
    repaired: repairedSchema,
  })
  .refine(
    ({ repaired, remedy = '' }) => repaired !== 'notAFault' || /^(Wait|None|$)/.test(remedy),
    'the remedy asks a person to act, so say whether the controller repairs it',
  );

const sectionSchema = z.strictObject({
  title: z.string(),
  intro: z.string().optional(),
  reasons: z.record(z.string(), entrySchema),
});

/** One file of reconcilers/reasons, and one table of docs/reference/conditions.md. */
export type Section = z.infer<typeof sectionSchema>;

export function parseSection(path: string, text: string): Section {
  const parsed = sectionSchema.safeParse(parse(text));
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => `${issue.path.join('.')}: ${issue.message}`);
  throw new Error(`${path}: ${problems.join('; ')}`);
}

/** In the order of the reference. */
const files = [
  'primary',
  'standby',
  'fences',
  'blocked',
  'programs',
  'setup',
  'limits',
  'changes',
  'controller',
  'git',
  'doctor',
  'adopt',
  'commands',
  'actions',
  'healthy',
].map((name) => `reconcilers/reasons/${name}.yaml`);

export const sectionsOf = (root: string): Section[] =>
  files.map((path) => parseSection(path, readFileSync(join(root, path), 'utf8')));

/** A remedy's first step as plain text. undefined if it refers to something else, or its command needs arguments. */
function firstStep(remedy = ''): string | undefined {
  const step = remedy.replace(/(?:[.;] .*|\.)$/, '.');
  return /^(?:None|See|$)|message|`understudy |\]\(/.test(step) ? undefined : step.replaceAll('`', '');
}

/** The part of the catalogue that the controller needs, as a module. */
export function catalogueModule(root: string): string {
  const rows = sectionsOf(root)
    .flatMap(({ reasons }) => Object.entries(reasons))
    .filter(([, { literal }]) => literal === undefined)
    .map(
      ([name, entry]) =>
        `  "${name}": ${JSON.stringify({ ...traitsSchema.parse(entry), step: firstStep(entry.remedy) })},`,
    );
  return [
    '// Generated from the YAML files in this folder by `npm run generate`. Do not edit.',
    'export const catalogue = {',
    ...rows,
    '} as const;\n',
  ].join('\n');
}
