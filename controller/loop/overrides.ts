import {
  acceptDataOfAnnotation,
  confirmFencedAnnotation,
  drainAnnotation,
  drillAnnotation,
  endFormerAnnotation,
  failbackAnnotation,
  holdAnnotation,
  newPasswordAnnotation,
  parseFailbackEpoch,
  parseNodeAtEpoch,
  restoreAnnotation,
  rolloutAnnotation,
} from '../../crd/annotations.ts';
import { parseDrains } from '../../crd/requests/drains.ts';
import { parseDrillRequest } from '../../crd/requests/drill-request.ts';
import { parseHolds } from '../../crd/requests/holds.ts';
import { parsePasswordRequest } from '../../crd/requests/password-request.ts';
import { parseRestoreRequest } from '../../crd/requests/restore-request.ts';
import { parseRolloutRequest } from '../../crd/requests/rollout-request.ts';
import type { Overrides } from '../../reconcilers/facts/situation.ts';

/** The operator's annotations, parsed. An invalid one has no effect. */
export function overridesOf(annotations: Readonly<Record<string, string>>): Overrides {
  const failback = read(annotations[failbackAnnotation], parseFailbackEpoch);
  const fenced = read(annotations[confirmFencedAnnotation], parseNodeAtEpoch);
  const { holds } = parseHolds(annotations[holdAnnotation] ?? '');
  const { names: drains } = parseDrains(annotations[drainAnnotation] ?? '');
  const request = annotations[drillAnnotation];
  const drill = read(request, parseDrillRequest);
  const accepted = read(annotations[acceptDataOfAnnotation], parseNodeAtEpoch);
  const ended = annotations[endFormerAnnotation];
  const restore = read(annotations[restoreAnnotation], parseRestoreRequest);
  const newPassword = read(annotations[newPasswordAnnotation], parsePasswordRequest);
  const rollout = read(annotations[rolloutAnnotation], parseRolloutRequest);
  return {
    ...(rollout === undefined ? {} : { rollout }),
    ...(restore === undefined ? {} : { restore }),
    ...(newPassword === undefined ? {} : { newPassword }),
    ...(ended === undefined || ended === '' ? {} : { endFormerOf: ended }),
    ...(failback === undefined ? {} : { failbackEpoch: failback }),
    ...(fenced === undefined ? {} : { confirmedFenced: fenced }),
    ...(accepted === undefined ? {} : { acceptDataOf: accepted }),
    ...(holds.length === 0 ? {} : { holds: holds.map(({ unit, until }) => ({ unit, ...endOf(until) })) }),
    ...(drill === undefined || request === undefined ? {} : { drill: { ...drill, request } }),
    ...(drains.length === 0
      ? {}
      : { drains: drains.map(({ name: node, until }) => ({ node, ...endOf(until) })) }),
  };
}

const endOf = (until: string | undefined) => (until === undefined ? {} : { until: Date.parse(until) });

function read<T>(
  text: string | undefined,
  parse: (text: string) => { ok: true; value: T } | { ok: false },
): T | undefined {
  if (text === undefined) return undefined;
  const parsed = parse(text);
  return parsed.ok ? parsed.value : undefined;
}
