import PQueue from 'p-queue';
import { servicesAnnotation } from '../../../crd/annotations.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import { areSameRoutes, promotedRoutes, routesOf } from '../../../reconcilers/routing/routes.ts';
import type { Leadership } from '../../adapters/leadership/leadership.ts';
import type { ApiFault } from '../../adapters/stores/kubernetes/api-fault.ts';
import { HostAddresses, type LookUp } from '../../adapters/stores/kubernetes/endpoints/host-addresses.ts';
import { OwnedMirror } from '../../adapters/stores/kubernetes/endpoints/owned-mirror.ts';
import {
  PublishedGroup,
  type PublisherContext,
  type Write,
} from '../../adapters/stores/kubernetes/endpoints/published-group.ts';
import type { KubeEvent } from '../../adapters/stores/kubernetes/events/event-object.ts';
import type { KubeAccess } from '../../adapters/stores/kubernetes/kube-access.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';
import type { StoredGroup } from '../../ports/store.ts';
import { promotionIn } from '../clients/directory.ts';

interface PublisherOptions {
  /** Where the uid, the annotations and the deletion of a group are read. */
  readonly store: { get(key: string): StoredGroup | undefined };
  /** Absent: the whole cluster. */
  readonly namespace?: string | undefined;
  /** Emits a Kubernetes Event, once for as long as its cause lasts. */
  readonly emit: (key: string, kubeEvent: KubeEvent) => void;
  readonly onFault?: (fault: ApiFault) => void;
  readonly onWrite?: (write: Write) => void;
  /** Absent: names are resolved as this machine does it. */
  readonly lookUp?: LookUp;
}

const noLeadership: Leadership = { leftMs: () => 0 };
/** How often names are resolved again, and everything is compared (ms). */
const resyncMs = 60_000;
/** How many objects are written at the same time. Urgent writes do not count. */
const maxConcurrentWrites = 8;

/**
 * Writes the Services and EndpointSlices that clients in the cluster use. A promotion is published at once; everything
 * else after each pass. A process has one publisher, so its watch cache (`#mirror`) stays warm while it does not lead.
 */
export class EndpointPublisher {
  readonly #options: PublisherOptions;
  readonly #mirror: OwnedMirror;
  readonly #hosts: HostAddresses;
  readonly #context: PublisherContext;
  readonly #groups = new Map<string, PublishedGroup>();
  #leadership = noLeadership;
  #isCacheSynced = false;
  #listRefusal: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(access: KubeAccess, options: PublisherOptions) {
    this.#options = options;
    this.#hosts = new HostAddresses(options.lookUp);
    this.#mirror = new OwnedMirror(access, {
      namespace: options.namespace,
      // Somebody changed or deleted an object, or the watch reports our own write.
      onChange: (id, object, service) => {
        for (const [key, group] of this.#groups)
          if (group.services.includes(service) && !group.saw(id, object)) this.#publish(key, group, false);
      },
      onFault: (fault) => {
        if (fault.code === 'Forbidden') this.#listRefusal ??= fault.message;
        options.onFault?.(fault);
      },
    });
    this.#context = {
      access,
      mirror: this.#mirror,
      hosts: this.#hosts,
      queue: new PQueue({ concurrency: maxConcurrentWrites }),
      emit: options.emit,
      onWrite: (write) => options.onWrite?.(write),
    };
  }

  /** Fills the watch cache. Nothing is written until that is done. */
  async start(): Promise<void> {
    this.#timer = setInterval(() => void this.#resync(), resyncMs).unref();
    await this.#mirror.start();
    this.#isCacheSynced = true;
    for (const [key, group] of this.#groups) this.#publish(key, group, false);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.resign();
    await this.#mirror.stop();
  }

  /** The API version of EndpointSlices; empty until it is known. */
  get sliceVersion(): string {
    return this.#mirror.sliceVersion;
  }

  /** Returns the problems of the group's Services. Until this leader has checked them, returns those in status. */
  findings({ key, group, status }: StoredGroup): readonly Finding[] {
    if (group.metadata.annotations?.[servicesAnnotation] === 'off') return [];
    if (!this.#isCacheSynced && this.#listRefusal !== undefined)
      return [{ reason: Reason.EndpointsNotWritten, message: `No Service is written: ${this.#listRefusal}` }];
    const recorded = (status.findings ?? []).flatMap(({ reason, message }) =>
      reason === Reason.EndpointsNotWritten || reason === Reason.ServiceNameTaken ? { reason, message } : [],
    );
    return this.#groups.get(key)?.findings ?? recorded;
  }

  /** Begins to write, for as long as the leadership lasts. */
  lead(leadership: Leadership): void {
    this.resign();
    this.#leadership = leadership;
    // No write waits for the relist, since every write is conditional.
    this.#mirror.relist();
  }

  resign(): void {
    this.#leadership = noLeadership;
    for (const key of [...this.#groups.keys()]) this.#forget(key);
  }

  /** Starts the writes that follow from an event, and returns without waiting for them. */
  note(event: ControllerEvent): void {
    const promoted = promotionIn(event);
    if (promoted !== undefined) this.#onMove(event.key, promoted.node, promoted.epoch);
    else if (event.kind === 'decided') this.#onDecided(event);
    else if (event.kind === 'retired' || event.kind === 'gone') this.#forget(event.key);
  }

  #onDecided({ key, situation, decision, isSkipped }: Extract<ControllerEvent, { kind: 'decided' }>): void {
    const { spec, observation } = situation;
    const stored = this.#options.store.get(key);
    const uid = stored?.group.metadata.uid;
    // A group that was deleted and created again is another group.
    if (this.#groups.get(key)?.uid !== uid || stored?.retiring === true) this.#forget(key);
    if (uid === undefined || stored?.retiring === true) return;
    const on = stored?.group.metadata.annotations?.[servicesAnnotation] !== 'off';
    const published = this.#groups.get(key);
    const endpoints =
      (isSkipped ? published?.endpoints : undefined) ??
      routesOf({ spec, status: decision.status, probe: observation.nodes }, published?.endpoints);
    if (published !== undefined) {
      const isUnchanged = published.on === on && areSameRoutes(published.endpoints, endpoints);
      published.endpoints = endpoints;
      published.on = on;
      if (published.noteReached(observation) || !isUnchanged) this.#publish(key, published, false);
      return;
    }
    const [namespace = '', name = ''] = key.split('/');
    const identity = { namespace, name, uid };
    const group = new PublishedGroup(identity, { endpoints, on }, this.#termFor(key, uid), this.#context);
    this.#groups.set(key, group);
    group.noteReached(observation);
    this.#publish(key, group, false);
  }

  /** Publishes a new primary before all other writes: the old one's clients are already looking for it. */
  #onMove(key: string, primary: string, epoch: number): void {
    const group = this.#groups.get(key);
    if (group === undefined) return;
    group.endpoints = promotedRoutes(group.endpoints, primary, epoch);
    this.#publish(key, group, true);
  }

  #publish(key: string, group: PublishedGroup, urgent: boolean): void {
    if (!this.#isCacheSynced) return;
    const hosts = group.endpoints.spec.nodes.map(({ redis }) => redis.host);
    if (hosts.every((host) => this.#hosts.of(host) !== undefined)) {
      group.publish(urgent);
      return;
    }
    // Wait for DNS only if a host name has not been looked up yet, as in a group's first publication.
    void this.#hosts.learn(hosts).then(() => {
      if (this.#groups.get(key) === group) group.publish(urgent);
    });
  }

  /**
   * Returns a leadership that also ends when the group is deleted, so we do not recreate its garbage-collected objects.
   */
  #termFor(key: string, uid: string): Leadership {
    const leadership = this.#leadership;
    return {
      leftMs: () => {
        const stored = this.#options.store.get(key);
        const groupExists = stored?.group.metadata.uid === uid && stored.retiring !== true;
        return groupExists ? leadership.leftMs() : 0;
      },
    };
  }

  #forget(key: string): void {
    this.#groups.get(key)?.stop();
    this.#groups.delete(key);
  }

  async #resync(): Promise<void> {
    const specs = [...this.#groups.values()].map(({ endpoints }) => endpoints.spec);
    await this.#hosts.refresh(new Set(specs.flatMap(({ nodes }) => nodes.map(({ redis }) => redis.host))));
    for (const [key, group] of this.#groups) this.#publish(key, group, false);
  }
}
