import type { z } from 'zod';
import { valueAt } from '../partial-check.ts';

/** Reads `port: "6379"`, as templates write it, as a number wherever the schema wants one. */
export function withNumbersUnquoted(document: unknown, schema: z.ZodType): unknown {
  let copy: unknown;
  for (const issue of schema.safeParse(document).error?.issues ?? []) {
    if (issue.code !== 'invalid_type' || !['number', 'int'].includes(issue.expected)) continue;
    const value = valueAt(document, ...issue.path);
    // A leading zero may mean octal.
    if (typeof value !== 'string' || !/^-?(0|[1-9]\d*)(\.\d+)?$/.test(value)) continue;
    // Aliases share objects, which this copy separates.
    copy ??= JSON.parse(JSON.stringify(document));
    Reflect.set(valueAt(copy, ...issue.path.slice(0, -1)) as object, issue.path.at(-1) ?? '', Number(value));
  }
  return copy ?? document;
}
