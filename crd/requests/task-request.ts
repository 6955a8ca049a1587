import { z } from 'zod';
import { attempt } from '../attempt.ts';
import { recordOf } from '../field-formats.ts';

/**
 * A CLI command requests a task with an annotation of this prefix and an ID, so concurrent commands do not interfere.
 */
export const taskAnnotationPrefix = 'task.understudy.dev/';

/** A request is started within this time (ms) or never, so one that a killed command left behind does not run later. */
export const taskRequestMs = 300_000;

/** The kinds of task, by the command that asks for each. */
const kinds = {
  backup: 'backup',
  dismiss: 'dismiss',
  doctor: 'doctor',
  'notify test': 'notifyTest',
  plan: 'decisions',
  sync: 'sync',
} as const;

const requestSchema = z.object({
  kind: z.enum(kinds),
  /** The node to back up. */
  from: z.string().optional(),
  /** Take no new backup. Only merge each two-part backup (an RDB and the writes after it) into an ordinary one. */
  onlyJoin: z.boolean().optional(),
  /** The only sink to test. */
  sink: z.string().optional(),
  /** The IDs of the preserved snapshots to dismiss. */
  snapshots: z.array(z.string()).optional(),
  /** The commit that the branch must have. */
  commit: z.string().optional(),
  /** Accept a rewritten branch. */
  force: z.boolean().optional(),
  /** Also send the inputs of the last decisions, for `doctor --report`. */
  withSituations: z.boolean().optional(),
  time: z.iso.datetime(),
  /** The X25519 public key to encrypt the result with. */
  replyKey: z.base64url().length(43),
});

export type TaskRequest = z.infer<typeof requestSchema>;
/** Work that a command asks the controller to do with its own permissions and network. */
export type Task = Omit<TaskRequest, 'time' | 'replyKey'>;

/**
 * The requests by ID. Those that this version cannot parse are left out; their commands then do the work themselves.
 */
export function taskRequestsIn(
  annotations: Readonly<Record<string, string>> = {},
): ReadonlyMap<string, TaskRequest> {
  const entries = Object.entries(annotations).flatMap(([name, value]) => {
    if (!name.startsWith(taskAnnotationPrefix)) return [];
    const request = attempt(() => requestSchema.parse(JSON.parse(value)));
    return request === undefined ? [] : [[name.slice(taskAnnotationPrefix.length), request] as const];
  });
  return new Map(entries);
}

export const isExpired = ({ time }: TaskRequest, now: number): boolean =>
  Math.abs(now - Date.parse(time)) >= taskRequestMs;

const anyOf = (names: readonly string[]): string => `${names.slice(0, -1).join(', ')} or ${names.at(-1)}`;

const taskStatus = recordOf('A task that the controller has accepted', {
  id: z.string().describe('ID of the request in the annotation task.understudy.dev/ID'),
  kind: z.string().describe(anyOf(Object.values(kinds))),
  progress: z.string().optional().describe('The current step'),
  endTime: z.string().optional().describe('When it ended; absent while it runs'),
  result: z.string().optional().describe('The result, encrypted for the command that asked'),
});

export type TaskStatus = z.infer<typeof taskStatus>;

export const tasksStatus = z
  .array(taskStatus)
  .describe(`Work that the controller does for a waiting ${anyOf(Object.keys(kinds))} command`);
