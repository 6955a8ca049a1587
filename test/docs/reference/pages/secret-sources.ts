import type { Field, Schema } from '../extract/fields.ts';

export const isSecretSource = ({ properties = {} }: Schema): boolean =>
  'secret' in properties && 'env' in properties;

/** All secret sources have the same fields. This lists them once, under `*From`. */
export function withSharedSecretSource(fields: readonly Field[]): Field[] {
  const sources = fields.filter(({ schema }) => isSecretSource(schema)).map(({ path }) => `${path}.`);
  const [first = ''] = sources;
  return [
    ...fields.filter(({ path }) => !sources.some((source) => path.startsWith(source))),
    ...fields
      .filter(({ path }) => path.startsWith(first))
      .map((field) => ({ ...field, path: field.path.replace(first, '*From.') })),
  ];
}
