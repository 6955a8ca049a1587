import { isDeepStrictEqual } from 'node:util';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { formatProblem, parseFailoverGroup, warningsOf } from '../../../../crd/parse.ts';
import type { Status } from '../../../../crd/status.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { rebase } from '../file/request-overlay.ts';
import { locationOf, type SpecValue, type StatusValue, specValueOf } from './group-rows.ts';
import { type ListedRow, NoSchema, type Table } from './table.ts';

export const rowOf = (rows: readonly ListedRow[], group: string, kind: string): ListedRow | undefined =>
  rows.find((row) => row.group === group && row.kind === kind);

/** Lists all rows, or none if the table has not been created yet. */
export const rowsIfAny = (table: Table): Promise<readonly ListedRow[]> =>
  table.list().catch((cause: unknown) => (cause instanceof NoSchema ? [] : Promise.reject(cause)));

/** Parses a group's YAML. Throws UnderstudyError with every problem. */
export function validGroup(
  document: string,
  location: string,
  warn?: (warning: string) => void,
): FailoverGroup {
  const parsed = parseFailoverGroup(document, location);
  if (!parsed.ok) throw new UnderstudyError('GroupInvalid', parsed.problems.map(formatProblem).join('\n'));
  for (const warning of warningsOf(parsed)) warn?.(warning);
  return parsed.group;
}

/** Changes a spec row by compare-and-swap, and retries on a conflict. Resolves with whether anything changed. */
export async function changeSpec(
  table: Table,
  group: string,
  change: (value: SpecValue) => SpecValue,
): Promise<boolean> {
  for (;;) {
    const row = rowOf(await table.listGroup(group), group, 'spec');
    const before = specValueOf(row);
    const after = change(before);
    if (isDeepStrictEqual(after, before)) return false;
    if ((await table.put({ group, kind: 'spec' }, after, { expected: row?.revision ?? 0 })) !== undefined)
      return true;
  }
}

/** Returns the spec row with a new YAML document. The generation grows only if the parsed spec differs. */
export function withDocument(value: SpecValue, document: string, group: FailoverGroup): SpecValue {
  const before = parseFailoverGroup(value.document ?? '', '');
  const isSame = before.ok && isDeepStrictEqual(before.group.spec, group.spec);
  return {
    ...value,
    document,
    generation: value.generation + (isSame ? 0 : 1),
    requests: rebase(value.requests, group),
  };
}

/** Creates or updates a group in an existing table, and keeps its requests. Resolves with whether its document changed. */
export async function applyDocument(table: Table, document: string, group: FailoverGroup): Promise<boolean> {
  const { primary, paused } = group.spec;
  let isChanged = false;
  await changeSpec(table, group.metadata.name, (value) => {
    isChanged = value.document !== document;
    return { ...withDocument(value, document, group), applied: { primary, paused } };
  });
  return isChanged;
}

/** A group with its history, on its way from one store to another. */
export interface GroupExport {
  readonly document: string;
  readonly generation: number;
  readonly status: Status;
  readonly requests: SpecValue['requests'];
}

/** Replaces whatever the database has under the group's name. No controller may be managing it. */
export async function importGroup(
  table: Table,
  { document, generation, status, requests }: GroupExport,
): Promise<void> {
  const { name: group } = validGroup(document, locationOf('import')).metadata;
  await table.listOrCreate();
  // The spec comes last, since it makes the group visible.
  await table.put({ group, kind: 'status' }, { status, document } satisfies StatusValue, { expected: 'any' });
  await changeSpec(table, group, () => ({ document, generation: Math.max(generation, 1), requests }));
}

/** Empties the group's rows. If they were deleted, controllers would assume a database restore and write them back. */
export async function deleteGroup(table: Table, group: string): Promise<void> {
  await changeSpec(table, group, () => ({ generation: 0, requests: {} }));
  await table.put({ group, kind: 'status' }, { status: {} } satisfies StatusValue, { expected: 'any' });
}
