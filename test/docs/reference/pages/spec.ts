import { type Field, fieldsOf, type Schema } from '../extract/fields.ts';
import { code, page, prose, sentence, table } from '../markdown.ts';
import { annotationTable } from './annotations.ts';
import { isSecretSource, withSharedSecretSource } from './secret-sources.ts';
import { statusFieldsForScripts } from './status-fields.ts';

export async function specPage(root: string): Promise<string> {
  const fields = withSharedSecretSource(await fieldsOf(root)).filter(
    ({ path }) => !/(\[\]|\.\*)$/.test(path),
  );
  const below = (parent: string): Field[] =>
    fields.filter(({ path }) => path.startsWith(`${parent}.`) || path.startsWith(`${parent}[].`));
  const top = fields.filter(({ path }) => /^spec\.\w+$/.test(path));
  const hasSection = (field: Field): boolean => below(field.path).length > 0;
  return page(
    'FailoverGroup',
    'A group is one YAML document with `apiVersion: understudy.dev/v1alpha1`, `kind: FailoverGroup`, a `metadata.name` and a `spec`. Files and Kubernetes use the same schema. `understudy validate FILE` checks one; there are [examples](../../crd/examples).',
    'A file may be UTF-8, or UTF-16 with a byte order mark. It may use anchors, merge keys, quoted numbers, or a `kind: List` with one item.',
    'A required field is required only if its parent is present. See also [annotations](#annotations), [status](#status), and the [limits](limits.md) on each value.',
    '## spec',
    specTable(top.filter((field) => !hasSection(field))),
    'Each of the other fields has a section below.',
    ...top
      .filter(hasSection)
      .flatMap((field) => [`## ${field.path}`, introOf(field), specTable(below(field.path))]),
    '## Secret sources',
    'The document never contains a secret. A secret source has exactly one of `secret`, `file` and `env`.',
    specTable(below('*From')),
    '## Annotations',
    'Entries of `metadata.annotations` are requests to the controller. Quote their values.',
    await annotationTable(root),
    '## status',
    'Only the controller writes status: in Kubernetes to the resource, otherwise to `NAME.status.json` in the [state directory](../gitops.md#state), with a copy beside `NAME.yaml`. `understudy status --json` prints it. [Conditions and reasons](conditions.md) have their own page.',
    'The table has the fields that a script usually needs. The [CRD](../../crd/failovergroups.understudy.dev.yaml) describes all of them, as does `kubectl explain failovergroup.status`. Every field [stays compatible](../upgrading.md#compatibility), except `status.internal`.',
    table(
      ['Field', 'Type', 'Description'],
      statusFieldsForScripts(fields).map(({ path, schema }) => [
        code(path),
        typeOf(schema),
        describe(schema),
      ]),
    ),
  );
}

function introOf({ schema, isRequired }: Field): string {
  return [isRequired && 'Required.', schema.items && 'A list.', prose(describe(schema))]
    .filter(Boolean)
    .join(' ');
}

function specTable(fields: readonly Field[]): string {
  return table(
    ['Field', 'Type', 'Default', 'Description'],
    fields.map((field) => [code(field.path), typeOf(field.schema), defaultOf(field), describe(field.schema)]),
  );
}

function defaultOf({ schema, isRequired }: Field): string {
  if (isRequired) return 'required';
  return schema.default === undefined || typeof schema.default === 'object' ? '' : code(schema.default);
}

function typeOf(schema: Schema): string {
  if (isSecretSource(schema)) return '[secret source](#secret-sources)';
  if (schema.items !== undefined) return `list of ${typeOf(schema.items)}`;
  if (schema.additionalProperties !== undefined) return `map of ${typeOf(schema.additionalProperties)}`;
  return schema.enum?.map(code).join(', ') ?? schema.type ?? 'string or integer';
}

function describe({ description = '' }: Schema): string {
  return sentence(description)
    .replace(/\bdocs\/([\w/-]+\.md)/g, '[$1](../$1)')
    .replace(/\b\w+:\/\/\S*[\w/]|\$\w+/g, code);
}
