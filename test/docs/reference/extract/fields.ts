import { importFrom } from './source-tree.ts';

/** The OpenAPI keywords that the CRD uses. */
export interface Schema {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly string[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly maxProperties?: number;
  readonly 'x-kubernetes-validations'?: readonly { readonly message: string }[];
}

export interface Field {
  /** `[]` stands for a list item, `.*` for a map value: `spec.nodes[].name`. */
  readonly path: string;
  readonly schema: Schema;
  readonly isRequired: boolean;
}

interface Crd {
  readonly spec: { readonly versions: readonly [{ readonly schema: { readonly openAPIV3Schema: Schema } }] };
}

/** Every field of spec and status, parents first. */
export async function fieldsOf(root: string): Promise<Field[]> {
  const { customResourceDefinition } = await importFrom<{ customResourceDefinition(): Crd }>(
    root,
    'crd/custom-resource-definition.ts',
  );
  const { spec = {}, status = {} } =
    customResourceDefinition().spec.versions[0].schema.openAPIV3Schema.properties ?? {};
  return [...flatten('spec', spec, true), ...flatten('status', status, false)];
}

function flatten(path: string, schema: Schema, isRequired: boolean): Field[] {
  const { properties = {}, required = [], items, additionalProperties } = schema;
  return [
    { path, schema, isRequired },
    ...Object.entries(properties).flatMap(([name, child]) =>
      flatten(`${path}.${name}`, child, required.includes(name)),
    ),
    ...(items === undefined ? [] : flatten(`${path}[]`, items, true)),
    ...(additionalProperties === undefined ? [] : flatten(`${path}.*`, additionalProperties, true)),
  ];
}
