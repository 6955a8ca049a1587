import { z } from 'zod';
import { listOf, recordOf, utcTime as time } from '../field-formats.ts';
import type { Parsed } from '../parsed.ts';
import { refusalStatus, requestTime, type TimedRequest } from './timed-request.ts';

const stayPrefix = 'stay ';

/** True if the rollout must not switch back, because the primary's node may still have the previous code. */
export const asksToStay = (request: string): boolean => request.startsWith(stayPrefix);

/** Reads the value of `understudy.dev/rollout`: `2026-12-24T18:00:00Z` or `stay 2026-12-24T18:00:00Z`. */
export function parseRolloutRequest(request: string): Parsed<TimedRequest> {
  const at = requestTime(asksToStay(request) ? request.slice(stayPrefix.length) : request);
  if (!Number.isNaN(at)) return { ok: true, value: { request, at } };
  const problem = `must be the time of the request, such as "2026-12-24T18:00:00Z", but is "${request}". To request a rollout, run: understudy rollout`;
  return { ok: false, problem };
}

export const formatRolloutRequest = (at: number, { stays = false } = {}): string =>
  `${stays ? stayPrefix : ''}${new Date(at).toISOString()}`;

/** The arguments of the command that makes the same request again. */
export const rolloutArgs = (request: string): string[] =>
  asksToStay(request) ? ['rollout', '--stay'] : ['rollout'];

const request = z.string().describe('The annotation that requested it');

const stepFields = {
  step: z
    .enum(['Stop', 'Load', 'Check', 'Switchover'])
    .describe(
      'Stop: the waiting programs exit. Load: they start and reach their gates. Check: their checks run. Switchover: the node becomes primary, and its programs pass their trial',
    ),
  node: z.string().describe('Node that the step concerns'),
};

const common = {
  request,
  startTime: time,
  steps: listOf('A completed step', {
    ...stepFields,
    seconds: z.number().min(0).describe('How long it took'),
  }).describe('Completed steps'),
};

export const rolloutsStatus = recordOf('Rollouts: restarts of warm programs on one node after the other', {
  open: z
    .strictObject({
      ...common,
      ...stepFields,
      stepTime: time,
      next: z
        .array(z.strictObject(stepFields).describe('A planned step'))
        .describe('Steps after the current one'),
    })
    .optional()
    .describe('The rollout in progress, and its current step'),
  last: z
    .strictObject({
      ...common,
      ...stepFields,
      completionTime: time,
      outcome: z
        .enum(['Completed', 'Failed', 'Stopped'])
        .describe('Result. Stopped: another request or change of primary interrupted the rollout'),
      message: z.string().describe('What went wrong, or how long it took'),
    })
    .optional()
    .describe('The last rollout, and the step at which it ended'),
  refused: refusalStatus.optional(),
});

export type Rollouts = z.infer<typeof rolloutsStatus>;
export type Rollout = NonNullable<Rollouts['open']>;
export type RolloutRecord = NonNullable<Rollouts['last']>;
export type RolloutStep = Rollout['next'][number];
