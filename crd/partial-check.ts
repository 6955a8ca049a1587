import { z } from 'zod';
import type { Path } from './problem.ts';

/** One mistake: its place (relative to the checked value), what is wrong, and what would be right. */
export interface Fault {
  readonly path: Path;
  readonly message: string;
  readonly suggestion?: string | undefined;
}

/**
 * Adds a cross-field check to a zod schema. It runs even if a field is invalid, so that all problems of a
 * file are reported at once. `find` must therefore accept a value of any shape.
 */
export function checkAcross<T extends z.ZodType>(schema: T, find: (value: unknown) => readonly Fault[]): T {
  const check = z.superRefine(
    (value: unknown, context) => {
      for (const { path, message, suggestion } of find(value))
        context.addIssue({ code: 'custom', path: [...path], message, input: value, params: { suggestion } });
    },
    { when: () => true },
  );
  return schema.check(check) as T;
}

/** Like `checkAcross`, for a string. `why` returns what is wrong with it, or undefined. */
export const checkText = (schema: z.ZodString, why: (text: string) => string | undefined): z.ZodString =>
  checkAcross(schema, (value) => {
    const message = typeof value === 'string' ? why(value) : undefined;
    return message === undefined ? [] : [{ path: [], message }];
  });

/** The entries with a duplicate key, each with the index of the first occurrence. Undefined keys are ignored. */
export const repeats = <Key>(keys: readonly Key[]): { key: Key; index: number; first: number }[] =>
  keys
    .map((key, index) => ({ key, index, first: keys.indexOf(key) }))
    .filter(({ key, index, first }) => key !== undefined && first !== index);

/** The value at a path inside a document of unknown shape, or undefined. */
export function valueAt(value: unknown, ...path: readonly PropertyKey[]): unknown {
  let current = value;
  for (const key of path) {
    if (typeof current !== 'object' || current === null || !Object.hasOwn(current, key)) return undefined;
    current = (current as Record<PropertyKey, unknown>)[key];
  }
  return current;
}

/** The list at a path inside a document of unknown shape; empty when there is none. */
export function listAt(value: unknown, ...path: readonly PropertyKey[]): readonly unknown[] {
  const found = valueAt(value, ...path);
  return Array.isArray(found) ? found : [];
}

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns a fault unless the map has exactly one of these fields. `listed` names them in the message. */
export function exactlyOneFaults(
  value: unknown,
  fields: readonly string[],
  listed = fields.join(', '),
): Fault[] {
  const given = fields.filter((field) => valueAt(value, field) !== undefined);
  if (given.length === 1) return [];
  const found = given.length === 0 ? 'none of them is given' : `${given.join(' and ')} are given`;
  return [{ path: [], message: `must have exactly one of ${listed}, but ${found}` }];
}

/** The same check as a CEL rule for the API server. */
export const exactlyOneRule = (fields: readonly string[], listed = fields.join(', ')) => ({
  rule: `${fields.map((field) => `(has(self.${field}) ? 1 : 0)`).join(' + ')} == 1`,
  message: `exactly one of ${listed} must be given`,
});

export const celList = (names: readonly string[]): string =>
  `[${names.map((name) => `'${name}'`).join(', ')}]`;
