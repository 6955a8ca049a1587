import type { Refusal, TimedRequest } from '../../crd/requests/timed-request.ts';
import { type Clocks, onWall } from '../facts/time/wall-clock.ts';
import type { Finding } from '../reasons.ts';
import { blocker, type Recorded, type Wanted } from './exclusions.ts';

/** A request is accepted within this time (ms) or never: its annotation may stay for years. */
const maxRequestAgeMs = 60_000;

export const hasExpired = (at: number, { now, wall }: Clocks): boolean =>
  Math.abs(onWall(wall, now) - at) > maxRequestAgeMs;

/** What status stores for one kind of request: the running one (`open`), the last finished one and the last refusal. */
export interface Records<Open = { readonly request?: string | undefined }> {
  readonly open?: Open | undefined;
  readonly last?: { readonly request?: string | undefined } | undefined;
  readonly refused?: Refusal | undefined;
}

export const isAnswered = ({ open, last, refused }: Records = {}, request: string): boolean =>
  [open, last, refused].some((one) => one?.request === request);

interface RequestInput<Known, Open> {
  readonly kind: Wanted;
  readonly asked: TimedRequest | undefined;
  readonly known: Known | undefined;
  /** Called if no running work blocks the request. Returns the new `open` record, a refusal, or undefined to wait. */
  readonly begin: (request: string) => Open | Finding | undefined;
}

/** Accepts or refuses the request `asked`, and adds that to the records `known`. */
export function withAnswer<Known extends Records>(
  group: Recorded,
  { kind, asked, known, begin }: RequestInput<Known, NonNullable<Known['open']>>,
): Known | undefined {
  // Each request is decided only once, so a refused one never begins later.
  if (asked === undefined || hasExpired(asked.at, group) || isAnswered(known, asked.request)) return known;
  const { request } = asked;
  const outcome = blocker(group, kind) ?? begin(request);
  if (outcome === undefined) return known;
  const { refused: _earlier, ...others } = known ?? {};
  if (!('reason' in outcome)) return { ...others, open: outcome } as Known;
  return { ...others, refused: { request, reason: outcome.reason, message: outcome.message } } as Known;
}
