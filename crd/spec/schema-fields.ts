import { z } from 'zod';
import type { Path } from '../problem.ts';

/** One field of the schema: enough to explain to a person what belongs there. */
export interface SchemaField {
  readonly description?: string;
  readonly example?: unknown;
  /** The names of its fields, if it is a map with fixed fields. */
  readonly names: readonly string[];
  /** The names that a person would write; the others are Kubernetes's own. */
  readonly namesToShow: readonly string[];
}

type Schema = z.core.$ZodType;

/** The schema inside an optional, nullable or defaulted one. */
const innerOf = (schema: Schema): Schema | undefined => (schema._zod.def as { innerType?: Schema }).innerType;

function unwrapped(schema: Schema): Schema {
  const inner = schema instanceof z.ZodPipe ? schema.in : innerOf(schema);
  return inner === undefined ? schema : unwrapped(inner);
}

function childOf(schema: Schema, key: PropertyKey): Schema | undefined {
  const inner = unwrapped(schema);
  if (inner instanceof z.ZodObject)
    return Object.hasOwn(inner.shape, key) ? inner.shape[String(key)] : undefined;
  if (inner instanceof z.ZodArray) return inner.element;
  return inner instanceof z.ZodRecord ? inner.valueType : undefined;
}

function metaOf(schema: Schema, key: 'description' | 'example' | 'default'): unknown {
  const value =
    key === 'default'
      ? (schema._zod.def as { defaultValue?: unknown }).defaultValue
      : z.globalRegistry.get(schema)?.[key];
  if (value !== undefined) return value;
  const inner = innerOf(schema);
  return inner === undefined ? undefined : metaOf(inner, key);
}

function exampleOf(schema: Schema): unknown {
  const given = metaOf(schema, 'example') ?? metaOf(schema, 'default');
  const inner = unwrapped(schema);
  return (
    given ??
    (inner instanceof z.ZodLiteral || inner instanceof z.ZodEnum ? [...inner._zod.values][0] : undefined)
  );
}

function namesOf(schema: Schema): Pick<SchemaField, 'names' | 'namesToShow'> {
  if (!(schema instanceof z.ZodObject)) return { names: [], namesToShow: [] };
  const names = Object.keys(schema.shape);
  // Hide the field `true`. It exists only because kubectl reads an unquoted `on` as true (notify-spec.ts).
  const described = names.filter(
    (name) => name !== 'true' && metaOf(schema.shape[name], 'description') !== undefined,
  );
  return { names, namesToShow: described.length > 0 ? described : names };
}

/** The field of the schema that a path leads to, or undefined when it leads out of it. */
export function schemaFieldAt(root: Schema, path: Path): SchemaField | undefined {
  const schema = path.reduce<Schema | undefined>((parent, key) => parent && childOf(parent, key), root);
  if (schema === undefined) return undefined;
  const description = metaOf(schema, 'description');
  const inner = unwrapped(schema);
  return {
    ...(typeof description === 'string' ? { description } : {}),
    example: exampleOf(schema),
    ...namesOf(inner),
  };
}

/** Longer than any field name, quoted number or enum value. */
const maxWordLength = 1_024;

function maxLengthOf(schema: Schema | undefined): number {
  const inner = schema && unwrapped(schema);
  if (inner instanceof z.ZodString) return inner.maxLength ?? Number.POSITIVE_INFINITY;
  return inner instanceof z.ZodUnion ? Math.max(...inner.options.map(maxLengthOf)) : maxWordLength;
}

/**
 * Truncates each overlong string to its limit plus one character. It still fails, but no other check sees all of it.
 */
export function truncateStrings(value: unknown, schema: Schema | undefined): unknown {
  if (schema instanceof z.ZodUnknown) return value;
  if (typeof value === 'string') return value.slice(0, maxLengthOf(schema) + 1);
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  const truncate = (item: unknown, key: PropertyKey): unknown =>
    truncateStrings(item, schema && childOf(schema, key));
  if (Array.isArray(value)) return value.map(truncate);
  const maxKeyLength =
    schema !== undefined && unwrapped(schema) instanceof z.ZodRecord ? undefined : maxWordLength;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key.slice(0, maxKeyLength), truncate(item, key)]),
  );
}
