import { epochOn, isOrphan, type OwnedObject } from './endpoints/endpoint-objects.ts';
import type { KubeObject } from './kube-access.ts';

/**
 * The merge patch that makes the live object match the wanted one; undefined when it does already. Labels, annotations
 * and a type of Service that others have set are left alone. A newer epoch alone is no reason to write.
 */
export function patchFor(live: KubeObject, wanted: OwnedObject): object | undefined {
  const patch = wanted.kind === 'Service' ? servicePatch(live, wanted) : slicePatch(live, wanted);
  // Adopt an object without an owner, and replace its epoch, in the same write.
  return isOrphan(live) ? { ...patch, metadata: wanted.body.metadata } : patch;
}

type Labelled = { readonly labels: Readonly<Record<string, string>> };

function labelPatch(live: KubeObject, { body }: OwnedObject): object | undefined {
  const { labels: wanted } = body.metadata as Labelled;
  const { labels = {} } = live.metadata;
  const missingLabels = Object.entries(wanted).filter(([name, value]) => labels[name] !== value);
  return missingLabels.length === 0 ? undefined : Object.fromEntries(missingLabels);
}

function servicePatch(live: KubeObject, wanted: OwnedObject): object | undefined {
  const labels = labelPatch(live, wanted);
  const spec = (live.spec ?? {}) as ServiceSpec;
  const { ports, ...fixed } = wanted.body.spec as ServiceSpec & { ports: readonly ServicePort[] };
  const samePorts = JSON.stringify(spec.ports?.map(portOf)) === JSON.stringify(ports.map(portOf));
  const hasSelector = Object.keys(spec.selector ?? {}).length > 0;
  // Nobody can change clusterIP. If our headless Service has an address, the server refuses this, and that is reported.
  const changedFields = Object.entries(fixed).filter(([name, value]) => spec[name] !== value);
  const change = {
    ...Object.fromEntries(changedFields),
    ...(samePorts ? {} : { ports }),
    ...(hasSelector ? { selector: null } : {}),
  };
  const isRight = Object.keys(change).length === 0;
  if (labels === undefined && isRight) return undefined;
  return { ...(labels === undefined ? {} : { metadata: { labels } }), ...(isRight ? {} : { spec: change }) };
}

interface ServiceSpec {
  readonly selector?: object | null;
  readonly ports?: readonly ServicePort[];
  readonly [field: string]: unknown;
}

interface ServicePort {
  readonly name?: string;
  readonly port?: number;
  readonly protocol?: string;
  readonly targetPort?: number | string;
}

const portOf = ({ name, port, protocol, targetPort }: ServicePort): unknown => [
  name,
  port,
  protocol,
  targetPort,
];

interface Endpoint {
  readonly addresses?: readonly string[];
  readonly hostname?: string;
  readonly conditions?: { readonly ready?: boolean };
}

function slicePatch(live: KubeObject, wanted: OwnedObject): object | undefined {
  const labels = labelPatch(live, wanted);
  const { metadata: meta, endpoints, ports } = wanted.body;
  const isSameContent = sliceKey(live.endpoints, live.ports) === sliceKey(endpoints, ports);
  // An object without a readable epoch is written even if its content is right: only an epoch keeps older writers out.
  if (labels === undefined && isSameContent && epochOn(live) !== undefined) return undefined;
  const { annotations } = meta as { annotations: object };
  return { metadata: { annotations, ...(labels === undefined ? {} : { labels }) }, endpoints, ports };
}

function sliceKey(endpoints: unknown, ports: unknown): string {
  const entries = ((endpoints ?? []) as readonly Endpoint[]).map(({ addresses, hostname, conditions }) => [
    addresses,
    hostname,
    conditions?.ready ?? true,
  ]);
  return JSON.stringify([entries.sort(), ((ports ?? []) as readonly ServicePort[]).map(portOf)]);
}
