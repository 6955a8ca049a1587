import { isOwnAnnotation } from '../../crd/annotations.ts';
import type { FailoverGroup } from '../../crd/failover-group.ts';
import { mapStrings, maskValue, redacted } from '../../crd/mask.ts';
import { isRecord } from '../../crd/partial-check.ts';

/** `from` is absent for an added field, `to` for a removed one. */
export interface FieldChange {
  readonly field: string;
  readonly from?: unknown;
  readonly to?: unknown;
}

/** Lists the spec fields and `understudy.dev/` annotations that differ, with defaults applied and secrets masked. */
export const changedFields = (live: FailoverGroup, next: FailoverGroup): FieldChange[] => [
  ...differences('metadata.annotations', ownAnnotations(live), ownAnnotations(next)),
  ...differences('spec', live.spec, next.spec),
];

/** The group with only the annotations that `file` sets. The others are requests of commands, and no part of a review. */
export function withAnnotationsOf(file: FailoverGroup, group: FailoverGroup): FailoverGroup {
  const { annotations: inFile = {} } = file.metadata;
  const shared = Object.entries(group.metadata.annotations ?? {}).filter(([name]) =>
    Object.hasOwn(inFile, name),
  );
  return { ...group, metadata: { ...group.metadata, annotations: Object.fromEntries(shared) } };
}

const ownAnnotations = ({ metadata: { annotations = {} } }: FailoverGroup): object =>
  Object.fromEntries(Object.entries(annotations).filter(([name]) => isOwnAnnotation(name)));

const isNamedList = (value: unknown): value is { name: string }[] =>
  Array.isArray(value) && value.every((item) => isRecord(item) && typeof item.name === 'string');

function childrenOf(value: unknown): Map<string, unknown> | undefined {
  if (isNamedList(value)) return new Map(value.map((item) => [`[${item.name}]`, item]));
  return isRecord(value) ? new Map(Object.entries(value).map(([key, item]) => [`.${key}`, item])) : undefined;
}

function differences(field: string, from: unknown, to: unknown): FieldChange[] {
  if (JSON.stringify(from) === JSON.stringify(to)) return [];
  const [before, after] = [childrenOf(from), childrenOf(to)];
  if (before === undefined || after === undefined)
    return [{ field, from: masked(field, from), to: masked(field, to) }];
  const changes = [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
    differences(field + key, before.get(key), after.get(key)),
  );
  if (changes.length > 0 || !isNamedList(from) || !isNamedList(to)) return changes;
  // Only the order differs.
  return [{ field, from: from.map(({ name }) => name), to: to.map(({ name }) => name) }];
}

/**
 * Fields masked whole, since no pattern could find their secrets: Redis credentials, a password hash, fence commands.
 */
const secretField =
  /^spec\.redis\.config\..*(pass|auth$|secret|token|key$)|new-password$|\b(command|powerOn)$/;

function masked(field: string, value: unknown): unknown {
  if (typeof value === 'boolean' && field.endsWith('.powerOn')) return value;
  if (value !== undefined && secretField.test(field)) return redacted;
  return mapStrings(value, (text, name) => (secretField.test(name) ? redacted : maskValue(text)));
}
