import { isIP } from 'node:net';
import type PQueue from 'p-queue';
import { servicesAnnotation } from '../../../../../crd/annotations.ts';
import { joined } from '../../../../../reconcilers/facts/advice.ts';
import type { Observation } from '../../../../../reconcilers/facts/observation.ts';
import { worded } from '../../../../../reconcilers/facts/wording.ts';
import { type Finding, Reason } from '../../../../../reconcilers/reasons.ts';
import { offeredReplicas, type Routes } from '../../../../../reconcilers/routing/routes.ts';
import type { Leadership } from '../../../leadership/leadership.ts';
import type { KubeEvent, ObjectRef } from '../events/event-object.ts';
import type { KubeAccess } from '../kube-access.ts';
import { type ObjectEvent, ObjectReconciler } from '../object-reconciler.ts';
import {
  type Address,
  isPublishable,
  ownedObjects,
  type Published,
  type ServiceNames,
  serviceNames,
} from './endpoint-objects.ts';
import type { HostAddresses } from './host-addresses.ts';
import { idOf, type OwnedMirror } from './owned-mirror.ts';

export interface Write {
  readonly id: string;
  readonly method: string;
}

export interface PublisherContext {
  readonly access: KubeAccess;
  readonly mirror: OwnedMirror;
  readonly hosts: HostAddresses;
  readonly queue: PQueue;
  readonly emit: (key: string, event: KubeEvent) => void;
  readonly onWrite: (write: Write) => void;
}

/** Keeps one group's Services and EndpointSlices pointing at the nodes that clients should use (its `Routes`). */
export class PublishedGroup {
  readonly uid: string;
  /** Each as NAMESPACE/NAME. */
  readonly services: readonly string[];
  endpoints: Routes;
  /** False: the group has no Services. */
  on: boolean;
  readonly #identity: ObjectRef;
  readonly #context: PublisherContext;
  readonly #leadership: Leadership;
  /** A reconciler for each object that must exist or must be deleted, by ID. */
  readonly #kept = new Map<string, ObjectReconciler>();
  /** By id, once an object was checked: what is wrong with it, if anything. */
  readonly #faults = new Map<string, Finding | undefined>();
  readonly #reported = new Map<string, string>();
  /** By node: the address at which a probe last reached its host name. */
  readonly #probedIps = new Map<string, { readonly host: string; readonly ip: string }>();

  constructor(
    identity: ObjectRef,
    { endpoints, on }: { endpoints: Routes; on: boolean },
    leadership: Leadership,
    context: PublisherContext,
  ) {
    this.uid = identity.uid;
    const { primary, replicas, nodes } = serviceNames(identity.name);
    this.services = [primary, replicas, nodes].map((name) => `${identity.namespace}/${name}`);
    this.endpoints = endpoints;
    this.on = on;
    this.#identity = identity;
    this.#leadership = leadership;
    this.#context = context;
  }

  /** Writes the objects that differ, and deletes unwanted ones; urgent writes go first. The hosts must be resolved. */
  publish(urgent: boolean): void {
    const { mirror } = this.#context;
    const { namespace, uid } = this.#identity;
    const objects = this.on ? ownedObjects(this.#published(), mirror.sliceVersion) : [];
    const wanted = new Map(objects.map((object) => [idOf(object.kind, namespace, object.name), object]));
    for (const [id, object] of wanted) this.#keeper(id).want({ uid, object }, urgent);
    for (const id of new Set([...this.#kept.keys(), ...this.services.flatMap((one) => mirror.partsOf(one))]))
      if (!wanted.has(id)) this.#keeper(id).want({ uid, object: undefined, sparesOrphan: !this.on }, urgent);
  }

  /** Records the IP at which each node answered the probe. Returns true if any has changed. */
  noteReached({ nodes }: Observation): boolean {
    let isChanged = false;
    for (const { name, redis } of nodes) {
      if (redis.state !== 'answers' || redis.ip === undefined) continue;
      const host = this.endpoints.spec.nodes.find((node) => node.name === name)?.redis.host ?? '';
      isChanged ||= this.#probedIps.get(name)?.ip !== redis.ip;
      this.#probedIps.set(name, { host, ip: redis.ip });
    }
    return isChanged;
  }

  /** Passes on a watch event for an object (undefined: deleted). Returns whether this group tracks that object. */
  saw(id: string, live: Parameters<ObjectReconciler['saw']>[0]): boolean {
    this.#kept.get(id)?.saw(live);
    return this.#kept.has(id);
  }

  /** One finding for each reason; undefined until every object was checked. */
  get findings(): Finding[] | undefined {
    if (this.#kept.size === 0 || this.#faults.size < this.#kept.size) return undefined;
    const faults = [...this.#kept.keys()].flatMap((id) => this.#faults.get(id) ?? []);
    return [...Map.groupBy(faults, ({ reason }) => reason)].map(([reason, all]) => ({
      reason,
      ...joined(all, '\n'),
    }));
  }

  stop(): void {
    for (const reconciler of this.#kept.values()) reconciler.stop();
  }

  #published(): Published {
    const { name } = this.#identity;
    const { primary, epoch, spec } = this.endpoints;
    return {
      owner: this.#identity,
      names: serviceNames(name),
      epoch,
      primary: primary === undefined ? [] : this.#addresses(primary),
      replicas: offeredReplicas(this.endpoints).flatMap((node) => this.#addresses(node)),
      nodes: spec.nodes.flatMap(({ name: hostname }) =>
        this.#addresses(hostname).map((address) => ({ ...address, hostname })),
      ),
    };
  }

  #addresses(name: string): Address[] {
    const { hosts } = this.#context;
    const node = this.endpoints.spec.nodes.find((one) => one.name === name);
    if (node === undefined) return [];
    const { host, port } = node.redis;
    const [reached, resolved = []] = [this.#probedIps.get(name), hosts.of(host)];
    const ips = reached?.host === host ? withOtherFamily(reached.ip, resolved) : resolved;
    const usable = ips.filter(isPublishable);
    this.#emit(`host ${host}`, hostEvent(host, { failed: hosts.hasFailed(host), ips, usable }));
    return usable.map((ip) => ({ ip, port }));
  }

  #keeper(id: string): ObjectReconciler {
    const known = this.#kept.get(id);
    if (known !== undefined) return known;
    const { access, queue, mirror } = this.#context;
    const emit = (event: ObjectEvent): void => this.#onObjectEvent(id, event);
    const options = { access, queue, leadership: this.#leadership, path: mirror.pathOf(id), emit };
    const reconciler = new ObjectReconciler(options, mirror.get(id));
    this.#kept.set(id, reconciler);
    return reconciler;
  }

  #onObjectEvent(id: string, event: ObjectEvent): void {
    if (event.kind !== 'written') {
      const [known, fault] = [this.#faults.get(id), objectFault(id, event)];
      this.#faults.set(id, withoutFigures(known) === withoutFigures(fault) ? known : fault);
      return;
    }
    const { method } = event;
    this.#context.onWrite({ id, method });
    const names = serviceNames(this.#identity.name);
    const isFirst = method === 'POST' && id === idOf('Service', this.#identity.namespace, names.primary);
    if (isFirst && names.shortened) this.#context.emit(this.#key, nameEvent(names));
  }

  /** Emits an event, unless its message repeats the last one for this subject, which `#reported` holds. */
  #emit(subject: string, event: KubeEvent | undefined): void {
    if (event === undefined) this.#reported.delete(subject);
    else if (this.#reported.get(subject) !== event.message) {
      this.#reported.set(subject, event.message);
      this.#context.emit(this.#key, event);
    }
  }

  get #key(): string {
    return `${this.#identity.namespace}/${this.#identity.name}`;
  }
}

/**
 * Returns the probed IP, plus a dual-stack host's addresses of the other family as long as DNS agrees with the probe.
 */
const withOtherFamily = (ip: string, resolved: readonly string[]): readonly string[] =>
  resolved.includes(ip) ? resolved.filter((one) => one === ip || isIP(one) !== isIP(ip)) : [ip];

/** Returns a Warning if the host does not resolve, or has no address that an endpoint may have (`usable`). */
function hostEvent(
  host: string,
  { failed, ips, usable }: { failed: boolean; ips: readonly string[]; usable: readonly string[] },
): KubeEvent | undefined {
  if (failed) {
    const kept = ips.length === 0 ? 'no endpoint has it' : `its last addresses are kept (${ips.join(', ')})`;
    const message = `${host} cannot be resolved here: ${kept}. Give the node an IP address, or a name that the cluster's DNS knows.`;
    return { type: 'Warning', reason: Reason.HostUnresolved, message };
  }
  if (usable.length > 0) return undefined;
  const message = `${host} (${ips.join(', ')}) does not lead to that node from a pod, and Kubernetes does not accept it as an endpoint. Clients in the cluster cannot find the node. Give the node an address that pods can reach.`;
  return { type: 'Warning', reason: Reason.HostNotPublishable, message };
}

/** The message without words that have digits: a new quota usage or request ID is not worth a status write. */
const withoutFigures = (fault: Finding | undefined) =>
  fault?.message.replace(/\S+/g, (word) => (/\d/.test(word) ? '' : word));

function objectFault(id: string, event: Exclude<ObjectEvent, { kind: 'written' }>): Finding | undefined {
  if (event.kind === 'well') return undefined;
  if (event.kind === 'taken') {
    const fact = `There is a ${id} that does not belong to this group.`;
    const why = 'It is left unchanged, so clients do not find this group through it.';
    const step = `Delete or rename it, or set the annotation ${servicesAnnotation}: "off".`;
    return worded({ reason: Reason.ServiceNameTaken, fact, why, step });
  }
  const message =
    event.kind === 'newer'
      ? `${id} was written in epoch ${event.epoch}, which is higher than the group's own, so it is left unchanged. If no other controller manages this group (for example, after its status was restored from a backup), delete the object: the controller creates it again.`
      : `${id} could not be written: ${event.fault.message}`;
  return { reason: Reason.EndpointsNotWritten, message };
}

function nameEvent({ primary, replicas, nodes }: ServiceNames): KubeEvent {
  const message = `The group's name is not valid for a Service, so its Services are called ${primary}, ${replicas} and ${nodes}.`;
  return { type: 'Normal', reason: Reason.ServiceNameShortened, message };
}
