import {
  acceptDataOfAnnotation,
  acceptMarkAnnotation,
  confirmFencedAnnotation,
  drainAnnotation,
  drillAnnotation,
  endFormerAnnotation,
  failbackAnnotation,
  forceAnnotation,
  holdAnnotation,
  isOwnAnnotation,
  keysRestoredAnnotation,
  newPasswordAnnotation,
  parseFailbackEpoch,
  parseGroupId,
  parseNodeAtEpoch,
  parseTime,
  restoreAnnotation,
  rolloutAnnotation,
} from '../../../crd/annotations.ts';
import type { Parsed } from '../../../crd/parsed.ts';
import { parseDrillRequest } from '../../../crd/requests/drill-request.ts';
import { parsePasswordRequest } from '../../../crd/requests/password-request.ts';
import { parseRestoreRequest } from '../../../crd/requests/restore-request.ts';
import { parseRolloutRequest } from '../../../crd/requests/rollout-request.ts';
import { parseDrains, parseHolds } from '../../../crd/requests/timed-names.ts';
import type { Overrides } from '../../../reconcilers/facts/situation.ts';

/** Parses the operator's `understudy.dev/*` annotations into requests for the planner. An invalid one is ignored. */
export function overridesOf(annotations: Readonly<Record<string, string>>): Overrides {
  if (!Object.keys(annotations).some(isOwnAnnotation)) return {};
  const read = <T>(name: string, parse: (text: string) => Parsed<T>): T | undefined => {
    const text = annotations[name];
    const parsed = text === undefined ? undefined : parse(text);
    return parsed?.ok === true ? parsed.value : undefined;
  };
  const { names: holds } = parseHolds(annotations[holdAnnotation] ?? '');
  const { names: drains } = parseDrains(annotations[drainAnnotation] ?? '');
  // Every key is required here, so a request that nobody reads fails to compile.
  const all: { [Name in keyof Required<Overrides>]: Overrides[Name] | undefined } = {
    failbackEpoch: read(failbackAnnotation, parseFailbackEpoch),
    confirmedFenced: read(confirmFencedAnnotation, parseNodeAtEpoch),
    acceptDataOf: read(acceptDataOfAnnotation, parseNodeAtEpoch),
    acceptedMark: read(acceptMarkAnnotation, parseGroupId),
    keysRestoredAt: read(keysRestoredAnnotation, parseTime),
    forcedAt: read(forceAnnotation, parseTime),
    drill: read(drillAnnotation, parseDrillRequest),
    rollout: read(rolloutAnnotation, parseRolloutRequest),
    restore: read(restoreAnnotation, parseRestoreRequest),
    newPassword: read(newPasswordAnnotation, parsePasswordRequest),
    endFormerOf: annotations[endFormerAnnotation] || undefined,
    holds: holds.length === 0 ? undefined : holds.map(({ name, until }) => ({ unit: name, ...endOf(until) })),
    drains:
      drains.length === 0 ? undefined : drains.map(({ name, until }) => ({ node: name, ...endOf(until) })),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

const endOf = (until: string | undefined) => (until === undefined ? {} : { until: Date.parse(until) });
