import { z } from 'zod';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { formatProblem, type ParsedGroup, parseFailoverGroup, problemsOf } from '../../../../crd/parse.ts';
import { readStatus } from '../../../../crd/read-status.ts';
import type { Status } from '../../../../crd/status.ts';
import { optionsAmong, serviceDatabaseFile } from '../file/options-for-file.ts';
import { applyOverlay, overlaySchema } from '../file/request-overlay.ts';
import type { Row } from './table.ts';

const specSchema = z.looseObject({
  /** YAML, as it was written. Absent: the group was deleted. */
  document: z.string().optional(),
  generation: z.int().min(0),
  requests: overlaySchema,
  /** The fields that commands edit, as `understudy apply` last set them. */
  applied: z.object({ primary: z.string(), paused: z.boolean() }).optional(),
});

const statusSchema = z.looseObject({
  status: z.unknown(),
  /** The document that the status is based on. It stays in force while a newer one is invalid for this release. */
  document: z.string().optional(),
});

export type SpecValue = z.infer<typeof specSchema>;
export type StatusValue = z.infer<typeof statusSchema>;

export interface GroupRows {
  readonly spec: SpecValue;
  /** The stored document, with its requests and generation. */
  readonly parsed: ParsedGroup;
  /** The stored document if it is valid, or else the last valid one. */
  readonly inForce: { readonly group: FailoverGroup; readonly document: string } | undefined;
  readonly status: Status;
}

/** Parses a spec row. A damaged row counts as an empty document, which is invalid, and not as a deleted group. */
export function specValueOf(row: Row | undefined): SpecValue {
  const none = { generation: 0, requests: {} };
  return row === undefined ? none : (specSchema.safeParse(row.value).data ?? { ...none, document: '' });
}

export const groupNamesIn = (rows: readonly Row[]): string[] =>
  rows
    .filter((row) => row.kind === 'spec' && specValueOf(row).document !== undefined)
    .map(({ group }) => group)
    .sort();

export const locationOf = (name: string): string => `database/${name}`;

/** Parses a group's spec and status rows. undefined: there is no such group. `parse` may be a cache. */
export function readGroupRows(
  specRow: Row | undefined,
  statusRow: Row | undefined,
  parse: typeof parseFailoverGroup = parseFailoverGroup,
): GroupRows | undefined {
  const spec = specValueOf(specRow);
  if (specRow === undefined || spec.document === undefined) return undefined;
  const recorded = statusSchema.safeParse(statusRow?.value).data;
  const read = (document: string): ParsedGroup => {
    const result = parse(document, locationOf(specRow.group));
    if (!result.ok) return result;
    const group = applyOverlay(spec.requests, result.group);
    return { ...result, group: { ...group, metadata: { ...group.metadata, generation: spec.generation } } };
  };
  const parsed = read(spec.document);
  const document = parsed.ok ? spec.document : (recorded?.document ?? '');
  const valid = parsed.ok ? parsed : read(document);
  const status = readStatus(recorded?.status)?.status ?? {};
  return { spec, parsed, status, inForce: valid.ok ? { group: valid.group, document } : undefined };
}

/** Returns the flags with which a printed command selects a group. `defaultFile` needs no --database-from. */
export const optionsForDatabase = (
  file: string,
  name: string,
  names: readonly string[],
  defaultFile: string = serviceDatabaseFile,
): readonly string[] => [
  ...(file === defaultFile ? [] : ['--database-from', file]),
  ...optionsAmong(names.length, name),
];

export const problemOf = ({ parsed }: GroupRows): string => problemsOf(parsed).map(formatProblem).join('\n');
