import { nearest } from './nearest-name.ts';
import type { Parsed } from './parsed.ts';
import type { Fault } from './partial-check.ts';
import { parseDrillRequest } from './requests/drill-request.ts';
import { parsePasswordRequest } from './requests/password-request.ts';
import { parseRestoreRequest } from './requests/restore-request.ts';
import { parseRolloutRequest } from './requests/rollout-request.ts';
import { parseDrains, parseHolds } from './requests/timed-names.ts';
import { requestTime } from './requests/timed-request.ts';

/** `"<epoch>"`: move the primary back to the node in spec.primary. Has no effect under another epoch. */
export const failbackAnnotation = 'understudy.dev/failback';
/** `"<node>@<epoch>"`: an operator confirms that the node is off. */
export const confirmFencedAnnotation = 'understudy.dev/confirm-fenced';
/**
 * `"<node>@<epoch>"`: the operator chooses whose data to keep, when the controller cannot prove which data is right.
 */
export const acceptDataOfAnnotation = 'understudy.dev/accept-data-of';
/** `"<id>"`: adopt the servers that carry this group ID in `masterauth`. Counts only while status has no `groupId`. */
export const acceptMarkAnnotation = 'understudy.dev/accept-mark';
/** `"<time>"`: single keys were restored then, so earlier comparisons of preserved snapshots are out of date. */
export const keysRestoredAnnotation = 'understudy.dev/keys-restored';
/** `"<time>"`: one move that begins within a minute of that time goes on although the standby is not ready. */
export const forceAnnotation = 'understudy.dev/force';
/** `"<time>"`: refused SSH logins are tried again now. Any other new request has that effect too. */
export const retryLoginsAnnotation = 'understudy.dev/retry-logins';
/** `"<unit>, <unit> until <time>"`: units that an operator keeps stopped. */
export const holdAnnotation = 'understudy.dev/hold';
/** `"<node>, <node> until <time>"`: nodes that an operator wants to switch off. */
export const drainAnnotation = 'understudy.dev/drain';
/** `"<time>"`: an operator paused the group then. It stays paused until this is removed, whatever the spec says. */
export const pauseAnnotation = 'understudy.dev/pause';
/** `"<kind> <time>"`: a drill that an operator asks for. */
export const drillAnnotation = 'understudy.dev/drill';
/** `"<time>"`: a request to restart the warm programs, one node at a time. */
export const rolloutAnnotation = 'understudy.dev/rollout';
/** JSON: a request to replace all data by that of a backup. */
export const restoreAnnotation = 'understudy.dev/restore';
/** `"sha256:<hash> <time>"`: every node is to accept this password too, before the secret changes. */
export const newPasswordAnnotation = 'understudy.dev/new-password';
/** `"<time>"`: ends the password rotation that began then, so the previous password is no longer accepted. */
export const endFormerAnnotation = 'understudy.dev/end-former-password';
/** `"off"`: in Kubernetes, the group gets no Services, and existing ones are deleted. */
export const servicesAnnotation = 'understudy.dev/services';

const prefix = 'understudy.dev/';

export const isOwnAnnotation = (name: string): boolean => name.startsWith(prefix);

export interface NodeAtEpoch {
  readonly node: string;
  readonly epoch: number;
}

function epochOf(text: string): number | undefined {
  const epoch = /^(0|[1-9]\d*)$/.test(text) ? Number(text) : Number.NaN;
  return Number.isSafeInteger(epoch) ? epoch : undefined;
}

export function parseFailbackEpoch(value: string): Parsed<number> {
  const epoch = epochOf(value);
  if (epoch !== undefined) return { ok: true, value: epoch };
  return { ok: false, problem: `must be the epoch that status shows, such as "7", but is "${value}"` };
}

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

export const parseGroupId = (value: string): Parsed<string> =>
  /^[0-9a-f]{16}$/.test(value)
    ? { ok: true, value }
    : { ok: false, problem: `must be the 16 hex digits that status shows, but is "${value}"` };

/** Reads the value of an annotation that is a time, in ms. */
export function parseTime(value: string): Parsed<number> {
  const time = requestTime(value);
  if (!Number.isNaN(time)) return { ok: true, value: time };
  return { ok: false, problem: `must be a time such as "2026-12-24T18:00:00Z", but is "${value}"` };
}

/** Validates an annotation's value. Returns the problem, or undefined. */
type Check = (value: string, nodes: readonly string[]) => string | undefined;

const problemOf = (parsed: Parsed<unknown>): string | undefined => (parsed.ok ? undefined : parsed.problem);

/** Builds a check from a parser. An empty value is valid: it means that the request was withdrawn. */
const requestCheck =
  (parse: (value: string) => Parsed<unknown>): Check =>
  (value) =>
    value === '' ? undefined : problemOf(parse(value));

const noSuchNode = (name: string, nodes: readonly string[]): string =>
  `names "${name}", which is none of the nodes: ${nodes.join(', ')}`;

const nodeAtEpoch: Check = (value, nodes) => {
  const parsed = parseNodeAtEpoch(value);
  if (!parsed.ok || nodes.includes(parsed.value.node)) return problemOf(parsed);
  // No similar name is suggested: a wrong one would confirm that a running node is off.
  return `${noSuchNode(parsed.value.node, nodes)}. Remove the annotation`;
};

const checks: Readonly<Record<string, Check>> = {
  [failbackAnnotation]: (value) => problemOf(parseFailbackEpoch(value)),
  [confirmFencedAnnotation]: nodeAtEpoch,
  [acceptDataOfAnnotation]: nodeAtEpoch,
  [acceptMarkAnnotation]: requestCheck(parseGroupId),
  [keysRestoredAnnotation]: requestCheck(parseTime),
  [forceAnnotation]: requestCheck(parseTime),
  [retryLoginsAnnotation]: requestCheck(parseTime),
  [pauseAnnotation]: requestCheck(parseTime),
  [holdAnnotation]: (value) => parseHolds(value).problems[0],
  [drainAnnotation]: (value, nodes) => {
    const { names, problems } = parseDrains(value);
    const unknownNode = names.find(({ name }) => !nodes.includes(name));
    return problems[0] ?? (unknownNode && noSuchNode(unknownNode.name, nodes));
  },
  [drillAnnotation]: requestCheck(parseDrillRequest),
  [rolloutAnnotation]: requestCheck(parseRolloutRequest),
  [restoreAnnotation]: requestCheck(parseRestoreRequest),
  [newPasswordAnnotation]: requestCheck(parsePasswordRequest),
  [endFormerAnnotation]: (value) =>
    value !== '' && Number.isNaN(requestTime(value))
      ? `must be when the change began, such as "2026-12-24T18:00:00Z", but is "${value}". To end it, run: understudy rotate-password --finish`
      : undefined,
  [servicesAnnotation]: (value) =>
    value === 'off' || value === 'on' ? undefined : `must be "off" or "on", but is "${value}"`,
};

/** The same rule for names as in `annotationFaults`, as JSON Schema. */
export const annotationNameSchema = () => ({
  if: { pattern: `^${prefix.replaceAll('.', '\\.')}` },
  // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
  then: { enum: Object.keys(checks) },
});

function faultOf(name: string, value: string, nodes: readonly string[]): Fault | undefined {
  const known = Object.keys(checks);
  if (!known.includes(name)) {
    const suggestion = nearest(name, known);
    const message = `is not known; known are ${known.join(', ')}`;
    return { path: [name], message, ...(suggestion === undefined ? {} : { suggestion }) };
  }
  const message = checks[name]?.(value, nodes);
  return message === undefined ? undefined : { path: [name], message };
}

/**
 * Validates the `understudy.dev/*` annotations. For files only: Kubernetes does not check annotations when
 * they are written, and there an invalid one must not make the whole group invalid.
 */
export function annotationFaults(
  annotations: Readonly<Record<string, string>>,
  nodes: readonly string[],
): readonly Fault[] {
  return Object.entries(annotations)
    .filter(([name]) => isOwnAnnotation(name))
    .flatMap(([name, value]) => faultOf(name, value, nodes) ?? []);
}
