import { z } from 'zod';
import { attempt } from './attempt.ts';

/**
 * Records, as JSON, the Git commit that a stored group comes from. It is in the document, so both change in one write.
 */
export const originAnnotation = 'source.understudy.dev/git';

const repository = {
  url: z.string().describe('URL of the repository'),
  branch: z
    .string()
    .optional()
    .describe('The branch. Absent: the default one, until its first commit is in force'),
};

const revision = z.object({
  commit: z.string().describe('ID of the commit in force'),
  subject: z.string().describe('Its subject, as plain text'),
  author: z.string().describe('Its author, as plain text'),
  file: z.string().describe("The group's file in the repository"),
  blob: z.string().describe("Git's ID of that file's content"),
});

/** The fields of the spec that CLI commands edit. */
const editable = z.strictObject({
  primary: z.string().describe('spec.primary, as switchover has set it'),
  paused: z.boolean().describe('spec.paused, as pause or resume has set it'),
});

/** `committed`: the values in the repository. `fixedBranch`: the branch that is followed if none was named. */
const originSchema = z.object({
  ...repository,
  fixedBranch: z.string().optional(),
  ...revision.shape,
  committed: editable,
});

export const sourceStatus = z
  .strictObject({
    ...repository,
    path: z.string().optional().describe('The folder or file in the repository. Absent: its top level'),
    ...revision.partial().shape,
    overrides: editable.partial().optional().describe('What commands have changed since, and Git lacks'),
  })
  .describe('The Git repository that the controller follows, and the commit that the spec comes from');

export type Origin = z.infer<typeof originSchema>;
export type SourceStatus = z.infer<typeof sourceStatus>;
export type Commit = Pick<Origin, 'commit' | 'subject' | 'author'>;
type Editable = z.infer<typeof editable>;

interface Group {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> | undefined };
  readonly spec: Editable;
}

/** Parses the group's `originAnnotation`. undefined: the group does not come from Git. */
export function gitOriginOf({ metadata }: Group): Origin | undefined {
  return attempt(
    () => originSchema.safeParse(JSON.parse(metadata.annotations?.[originAnnotation] ?? 'null')).data,
  );
}

/** The values with which CLI commands override Git. For a group that Git does not manage yet, only a pause counts. */
export function commandEdits(live: Group, origin: Origin | undefined): Partial<Editable> {
  const { primary, paused } = live.spec;
  const committed = origin?.committed ?? { primary, paused: false };
  return {
    ...(primary !== committed.primary && { primary }),
    ...(paused !== committed.paused && { paused }),
  };
}

/**
 * Returns the CLI edits that survive a new commit: those of fields that it leaves alone. `primary` must still
 * be a node.
 */
export function keptEdits(
  live: Group,
  { spec: next }: { readonly spec: Editable & { readonly nodes: readonly { readonly name: string }[] } },
): Partial<Editable> {
  const origin = gitOriginOf(live);
  const { primary, paused } = commandEdits(live, origin);
  const isListed = primary !== undefined && next.nodes.some(({ name }) => name === primary);
  const keepsPrimary = isListed && next.primary === origin?.committed.primary;
  return {
    ...(keepsPrimary && { primary }),
    ...(paused !== undefined && paused !== next.paused && { paused }),
  };
}

export const shortId = (commit: string): string => commit.slice(0, 12);

export const commitText = ({ commit = '', subject, author }: Pick<SourceStatus, keyof Commit>): string =>
  `${shortId(commit)} "${subject}" by ${author}`;
