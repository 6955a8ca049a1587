import { stringify } from 'yaml';
import type { z } from 'zod';
import { isDistinctive, maskValue, redacted } from './mask.ts';
import { nearest } from './nearest-name.ts';
import { type Fault, valueAt } from './partial-check.ts';
import { plural } from './plural.ts';
import { type Path, shortened } from './problem.ts';
import { secretParameters } from './spec/fence-agent-rules.ts';
import { type SchemaField, schemaFieldAt } from './spec/schema-fields.ts';

interface Subject {
  readonly schema: z.core.$ZodType;
  readonly document: unknown;
}

/** Only this much of a text is masked; messages cut off the rest. It is longer than any valid value in the spec. */
export const maxMaskedLength = 4_200;

/** The suffixes of names that hold a secret, also in the settings of other programs. */
const secretWord = /(?:pass(?:w(?:or)?d|phrase)?|pwd|secret|token|community|auth|key|_kg)/.source;
const secretName = new RegExp(`${secretWord}(?![a-z])`, 'i');
const namedSecret = new RegExp(`(${secretWord}["']? ?[:=] ?)(?!\\[redacted\\]).+`, 'is');

/**
 * Masks secrets in a text that a message quotes from the document. A syntax mistake can put a whole
 * `name:secret` in it.
 */
export const maskInput = (text: string): string =>
  maskValue(text.slice(0, maxMaskedLength)).replace(namedSecret, `$1${redacted}`);

const typeNames: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  object: 'a map',
  record: 'a map',
  array: 'a list',
};

/** Whether messages must hide the value at this path. People often write a secret where only its source belongs. */
function isForSecret(path: Path, { schema }: Subject): boolean {
  const hasSource = schemaFieldAt(schema, path)?.names.some((name) => name.endsWith('From')) === true;
  const isSecret = (key: string): boolean =>
    /(.From|^auth|^config|passw)/i.test(key) || secretParameters.includes(key);
  return hasSource || path.map(String).some(isSecret);
}

function valueText(path: Path, subject: Subject): string {
  const value = valueAt(subject.document, ...path);
  if (value === null) return 'empty';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object') return 'a map';
  const what =
    typeof value === 'string' ? 'the text' : typeof value === 'number' ? 'the number' : 'the value';
  if (isForSecret(path, subject)) return `${what.replace('the', 'a')} that may be a secret (not shown)`;
  const text = typeof value === 'string' ? JSON.stringify(maskInput(value)) : String(value);
  return `${what} ${shortened(text, 60)}`;
}

/**
 * Masks secrets in a path for a message. A key can be a secret too, or the rest of one that YAML has split at a comma.
 */
export const maskPath = (path: Path, subject: Subject): Path =>
  path.map((key, at) => {
    const parent = path.slice(0, at);
    if (typeof key !== 'string' || schemaFieldAt(subject.schema, parent)?.names.includes(key)) return key;
    const isLiteral = isForSecret(parent, subject) && isDistinctive(key) && !/^[A-Za-z-]+$/.test(key);
    if (isLiteral || key.includes('@') || isRestOfSecret(key, valueAt(subject.document, ...parent)))
      return redacted;
    // Without a colon and a space, YAML takes a name and its value for one key.
    const [, name = '', value] = /^([^:=\s]*[:=\s]+)(.+)/s.exec(key) ?? [];
    const hidesValue =
      secretName.test(name) ||
      parent.includes('agent') ||
      (/[:=]/.test(name) && isForSecret(parent, subject));
    return shortened(value !== undefined && hidesValue ? `${name}${redacted}` : maskInput(key), 100);
  });

/** True if the key may be the tail of a secret: YAML reads `cd` in `{password: ab,cd}` as a key without a value. */
const isRestOfSecret = (key: string, map: unknown): boolean =>
  valueAt(map, key) === null &&
  Object.keys(map as object).some((other) => other !== key && secretName.test(other));

function exampleText(field: SchemaField | undefined, { document }: Subject): string {
  if (field?.example === undefined) return '';
  // Only a cluster has Secrets, and a group in a cluster has a namespace.
  if (field.names.includes('secret') && valueAt(document, 'metadata', 'namespace') === undefined)
    return ', for example {file: /etc/understudy/redis-password} or {env: REDIS_PASSWORD}';
  const text = stringify(field.example, {
    collectionStyle: 'flow',
    lineWidth: 0,
    flowCollectionPadding: false,
  });
  return `, for example ${text.trim()}`;
}

function missing(path: Path, subject: Subject): Fault {
  const field = schemaFieldAt(subject.schema, path);
  const what = field?.description === undefined ? '' : ` (${field.description.replace(/\.$/, '')})`;
  return {
    path,
    message: `is missing${what}: put ${String(path.at(-1) ?? 'it')} here${exampleText(field, subject)}`,
  };
}

function suggestUnquoted(value: unknown, expected: string): string | undefined {
  if (expected === 'boolean' && typeof value === 'string') {
    if (/^(yes|on|y|true)$/i.test(value)) return 'true';
    return /^(no|off|n|false)$/i.test(value) ? 'false' : undefined;
  }
  if (
    (expected === 'number' || expected === 'int') &&
    typeof value === 'string' &&
    /^\d+(\.\d+)?$/.test(value)
  ) {
    return String(expected === 'int' ? Math.round(Number(value)) : Number(value));
  }
  return undefined;
}

function wrongType(path: Path, expected: string, subject: Subject): Fault {
  const value = valueAt(subject.document, ...path);
  if (value === undefined) return missing(path, subject);
  const field = schemaFieldAt(subject.schema, path);
  const wanted = typeNames[expected] ?? expected;
  const hint =
    expected === 'string' && (typeof value === 'number' || typeof value === 'boolean')
      ? ' (put it in quotes)'
      : '';
  const message = `must be ${wanted}${hint}, but is ${valueText(path, subject)}${exampleText(field, subject)}`;
  return { path, message, suggestion: suggestUnquoted(value, expected) };
}

function limit(issue: z.core.$ZodIssue & { origin: string }, bound: number | bigint, side: string): string {
  if (issue.origin === 'string' && bound === 1) return 'must not be empty';
  if (issue.origin === 'string') return `must have ${side} ${bound} characters`;
  if (issue.origin === 'array') return `must have ${side} ${plural(bound, 'entry', 'entries')}`;
  return `must be ${side} ${bound}`;
}

function outOfRange(issue: z.core.$ZodIssueTooSmall | z.core.$ZodIssueTooBig, subject: Subject): Fault {
  const [bound, side] = issue.code === 'too_small' ? [issue.minimum, 'at least'] : [issue.maximum, 'at most'];
  const value = valueAt(subject.document, ...issue.path);
  const size = Array.isArray(value) ? `has ${value.length}` : `is ${valueText(issue.path, subject)}`;
  return { path: issue.path, message: `${limit(issue, bound, side)}, but ${size}` };
}

function notAllowed(issue: z.core.$ZodIssueInvalidValue, subject: Subject): Fault {
  const value = valueAt(subject.document, ...issue.path);
  if (value === undefined) return missing(issue.path, subject);
  const allowed = issue.values.map(String);
  const suggestion = typeof value === 'string' ? nearest(value, allowed) : undefined;
  const message = `must be ${allowed.join(' or ')}, but is ${valueText(issue.path, subject)}`;
  return { path: issue.path, message, suggestion };
}

function unknownFields(issue: z.core.$ZodIssueUnrecognizedKeys, subject: Subject): readonly Fault[] {
  const field = schemaFieldAt(subject.schema, issue.path);
  return issue.keys.map((key) => {
    const suggestion = nearest(key, field?.names ?? []);
    const message = `is not a field here; known are ${(field?.namesToShow ?? []).join(', ')}`;
    return { path: [...issue.path, key], message, suggestion };
  });
}

function noneOfUnion(issue: z.core.$ZodIssueInvalidUnion, subject: Subject): Fault {
  const specific = issue.errors.flat().find((error) => error.code !== 'invalid_type');
  if (specific !== undefined) return { path: issue.path, message: specific.message };
  return {
    path: issue.path,
    message: `must be a text, a number or true or false, but is ${valueText(issue.path, subject)}`,
  };
}

/** Turns one zod issue into messages. Each unknown field gets its own, since each has its own line. */
export function explainIssue(issue: z.core.$ZodIssue, subject: Subject): readonly Fault[] {
  switch (issue.code) {
    case 'invalid_type':
      return [wrongType(issue.path, issue.expected, subject)];
    case 'too_small':
    case 'too_big':
      return [outOfRange(issue, subject)];
    case 'invalid_value':
      return [notAllowed(issue, subject)];
    case 'unrecognized_keys':
      return unknownFields(issue, subject);
    case 'invalid_union':
      return [noneOfUnion(issue, subject)];
    case 'invalid_format':
      return [{ path: issue.path, message: `${issue.message}, but is ${valueText(issue.path, subject)}` }];
    case 'custom':
      return [{ path: issue.path, message: issue.message, suggestion: issue.params?.suggestion }];
    default:
      return [{ path: issue.path, message: issue.message }];
  }
}
