import { z } from 'zod';
import { absolutePath, dnsSubdomain } from '../field-formats.ts';
import { checkAcross, exactlyOneFaults, exactlyOneRule, isRecord } from '../partial-check.ts';

const kinds = ['secret', 'file', 'env'] as const;
const kindsText = 'secret, file and env';

const fields = z.strictObject({
  secret: z
    .strictObject({
      name: dnsSubdomain
        .describe('Name of the Secret, in the namespace of the group.')
        .meta({ example: 'redis-auth' }),
      key: z
        .string()
        .max(253)
        .regex(/^[-._a-zA-Z0-9]+$/, 'must be a key of a Secret: letters, digits and - _ . only')
        .describe('Key in the data of the Secret.')
        .meta({ example: 'password' }),
    })
    .optional()
    .describe('A key of a Kubernetes Secret.'),
  file: absolutePath
    .optional()
    .describe("Absolute path of a file on the controller's machine; one trailing newline is removed."),
  env: z
    .string()
    .max(255)
    .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, 'must be the name of an environment variable')
    .optional()
    .describe('Name of an environment variable of the controller.'),
});

/** Where a secret comes from. The value itself is never in the resource. */
export const secretSource = checkAcross(fields, (value) =>
  isRecord(value) ? exactlyOneFaults(value, kinds, kindsText) : [],
).meta({
  example: { secret: { name: 'redis-auth', key: 'password' } },
  'x-kubernetes-validations': [exactlyOneRule(kinds, kindsText)],
});

export type SecretSource = z.infer<typeof secretSource>;

/** Every secret source below a value, by field. Such fields are named `…From`, so a new one is found automatically. */
export function secretSourcesIn(
  value: unknown,
  field = 'spec',
): readonly (readonly [string, SecretSource])[] {
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item, at) => secretSourcesIn(item, `${field}[${at}]`));
  if (field.endsWith('.parametersFrom'))
    return Object.entries(value).map(([name, source]) => [`${field}.${name}`, source]);
  if (field.endsWith('From')) return [[field, value as SecretSource]];
  return Object.entries(value).flatMap(([name, item]) => secretSourcesIn(item, `${field}.${name}`));
}
