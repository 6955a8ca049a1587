import { createHash } from 'node:crypto';
import { isIPv4, isIPv6 } from 'node:net';
import { apiGroup, kind } from '../../../../../crd/failover-group.ts';
import type { KubeObject } from '../kube-access.ts';

/** Where a Redis is reached: an IP address, never a name. */
export interface Address {
  readonly ip: string;
  readonly port: number;
  /** The node's name, for DNS. It is a DNS label (crd/spec/node-spec.ts), as the server requires. */
  readonly hostname?: string;
}

/** The nodes of a group that clients in the cluster can find. */
export interface Published {
  readonly owner: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly names: ServiceNames;
  readonly epoch: number;
  readonly primary: readonly Address[];
  readonly replicas: readonly Address[];
  /** Every node of the spec, whether it answers or not: whoever repairs a node needs its name. */
  readonly nodes: readonly Address[];
}

export type OwnedKind = 'Service' | 'EndpointSlice';

/** An object as the controller wants it, without the fields that only the server sets. */
export interface OwnedObject {
  readonly kind: OwnedKind;
  readonly name: string;
  /** Set on objects that depend on the primary. They never overwrite an object with a higher epoch. */
  readonly epoch?: number;
  readonly body: Readonly<Record<string, unknown>>;
}

export const managedBy = { 'app.kubernetes.io/managed-by': 'understudy' } as const;
export const epochAnnotation = `${apiGroup}/epoch`;
const serviceNameLabel = 'kubernetes.io/service-name';
const sliceManagedByLabel = 'endpointslice.kubernetes.io/managed-by';
const redisPort = 6379;

/**
 * Builds a group's three Services (primary, replicas, nodes) and their EndpointSlices, the most urgent first.
 * `apiVersion` is the slices'. A change of primary leaves the Service of the nodes and its slices as they are.
 */
export function ownedObjects(published: Published, apiVersion: string): readonly OwnedObject[] {
  const { names, primary, replicas, nodes } = published;
  const slice = (content: SliceContent): OwnedObject => endpointSlice(published, apiVersion, content);
  return [
    ...primarySlices(names.primary, primary).map(slice),
    ...slicesByPort(names.replicas, replicas).map(slice),
    service(published, names.primary),
    service(published, names.replicas),
    ...slicesByPort(names.nodes, nodes).map(slice),
    service(published, names.nodes, headless),
  ];
}

/**
 * Makes a Service headless, so that DNS has each node's address under its name. CoreDNS omits unready endpoints
 * whatever the Service says, so all are published as ready. Other readers of slices go by `publishNotReadyAddresses`.
 */
const headless = { clusterIP: 'None', publishNotReadyAddresses: true } as const;

/** Clients of a ClusterIP always use port 6379. The node's real port is in the slice, under the same port name. */
function service({ owner }: Published, name: string, extraSpec: object = {}): OwnedObject {
  const ports = [{ name: 'redis', port: redisPort, protocol: 'TCP', targetPort: redisPort }];
  const spec = { ...extraSpec, ports };
  const body = { apiVersion: 'v1', kind: 'Service', metadata: metadata(owner, name, {}), spec };
  return { kind: 'Service', name, body };
}

type Family = 'IPv4' | 'IPv6';
const families: readonly Family[] = ['IPv4', 'IPv6'];
const familyOf = ({ ip }: Address): Family => (isIPv4(ip) ? 'IPv4' : 'IPv6');

interface SliceContent {
  readonly name: string;
  readonly service: string;
  readonly family: Family;
  readonly addresses: readonly Address[];
}

const slicesByFamily = (service: string, all: readonly Address[]): SliceContent[] =>
  families.map((family) => {
    const addresses = all.filter((address) => familyOf(address) === family);
    return { name: `${service}-${family.toLowerCase()}`, service, family, addresses };
  });

/** One slice for each address family, whatever the port is: moving to another node takes one write. */
function primarySlices(service: string, primary: readonly Address[]): SliceContent[] {
  // Without a primary the slice stays, but empty: clients are refused, not sent to an old address.
  return slicesByFamily(service, primary).filter(({ family, addresses }) =>
    primary.length === 0 ? family === 'IPv4' : addresses.length > 0,
  );
}

/** All endpoints of a slice share its ports, so there is one slice for each family and port. */
function slicesByPort(service: string, all: readonly Address[]): SliceContent[] {
  return slicesByFamily(service, all).flatMap((slice) =>
    [...Map.groupBy(slice.addresses, ({ port }) => port)]
      .sort(([a], [b]) => a - b)
      .map(([port, addresses]) => ({ ...slice, name: `${slice.name}-${port}`, addresses })),
  );
}

function endpointSlice({ owner, epoch }: Published, apiVersion: string, content: SliceContent): OwnedObject {
  const { name, service: of, family, addresses } = content;
  const labels = { [serviceNameLabel]: of, [sliceManagedByLabel]: apiGroup };
  const meta = { ...metadata(owner, name, labels), annotations: { [epochAnnotation]: String(epoch) } };
  const endpoints = addresses
    .toSorted((one, other) => one.ip.localeCompare(other.ip))
    .map(({ ip, hostname }) => ({
      addresses: [ip],
      ...(hostname === undefined ? {} : { hostname }),
      conditions: { ready: true },
    }));
  const ports = [{ name: 'redis', port: addresses[0]?.port ?? redisPort, protocol: 'TCP' }];
  const body = { apiVersion, kind: 'EndpointSlice', metadata: meta, addressType: family, endpoints, ports };
  return { kind: 'EndpointSlice', name, epoch, body };
}

function metadata(owner: Published['owner'], name: string, labels: Readonly<Record<string, string>>) {
  const { name: group, namespace, uid } = owner;
  const reference = { apiVersion: `${apiGroup}/v1alpha1`, kind, name: group, uid };
  return {
    name,
    namespace,
    labels: { ...managedBy, ...labels },
    ownerReferences: [{ ...reference, controller: true, blockOwnerDeletion: true }],
  };
}

export function belongsTo(live: KubeObject, uid: string): boolean {
  const { ownerReferences } = live.metadata;
  return (
    Array.isArray(ownerReferences) &&
    ownerReferences.some(
      (one: { uid?: unknown; controller?: unknown }) => one.uid === uid && one.controller === true,
    )
  );
}

/** Whether the object has our labels and no owner at all, as after a restore from a backup. */
export function isOrphan(live: KubeObject): boolean {
  const { labels = {} } = live.metadata;
  return (
    ((live.metadata.ownerReferences ?? []) as readonly unknown[]).length === 0 &&
    Object.entries(managedBy).every(([name, value]) => labels[name] === value) &&
    (labels[sliceManagedByLabel] ?? apiGroup) === apiGroup
  );
}

/** NAMESPACE/NAME of the Service that the object is, or is a slice of. */
export const serviceOf = ({ metadata }: KubeObject): string =>
  `${metadata.namespace}/${metadata.labels?.[serviceNameLabel] ?? metadata.name}`;

/** The epoch under which the object was written; undefined when it has none, or one that is not a number. */
export function epochOn(live: KubeObject): number | undefined {
  const text = live.metadata.annotations?.[epochAnnotation];
  return text !== undefined && /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

/**
 * Whether an endpoint may have this address (k8s.io/kubernetes/pkg/apis/core/validation:
 * ValidateNonSpecialIP).
 */
export function isPublishable(ip: string): boolean {
  if (isIPv4(ip)) return !/^(127\.|169\.254\.|0\.0\.0\.0$|224\.0\.0\.)/.test(ip);
  return isIPv6(ip) && !/^(::|::1|fe[89ab].*|ff[0-9a-f]2:.*|::ffff:.*)$/i.test(ip);
}

export interface ServiceNames {
  readonly primary: string;
  readonly replicas: string;
  /** Headless: DNS knows each node as NODE.NAME-nodes. */
  readonly nodes: string;
  /** The names do not contain the group's full name. */
  readonly shortened: boolean;
}

/** A Service's name is a DNS label (RFC 1035) of at most 63 characters; no suffix is longer than this one. */
const maxStemLength = 63 - '-replicas'.length;
const hashLength = 8;

/**
 * `NAME-primary`, `NAME-replicas` and `NAME-nodes`, where NAME is the group's name. A name that is too long,
 * begins with a digit or has dots is shortened, and a hash of the full name is added. So no two groups of a
 * namespace share a Service.
 */
export function serviceNames(group: string): ServiceNames {
  const fits = group.length <= maxStemLength && /^[a-z]([-a-z0-9]*[a-z0-9])?$/.test(group);
  const stem = fits ? group : shortenedStem(group);
  const [primary, replicas, nodes] = [`${stem}-primary`, `${stem}-replicas`, `${stem}-nodes`];
  return { primary, replicas, nodes, shortened: !fits };
}

function shortenedStem(group: string): string {
  const hash = createHash('sha256').update(group).digest('hex').slice(0, hashLength);
  const sanitised = group.replace(/[^a-z0-9-]/g, '-').replace(/^(?![a-z])/, 'fg-');
  return `${sanitised.slice(0, maxStemLength - hashLength - 1).replace(/-+$/, '')}-${hash}`;
}
