import { z } from 'zod';
import { dnsLabel, dnsSubdomain } from './field-formats.ts';
import { specSchema } from './spec.ts';
import { statusSchema } from './status.ts';

export const apiGroup = 'understudy.dev';
const apiVersion = `${apiGroup}/v1alpha1`;
export const kind = 'FailoverGroup';

const textMap = z.record(z.string(), z.string());

/** Kubernetes's own fields of metadata are accepted as they are; any other field there is a mistake. */
const metadataSchema = z.strictObject({
  name: dnsSubdomain.describe('Name of the group.').meta({ example: 'quantshift' }),
  namespace: dnsLabel.optional().describe('Namespace, in Kubernetes.'),
  labels: textMap.optional().describe('Labels, as in any Kubernetes object.'),
  annotations: textMap
    .optional()
    .describe('Annotations; those that begin with understudy.dev/ are requests to the controller.'),
  generation: z.int().min(0).optional(),
  resourceVersion: z.string().optional(),
  uid: z.string().optional(),
  generateName: z.string().optional(),
  creationTimestamp: z.string().nullish(),
  deletionTimestamp: z.string().nullish(),
  deletionGracePeriodSeconds: z.int().optional(),
  finalizers: z.array(z.string()).optional(),
  ownerReferences: z.array(z.unknown()).optional(),
  managedFields: z.array(z.unknown()).optional(),
  selfLink: z.string().optional(),
});

/** The whole resource, as it is written in a file or comes from the Kubernetes API. */
export const failoverGroupSchema = z.strictObject({
  apiVersion: z.literal(apiVersion).describe('Version of the schema of this object.'),
  kind: z.literal(kind).describe('Kind of this object.'),
  metadata: metadataSchema
    .describe('Name and annotations of the group.')
    .meta({ example: { name: 'quantshift' } }),
  spec: specSchema.describe('The desired state. The controller never changes it.').meta({
    example: { primary: 'ct100', nodes: ['…'] },
  }),
  status: statusSchema.optional().describe('The observed state. Only the controller writes it.'),
});

export type FailoverGroup = z.infer<typeof failoverGroupSchema>;
export type { HeartbeatSpec } from './spec/heartbeat-spec.ts';
export type { NodeSpec } from './spec/node-spec.ts';
export type { SinkSpec } from './spec/notify-spec.ts';
export type { SecretSource } from './spec/secret-source.ts';
export type { UnitSpec } from './spec/unit-spec.ts';
export type { FailoverGroupSpec } from './spec.ts';
