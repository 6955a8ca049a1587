import type { Parsed } from '../parsed.ts';
import { type DrillKind, drillKinds } from '../spec/drill-spec.ts';
import { requestTime, type TimedRequest } from './timed-request.ts';

export interface DrillRequest extends TimedRequest {
  readonly kind: DrillKind;
}

/** Reads the value of `understudy.dev/drill`: `switchover 2026-12-24T18:00:00Z`. */
export function parseDrillRequest(value: string): Parsed<DrillRequest> {
  const [word, time = '', ...more] = value.trim().split(/\s+/);
  const kind = drillKinds.find((known) => known === word);
  const at = requestTime(time);
  if (kind !== undefined && !Number.isNaN(at) && more.length === 0)
    return { ok: true, value: { kind, at, request: value } };
  const problem = `must be a drill and when it was asked for, such as "switchover 2026-12-24T18:00:00Z", but is "${value}". To ask for one, run: understudy drill`;
  return { ok: false, problem };
}

export const formatDrillRequest = ({ kind, at }: Omit<DrillRequest, 'request'>): string =>
  `${kind} ${new Date(at).toISOString()}`;
