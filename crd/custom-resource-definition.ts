import { z } from 'zod';
import { apiGroup, failoverGroupSchema, kind } from './failover-group.ts';
import { formerFields, formerNames } from './migrate-status.ts';
import { isRecord } from './partial-check.ts';
import { specSchema } from './spec.ts';
import { statusSchema } from './status.ts';

type Schema = { [key: string]: unknown };

/** Lists whose entries are identified by one field. From the list's path to that field's name. */
const listKeys: Readonly<Record<string, string>> = {
  'spec.nodes': 'name',
  'spec.units': 'name',
  'status.conditions': 'type',
  'status.nodes': 'name',
  'status.nodes.units': 'name',
};

/**
 * Enums that the CRD leaves open: a later controller may have new conditions, and the server must accept its status.
 */
const openEnums: readonly string[] = ['status.conditions.type'];

function integerFormat(node: Schema): Schema {
  const { minimum, maximum } = node;
  const unbounded = maximum === undefined || maximum === Number.MAX_SAFE_INTEGER;
  const { maximum: _maximum, minimum: _minimum, ...rest } = node;
  return {
    ...rest,
    format: unbounded || Number(maximum) > 2 ** 31 - 1 ? 'int64' : 'int32',
    ...(minimum === undefined || minimum === Number.MIN_SAFE_INTEGER ? {} : { minimum }),
    ...(unbounded ? {} : { maximum }),
  };
}

/** A structural schema has no tagged union, so it gets one object with the fields of all variants. */
function mergedVariants({ oneOf, ...node }: Schema): Schema {
  if (oneOf === undefined) return node;
  const variants = oneOf as readonly { properties: Record<string, Schema>; required: string[] }[];
  const properties: Record<string, Schema> = Object.assign({}, ...variants.map((one) => one.properties));
  const states = variants.flatMap((one) => one.properties.state?.enum);
  return {
    ...node,
    type: 'object',
    properties: { ...properties, state: { ...properties.state, enum: states } },
    required: Object.keys(properties).filter((name) => variants.every((one) => one.required.includes(name))),
  };
}

/** Converts JSON Schema to a Kubernetes structural schema: translates the allowed keywords, and drops the others. */
function toStructural(node: Schema, path: readonly string[]): Schema {
  const { additionalProperties, propertyNames: _names, example: _example, ...kept } = mergedVariants(node);
  if (openEnums.includes(path.join('.'))) delete kept.enum;
  if (kept['x-kubernetes-int-or-string'] === true) {
    const { maxLength, pattern } = kept;
    return { 'x-kubernetes-int-or-string': true, maxLength, pattern };
  }
  for (const keyword of ['anyOf', 'allOf', '$ref', 'const']) {
    if (keyword in kept) throw new Error(`${path.join('.')}: ${keyword} is not structural`);
  }
  const result = kept.type === 'integer' ? integerFormat(kept) : kept;
  if (isRecord(result.properties)) {
    result.properties = Object.fromEntries(
      Object.entries(result.properties).flatMap(([name, child]) =>
        withFormerName(name, toStructural(child as Schema, [...path, name])),
      ),
    );
  }
  if (isRecord(result.items)) result.items = toStructural(result.items, path);
  if (isRecord(additionalProperties) && Object.keys(additionalProperties).length > 0) {
    result.additionalProperties = toStructural(additionalProperties, path);
  }
  // Only the controller writes status. Tracking an owner for each field would cost the server a fifth of every write.
  if (path.join('.') === 'status') result['x-kubernetes-map-type'] = 'atomic';
  const key = listKeys[path.join('.')];
  if (key !== undefined && result.type === 'array') {
    Object.assign(result, { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': [key] });
  }
  return result;
}

/** Adds a field's former name, or the server would drop it from a stored status before we have read it. */
function withFormerName(name: string, field: Schema): [string, Schema][] {
  const former = formerNames.get(name);
  if (former === undefined) return [[name, field]];
  const description = `Former name of ${name}, which is only read`;
  return [
    [name, field],
    [former, { ...field, description }],
  ];
}

/** The order of a schema's keywords in the generated file, for people who read it. */
const keywordOrder = ['description', 'type', 'format', 'default', 'enum', 'required', 'properties', 'items'];

function sortKeys(value: unknown, inProperties = false): unknown {
  if (Array.isArray(value)) return value.map((item) => sortKeys(item));
  if (!isRecord(value)) return value;
  const rank = (keyword: string): number =>
    keywordOrder.includes(keyword) ? keywordOrder.indexOf(keyword) : keywordOrder.length;
  const names = Object.keys(value);
  if (!inProperties) names.sort((a, b) => rank(a) - rank(b));
  return Object.fromEntries(
    names.map((name) => [
      name,
      name === 'default' ? value[name] : sortKeys(value[name], name === 'properties' && !inProperties),
    ]),
  );
}

function schemaOf(schema: z.ZodType, name: string): unknown {
  const json = z.toJSONSchema(schema, { io: 'input', target: 'openapi-3.0', reused: 'inline' });
  return sortKeys(toStructural(json as Schema, [name]));
}

/** Shown with `-o wide`. */
const wideColumn = (name: string, condition: string, field: 'status' | 'reason'): object => ({
  name,
  type: 'string',
  priority: 1,
  jsonPath: `.status.conditions[?(@.type=="${condition}")].${field}`,
  description: `The ${field} of the condition ${condition}`,
});

const printerColumns = [
  {
    name: 'Primary',
    type: 'string',
    jsonPath: '.status.currentPrimary',
    description: 'Node that is primary now',
  },
  {
    name: 'Requested',
    type: 'string',
    jsonPath: '.spec.primary',
    description: 'Node that should be primary',
  },
  {
    name: 'Ready',
    type: 'string',
    jsonPath: '.status.conditions[?(@.type=="Ready")].status',
    description: 'Whether the group is healthy',
  },
  {
    name: 'Lag',
    type: 'integer',
    jsonPath: '.status.replicaLagBytes',
    description:
      'Bytes by which the slowest replica is behind: 0 up to maxLagBytes, a power of ten above that',
  },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  wideColumn('Reason', 'Ready', 'reason'),
  wideColumn('FailoverReady', 'FailoverReady', 'status'),
  wideColumn('Paused', 'Paused', 'status'),
  {
    name: 'Checked',
    type: 'date',
    jsonPath: '.status.lastCheckTime',
    description: 'Age of Ready. Well above 5 minutes, no controller checks the group',
  },
  {
    name: 'Status',
    type: 'string',
    jsonPath: '.status.headline',
    description: 'Healthy, or the worst problem',
  },
];

/** Builds the CustomResourceDefinition, for Kubernetes 1.20 and newer, from the zod schema that also parses groups. */
export function customResourceDefinition(): unknown {
  const { shape } = failoverGroupSchema;
  const descriptionOf = (field: z.ZodType): string => z.globalRegistry.get(field)?.description ?? '';
  const version = {
    name: 'v1alpha1',
    served: true,
    storage: true,
    subresources: { status: {} },
    additionalPrinterColumns: printerColumns,
    schema: {
      openAPIV3Schema: {
        description: 'A FailoverGroup keeps one Redis primary running and a standby ready to take over.',
        type: 'object',
        required: ['spec'],
        properties: {
          apiVersion: { description: descriptionOf(shape.apiVersion), type: 'string' },
          kind: { description: descriptionOf(shape.kind), type: 'string' },
          metadata: { type: 'object' },
          spec: schemaOf(specSchema.describe(descriptionOf(shape.spec)), 'spec'),
          status: {
            // Helm and Flux take an object without status for healthy.
            default: { observedGeneration: 0 },
            ...(schemaOf(
              statusSchema.extend(formerFields).describe(descriptionOf(shape.status)),
              'status',
            ) as object),
          },
        },
      },
    },
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `failovergroups.${apiGroup}`,
      annotations: {
        // Argo CD calls a new CRD Degraded for the moment until it is established, which would alert.
        'argocd.argoproj.io/ignore-healthcheck': 'true',
        // Deleting the CRD would delete every group.
        'kustomize.toolkit.fluxcd.io/prune': 'disabled',
        'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
      },
    },
    spec: {
      group: apiGroup,
      names: {
        kind,
        listKind: `${kind}List`,
        plural: 'failovergroups',
        singular: 'failovergroup',
        shortNames: ['fg'],
        categories: ['understudy'],
      },
      scope: 'Namespaced',
      versions: [version],
    },
  };
}
