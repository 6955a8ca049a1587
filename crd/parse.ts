import { annotationFaults } from './annotations.ts';
import { type Explanation, explainIssue } from './explain-issue.ts';
import { type FailoverGroup, failoverGroupSchema } from './failover-group.ts';
import { withoutFormerNames } from './former-names.ts';
import { listAt, valueAt } from './partial-check.ts';
import { formatPath, type Problem, sortProblems } from './problem.ts';
import { addressUnit } from './spec/address-spec.ts';
import { withNumbersUnquoted } from './yaml/quoted-numbers.ts';
import { hiddenCause, readYaml } from './yaml/yaml-source.ts';

export { formatProblem } from './problem.ts';

export type ParsedGroup =
  | { readonly ok: true; readonly group: FailoverGroup }
  | { readonly ok: false; readonly problems: readonly Problem[] };

type Checked =
  | { readonly ok: true; readonly group: FailoverGroup }
  | { readonly ok: false; readonly explanations: readonly Explanation[] };

function check(document: unknown): Checked {
  const result = failoverGroupSchema.safeParse(withCurrentStatus(document));
  if (result.success) return { ok: true, group: withAddressUnit(result.data) };
  const subject = { schema: failoverGroupSchema, document };
  const { issues } = result.error;
  const mistyped = new Set(
    issues.flatMap(({ code, path }) => (code === 'invalid_type' ? [path.join('\0')] : [])),
  );
  // zod measures the length of a text that should be a list, too.
  const apt = issues.filter(({ code, path }) => !(code.startsWith('too_') && mistyped.has(path.join('\0'))));
  return { ok: false, explanations: apt.flatMap((issue) => explainIssue(issue, subject)) };
}

/** The address belongs to the group like a program: under the same epoch, lease and proofs. It comes first. */
function withAddressUnit(group: FailoverGroup): FailoverGroup {
  const { address, units } = group.spec;
  if (address === undefined) return group;
  return { ...group, spec: { ...group.spec, units: [{ name: addressUnit(address) }, ...units] } };
}

/** `kubectl get -o yaml` prints the status, too, with the former names of its fields. */
function withCurrentStatus(document: unknown): unknown {
  const status = valueAt(document, 'status');
  return status === undefined ? document : { ...(document as object), status: withoutFormerNames(status) };
}

function annotationExplanations(document: unknown): readonly Explanation[] {
  const annotations = valueAt(document, 'metadata', 'annotations');
  if (typeof annotations !== 'object' || annotations === null) return [];
  const texts = Object.entries(annotations).filter(
    (entry): entry is [string, string] => typeof entry[1] === 'string',
  );
  const nodes = listAt(document, 'spec', 'nodes').flatMap((node) => {
    const name = valueAt(node, 'name');
    return typeof name === 'string' ? [name] : [];
  });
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
  if (!reading.ok) {
    return {
      ok: false,
      problems: sortProblems(reading.faults.map((fault) => ({ file, path: '', ...fault }))),
    };
  }
  const { value, locate } = reading.source;
  const strict = check(value);
  const checked = strict.ok ? strict : check(withNumbersUnquoted(value, failoverGroupSchema));
  const explanations = [...(checked.ok ? [] : checked.explanations), ...annotationExplanations(value)];
  if (checked.ok && explanations.length === 0) return checked;
  const problems = explanations.map(({ path, ...rest }) => ({
    file,
    ...locate(path),
    path: formatPath(path),
    ...rest,
  }));
  return { ok: false, problems: sortProblems(problems) };
}

/**
 * Checks an object from an API server. Invalid annotations pass, since Kubernetes does not check them when they are written.
 * The code that reads them reports the problem. Never throws.
 */
export function validateFailoverGroup(value: unknown): ParsedGroup {
  const checked = check(value);
  if (checked.ok) return checked;
  const problems = checked.explanations.map(({ path, ...rest }) => ({
    file: '',
    line: 0,
    column: 0,
    path: formatPath(path),
    ...rest,
  }));
  return { ok: false, problems: sortProblems(problems) };
}
