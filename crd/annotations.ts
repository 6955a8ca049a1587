import { nearest } from './nearest-name.ts';
import type { Parsed } from './parsed.ts';
import type { Fault } from './partial-check.ts';
import { parseDrains } from './requests/drains.ts';
import { parseDrillRequest } from './requests/drill-request.ts';
import { parseHolds } from './requests/holds.ts';
import { parsePasswordRequest } from './requests/password-request.ts';
import { parseRestoreRequest } from './requests/restore-request.ts';
import { parseRolloutRequest } from './requests/rollout-request.ts';

/** `"<epoch>"`: move the primary back to the node in spec.primary. Has no effect under another epoch. */
export const failbackAnnotation = 'understudy.dev/failback';
/** `"<node>@<epoch>"`: an operator confirms that the node is off. */
export const confirmFencedAnnotation = 'understudy.dev/confirm-fenced';
/** `"<node>@<epoch>"`: the operator chooses whose data to keep, when the controller cannot prove which data is right. */
export const acceptDataOfAnnotation = 'understudy.dev/accept-data-of';
/** `"<unit>, <unit> until <time>"`: units that an operator keeps stopped. */
export const holdAnnotation = 'understudy.dev/hold';
/** `"<node>, <node> until <time>"`: nodes that an operator wants to switch off. */
export const drainAnnotation = 'understudy.dev/drain';
/** `"<kind> <time>"`: a drill that an operator asks for. */
export const drillAnnotation = 'understudy.dev/drill';
/** `"<time>"`: a request to restart the warm programs, one node at a time. */
export const rolloutAnnotation = 'understudy.dev/rollout';
/** JSON: a request to replace all data by that of a backup. */
export const restoreAnnotation = 'understudy.dev/restore';
/** `"sha256:<hash> <time>"`: every node is to accept this password too, before the secret changes. */
export const newPasswordAnnotation = 'understudy.dev/new-password';
/** `"<time>"`: the change of the password that began then ends now; the former one is no longer accepted. */
export const endFormerAnnotation = 'understudy.dev/end-former-password';
/** `"off"`: in Kubernetes, the group gets no Services, and existing ones are deleted. */
export const servicesAnnotation = 'understudy.dev/services';

const prefix = 'understudy.dev/';
const nodeAtEpochAnnotations: readonly string[] = [confirmFencedAnnotation, acceptDataOfAnnotation];
const knownAnnotations: readonly string[] = [
  failbackAnnotation,
  ...nodeAtEpochAnnotations,
  holdAnnotation,
  drainAnnotation,
  drillAnnotation,
  rolloutAnnotation,
  restoreAnnotation,
  newPasswordAnnotation,
  endFormerAnnotation,
  servicesAnnotation,
];

const requestParsers: Readonly<Record<string, (value: string) => Parsed<unknown>>> = {
  [drillAnnotation]: parseDrillRequest,
  [rolloutAnnotation]: parseRolloutRequest,
  [restoreAnnotation]: parseRestoreRequest,
  [newPasswordAnnotation]: parsePasswordRequest,
};

const utcSecond = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/;

export interface NodeAtEpoch {
  readonly node: string;
  readonly epoch: number;
}

function epochOf(text: string): number | undefined {
  const epoch = /^(0|[1-9]\d*)$/.test(text) ? Number(text) : Number.NaN;
  return Number.isSafeInteger(epoch) ? epoch : undefined;
}

/** Reads the value of `understudy.dev/failback`: the epoch it was meant for. */
export function parseFailbackEpoch(value: string): Parsed<number> {
  const epoch = epochOf(value);
  if (epoch !== undefined) return { ok: true, value: epoch };
  return { ok: false, problem: `must be the epoch that status shows, such as "7", but is "${value}"` };
}

/** Reads the value of `understudy.dev/confirm-fenced` or `understudy.dev/accept-data-of`. */
export function parseNodeAtEpoch(value: string): Parsed<NodeAtEpoch> {
  const at = value.lastIndexOf('@');
  const [node, epoch] = [value.slice(0, Math.max(at, 0)), epochOf(value.slice(at + 1))];
  if (at > 0 && epoch !== undefined && /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/.test(node)) {
    return { ok: true, value: { node, epoch } };
  }
  const problem = `must be a node and the epoch that status shows, such as "ct100@7", but is "${value}"`;
  return { ok: false, problem };
}

export function formatNodeAtEpoch({ node, epoch }: NodeAtEpoch): string {
  return `${node}@${epoch}`;
}

function drainFault(value: string, nodes: readonly string[]): Fault | undefined {
  const { names, problems } = parseDrains(value);
  const stranger = names.find((one) => !nodes.includes(one.name));
  const unknown =
    stranger === undefined
      ? undefined
      : `names "${stranger.name}", which is none of the nodes: ${nodes.join(', ')}`;
  const message = problems[0] ?? unknown;
  return message === undefined ? undefined : { path: [drainAnnotation], message };
}

function faultOf(name: string, value: string, nodes: readonly string[]): Fault | undefined {
  if (!knownAnnotations.includes(name)) {
    const suggestion = nearest(name, knownAnnotations);
    const message = `is not known; known are ${knownAnnotations.join(', ')}`;
    return { path: [name], message, ...(suggestion === undefined ? {} : { suggestion }) };
  }
  if (name === servicesAnnotation) {
    if (value === 'off' || value === 'on') return undefined;
    return { path: [name], message: `must be "off" or "on", but is "${value}"` };
  }
  if (name === holdAnnotation) {
    const [message] = parseHolds(value).problems;
    return message === undefined ? undefined : { path: [name], message };
  }
  if (name === drainAnnotation) return drainFault(value, nodes);
  const parseRequest = requestParsers[name];
  if (parseRequest !== undefined) {
    const parsed = parseRequest(value);
    return parsed.ok || value === '' ? undefined : { path: [name], message: parsed.problem };
  }
  if (name === endFormerAnnotation) {
    if (value === '' || utcSecond.test(value)) return undefined;
    const message = `must be when the change began, such as "2026-12-24T18:00:00Z", but is "${value}". To end it, run: understudy rotate-password --finish`;
    return { path: [name], message };
  }
  if (!nodeAtEpochAnnotations.includes(name)) {
    const parsed = parseFailbackEpoch(value);
    return parsed.ok ? undefined : { path: [name], message: parsed.problem };
  }
  const parsed = parseNodeAtEpoch(value);
  if (!parsed.ok) return { path: [name], message: parsed.problem };
  if (nodes.includes(parsed.value.node)) return undefined;
  // No similar name is suggested: a wrong one would confirm that a running node is off.
  const message = `names "${parsed.value.node}", which is none of the nodes: ${nodes.join(', ')}. Remove the annotation`;
  return { path: [name], message };
}

/**
 * The mistakes in annotations that the controller reads. For files only: Kubernetes does not check annotations when they
 * are written, and there an invalid one must not make the whole group invalid.
 */
export function annotationFaults(
  annotations: Readonly<Record<string, string>>,
  nodes: readonly string[],
): readonly Fault[] {
  return Object.entries(annotations).flatMap(([name, value]) => {
    const fault = name.startsWith(prefix) ? faultOf(name, value, nodes) : undefined;
    return fault === undefined ? [] : [fault];
  });
}
