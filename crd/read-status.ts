import type { z } from 'zod';
import { migrateStatus } from './migrate-status.ts';
import { type Status, statusSchema } from './status.ts';

export interface ReadStatus {
  readonly status: Status;
  /** Fields whose value this version does not understand. They are left out of `status`; all others are kept. */
  readonly leftOut: readonly string[];
}

type Issue = z.core.$ZodIssue;

/**
 * Reads a stored status. Unknown fields are kept and written back.
 * undefined: the value is not a status at all.
 */
export function readStatus(written: unknown): ReadStatus | undefined {
  const remaining = migrateStatus(written ?? {});
  const leftOut: string[] = [];
  // Until the rest is valid, remove the top-level field, or the entry of a top-level list, that has an invalid value.
  for (;;) {
    const result = statusSchema.safeParse(remaining);
    if (result.success) return { status: result.data, leftOut };
    const invalid = result.error.issues.find((issue) => issue.code !== 'unrecognized_keys');
    // The schema neither transforms nor adds anything, so the checked value is the status.
    if (invalid === undefined) return { status: remaining as Status, leftOut };
    if (!leaveOut(remaining, invalid)) return undefined;
    leftOut.push(invalid.path.join('.'));
  }
}

export function leftOutWarning({ leftOut }: ReadStatus): string | undefined {
  return leftOut.length === 0
    ? undefined
    : `another version wrote values that this one does not understand, and ignores: ${leftOut.join(', ')}. All others are used.`;
}

function leaveOut(status: unknown, { path: [field, entry] }: Issue): boolean {
  if (field === undefined) return false;
  const fields = status as Record<PropertyKey, unknown>;
  const list = fields[field];
  if (Array.isArray(list) && typeof entry === 'number') list.splice(entry, 1);
  else delete fields[field];
  return true;
}
