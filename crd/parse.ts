import type { z } from 'zod';
import { annotationFaults } from './annotations.ts';
import { explainIssue, maskInput, maskPath, maxMaskedLength } from './explain-issue.ts';
import { type FailoverGroup, failoverGroupSchema } from './failover-group.ts';
import { mapStrings, maskText } from './mask.ts';
import { migrateStatus } from './migrate-status.ts';
import { type Fault, isRecord, listAt, valueAt } from './partial-check.ts';
import { formatPath, formatProblem, type Path, type Problem, sortProblems } from './problem.ts';
import { addressUnit } from './spec/address-spec.ts';
import { impossibleDrills } from './spec/drill-spec.ts';
import { misleadingTimes } from './spec/schedule-spec.ts';
import { truncateStrings } from './spec/schema-fields.ts';
import { namesOf } from './spec/spec-checks.ts';
import { numbersForNames } from './yaml/written-numbers.ts';
import { hiddenCause, readYaml } from './yaml/yaml-source.ts';

export { formatProblem };

export type ParsedGroup =
  /** `warnings`: likely mistakes. An earlier release accepted them, so they do not make the group invalid. */
  | { readonly ok: true; readonly group: FailoverGroup; readonly warnings?: readonly Problem[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

export const problemsOf = (parsed: ParsedGroup): readonly Problem[] => (parsed.ok ? [] : parsed.problems);

export const warningsOf = (parsed: ParsedGroup): string[] =>
  parsed.ok ? (parsed.warnings ?? []).map(formatProblem) : [];

type Checked =
  | { readonly ok: true; readonly group: FailoverGroup }
  | { readonly ok: false; readonly faults: readonly Fault[] };

function check(document: unknown): Checked {
  const result = failoverGroupSchema.safeParse(
    truncateStrings(withCurrentStatus(document), failoverGroupSchema),
  );
  if (result.success) return { ok: true, group: withAddressUnit(result.data) };
  const subject = { schema: failoverGroupSchema, document };
  const { issues } = result.error;
  const pathsOf = (some: typeof issues) => new Set(some.map(({ path }) => path.join('\0')));
  const mistyped = pathsOf(issues.filter(({ code }) => code === 'invalid_type'));
  const tooLong = pathsOf(issues.filter((one) => one.code === 'too_big' && one.origin === 'string'));
  const relevant = issues.filter(({ code, path }) => {
    // Drop follow-up issues: the length of a value of the wrong type, and any other issue of a string that is too long.
    if (mistyped.has(path.join('\0'))) return !code.startsWith('too_');
    return code === 'too_big' || !tooLong.has(path.join('\0'));
  });
  return { ok: false, faults: relevant.flatMap((issue) => explainIssue(issue, subject)) };
}

/** Adds the virtual IP as the first unit, so that it is under the same epoch, lease and proofs as the programs. */
function withAddressUnit(group: FailoverGroup): FailoverGroup {
  const { address, units } = group.spec;
  if (address === undefined) return group;
  return { ...group, spec: { ...group.spec, units: [{ name: addressUnit(address) }, ...units] } };
}

/** Migrates the status, which `kubectl get -o yaml` prints too. */
function withCurrentStatus(document: unknown): unknown {
  const status = valueAt(document, 'status');
  return status === undefined ? document : { ...(document as object), status: migrateStatus(status) };
}

function faultyAnnotations(document: unknown): readonly Fault[] {
  const annotations = valueAt(document, 'metadata', 'annotations');
  if (typeof annotations !== 'object' || annotations === null) return [];
  const texts = Object.entries(annotations).filter(
    (entry): entry is [string, string] => typeof entry[1] === 'string',
  );
  const nodes = namesOf(listAt(document, 'spec', 'nodes')).map(({ name }) => name);
  return annotationFaults(Object.fromEntries(texts), [...new Set(nodes)]).map((fault) => ({
    ...fault,
    path: ['metadata', 'annotations', ...fault.path],
  }));
}

/**
 * Reads one group from the text of a YAML file. All mistakes are reported at once, from top to bottom.
 * `file` is only for the messages. Never throws.
 */
export function parseFailoverGroup(text: string, file: string): ParsedGroup {
  const parsed = parseText(text, file);
  const cause = parsed.ok ? undefined : hiddenCause(text);
  return cause === undefined ? parsed : { ok: false, problems: [{ file, path: '', ...cause }] };
}

function parseText(text: string, file: string): ParsedGroup {
  const reading = readYaml(text);
  if (!reading.ok)
    return {
      ok: false,
      problems: sortProblems(reading.faults.map((fault) => ({ file, path: '', ...fault }))),
    };
  const { value, unquoted, locate } = reading;
  const message =
    'goes to the agent as it is written, but kubectl and Understudy 0.4 read it as a number: put it in quotes';
  const cautions = [...unquoted.map((path) => ({ path, message })), ...emptySources(value)];
  return parseValue(value, checkAsInFile, (path) => ({ file, ...locate(path) }), cautions);
}

/**
 * Warns of `{password:VALUE}`: a name without a value, dropped like an empty section. That name may hold the secret.
 */
const emptySources = (document: unknown): Fault[] =>
  listAt(document, 'spec', 'nodes').flatMap((_node, index) => {
    const path = ['spec', 'nodes', index, 'fence', 'agent', 'parametersFrom'];
    const sources = valueAt(document, ...path);
    const message = 'has an entry without a source, which is ignored: write it like password: {file: PATH}';
    return isRecord(sources) && Object.values(sources).includes(null) ? [{ path, message }] : [];
  });

/**
 * Validates by the rules for files: quoted numbers and empty sections are accepted, and annotations are checked too.
 */
function checkAsInFile(document: unknown): Checked {
  const strict = check(document);
  const checked = strict.ok ? strict : check(coerce(document, failoverGroupSchema));
  const faults = [...faultsOf(checked), ...faultyAnnotations(document)];
  return faults.length === 0 ? checked : { ok: false, faults };
}

const faultsOf = (checked: Checked): readonly Fault[] => (checked.ok ? [] : checked.faults);

/**
 * Checks an object from an API server. Invalid annotations pass, since Kubernetes does not check them when
 * they are written. The code that reads them reports the problem. Never throws.
 */
export const validateFailoverGroup = (value: unknown): ParsedGroup =>
  parseValue(value, check, () => ({ file: '', line: 0, column: 0 }), roundedNumbers(value));

const roundedNumbers = (document: unknown): Fault[] =>
  numbersForNames(document)
    .filter((path) => !Number.isSafeInteger(valueAt(document, ...path)))
    .map((path) => ({ path, message: 'may have lost digits as a number: put it in quotes' }));

/**
 * Validates a document. Messages come from checking a masked copy, so none repeats a secret, however it is
 * cut or split.
 */
function parseValue(
  document: unknown,
  checkOf: (document: unknown) => Checked,
  placeOf: (path: Path) => Pick<Problem, 'file' | 'line' | 'column'>,
  cautions: readonly Fault[],
): ParsedGroup {
  const checked = checkOf(document);
  if (checked.ok) {
    const { spec } = checked.group;
    const warnings = [...misleadingTimes(spec), ...impossibleDrills(spec), ...cautions].map(
      ({ path, message }) => ({
        ...placeOf(path),
        path: formatPath(path),
        message,
      }),
    );
    return warnings.length === 0 ? checked : { ...checked, warnings };
  }
  const copy = mapStrings(document, (text) => maskInput(text));
  const byPath = (result: Checked) => Map.groupBy(faultsOf(result), ({ path }) => formatPath(path));
  const masked = byPath(copy === document ? checked : checkOf(copy));
  const problems = [...byPath(checked)]
    .flatMap(([path, faults]) => masked.get(path) ?? faults)
    .map(({ path, message, suggestion }) => ({
      ...placeOf(path),
      path: formatPath(maskPath(path, { schema: failoverGroupSchema, document })),
      message: maskText(message.slice(0, maxMaskedLength)),
      ...(suggestion === undefined ? {} : { suggestion }),
    }));
  return { ok: false, problems: sortProblems(problems) };
}

/** Not dropped when empty: an empty `tls` turns TLS on, and no `days` or `on` (`true` to kubectl) means all. */
const ambiguousIfEmpty: readonly PropertyKey[] = ['tls', 'on', 'true', 'days'];

/**
 * Reads `port: "6379"` and `paused: "false"`, as templates write them, and drops a section whose lines are
 * all comments.
 */
function coerce(document: unknown, schema: z.ZodType): unknown {
  let copy: unknown;
  for (const issue of schema.safeParse(truncateStrings(document, schema)).error?.issues ?? []) {
    const key = issue.path.at(-1);
    if (issue.code !== 'invalid_type' || key === undefined) continue;
    const value = valueAt(document, ...issue.path);
    const isSection = typeof key === 'string' && ['object', 'record', 'array'].includes(issue.expected);
    const isDropped = value === null && isSection && !ambiguousIfEmpty.includes(key);
    const isQuoted = typeof value === 'string' && quotable[issue.expected]?.test(value) === true;
    if (!isDropped && !isQuoted) continue;
    // Aliases share objects, which this copy separates.
    copy ??= JSON.parse(JSON.stringify(document));
    const parent = valueAt(copy, ...issue.path.slice(0, -1)) as object;
    if (isQuoted) Reflect.set(parent, key, JSON.parse(value.toLowerCase()));
    else Reflect.deleteProperty(parent, key);
  }
  return copy ?? document;
}

/** Excludes numbers with a leading zero, which may mean octal. */
const decimal = /^-?(0|[1-9]\d*)(\.\d+)?$/;
const quotable: Readonly<Record<string, RegExp>> = {
  number: decimal,
  int: decimal,
  boolean: /^(true|false)$/i,
};
