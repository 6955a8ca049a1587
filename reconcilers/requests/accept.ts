import type { Refusal, TimedRequest } from '../../crd/requests/timed-request.ts';
import { type Clocks, onWall } from '../facts/time/wall-clock.ts';
import type { Finding } from '../reasons.ts';
import { blocker, type Recorded, type Wanted } from './exclusions.ts';

/** A request is accepted within this time (ms) or never: its annotation may stay for years. */
const requestMs = 60_000;

export const hasExpired = (at: number, { now, wall }: Clocks): boolean =>
  Math.abs(onWall(wall, now) - at) > requestMs;

/** What status keeps for one kind of request. */
export interface Records<Open = { readonly request?: string | undefined }> {
  readonly open?: Open | undefined;
  readonly last?: { readonly request?: string | undefined } | undefined;
  readonly refused?: Refusal | undefined;
}

export const isAnswered = ({ open, last, refused }: Records = {}, request: string): boolean =>
  [open, last, refused].some((one) => one?.request === request);

interface Answering<Known, Open> {
  readonly kind: Wanted;
  readonly asked: TimedRequest | undefined;
  readonly known: Known | undefined;
  /** Called if nothing excludes the request: the work that begins, why it is refused, or undefined to decide later. */
  readonly begin: (request: string) => Open | Finding | undefined;
}

/** The records with the answer to a new request. Each request is answered once, so a refused one never begins later. */
export function withAnswer<Known extends Records>(
  group: Recorded,
  { kind, asked, known, begin }: Answering<Known, NonNullable<Known['open']>>,
): Known | undefined {
  if (asked === undefined || hasExpired(asked.at, group) || isAnswered(known, asked.request)) return known;
  const { request } = asked;
  const answer = blocker(group, kind) ?? begin(request);
  if (answer === undefined) return known;
  const { refused: _earlier, ...others } = known ?? {};
  if (!('reason' in answer)) return { ...others, open: answer } as Known;
  return { ...others, refused: { request, reason: answer.reason, message: answer.message } } as Known;
}
