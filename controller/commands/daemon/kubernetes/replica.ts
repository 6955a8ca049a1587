import type { Term } from '../../../adapters/leadership/election.ts';
import type { Log } from '../../../adapters/log/log.ts';
import { sweepSecrets } from '../../../adapters/secrets/sweep-secrets.ts';
import type { ApiFault } from '../../../adapters/stores/kubernetes/api-fault.ts';
import { clusterDomain } from '../../../adapters/stores/kubernetes/cluster-domain.ts';
import { EventRecorder } from '../../../adapters/stores/kubernetes/events/event-recorder.ts';
import type { KubeAccess } from '../../../adapters/stores/kubernetes/kube-access.ts';
import { KubernetesSecrets } from '../../../adapters/stores/kubernetes/kubernetes-secrets.ts';
import { KubernetesStore } from '../../../adapters/stores/kubernetes/kubernetes-store.ts';
import { PasswordStore } from '../../../adapters/stores/kubernetes/password-store.ts';
import { PodPlaces } from '../../../adapters/stores/kubernetes/pod-places.ts';
import { ClaimApi } from '../../../adapters/stores/kubernetes/shards/claim-api.ts';
import type { Shard } from '../../../adapters/stores/kubernetes/shards/shard.ts';
import { commandTimeoutMs, connectGroups, controllerPrefix } from '../../../loop/connect/connect-group.ts';
import { withoutLocalHosts } from '../../../loop/connect/no-local-hosts.ts';
import { guardedStore } from '../../../loop/guarded/guarded-store.ts';
import type { ConnectGroup } from '../../../loop/pass/connected-groups.ts';
import type { ControllerEvent, ControllerOptions } from '../../../loop/pass/controller.ts';
import type { FindingSource } from '../../../ports/finding-source.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { CheckTimes } from '../../../serve/kubernetes/check-times.ts';
import { EndpointPublisher } from '../../../serve/kubernetes/endpoint-publisher.ts';
import { GroupEvents } from '../../../serve/kubernetes/group-events.ts';
import { EventLog } from '../../../serve/telemetry/event-log.ts';
import type { Metrics } from '../../../serve/telemetry/metrics.ts';
import { runTerm } from '../run-term.ts';
import { type ShardStore, shardStore } from './shard-store.ts';

export interface ReplicaOptions
  extends Pick<ControllerOptions, 'probeMs' | 'namesOf' | 'findingSources' | 'performTask'> {
  /** Absent: the whole cluster. */
  readonly namespace?: string | undefined;
  /** The groups that --selector assigns to this controller. Absent: it manages all groups. */
  readonly shard?: Shard | undefined;
  /** The namespace in which Redis passwords are saved for the next leader. Absent: they are not saved. */
  readonly ownNamespace?: string;
  readonly identity: string;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly note?: (event: ControllerEvent) => void;
  /** Wraps the connections of the loop, for tests. Absent: a wrapper that refuses hosts on the controller's machine. */
  readonly over?: ((connect: ConnectGroup) => ConnectGroup) | undefined;
}

/** How long (ms) to wait at the end for unsent Events. */
const flushMs = 1_000;
/** An outage is one log line, not one a second: a fault is logged again only after a pause of this length (ms). */
const faultQuietMs = 30_000;

/**
 * One pod of the controller in Kubernetes. Its mirrors (watch caches) last as long as the process, so that a standby
 * pod can take over at once. Everything that acts is created for one term (period as leader) and ends with it.
 */
export class Replica {
  readonly store: KubernetesStore;
  /** The last fault of each collection. */
  readonly #faults = new Map<string, { readonly code: string; readonly at: number }>();
  readonly #options: ReplicaOptions;
  readonly secrets: KubernetesSecrets;
  readonly #access: KubeAccess;
  readonly #recorder: EventRecorder;
  readonly #publisher: EndpointPublisher;
  readonly #pods: PodPlaces;
  /** The API server's answer to a selector that it cannot parse. */
  readonly #rejection = Promise.withResolvers<ApiFault>();
  readonly #sweep: NodeJS.Timeout;
  #events: GroupEvents;
  #shardStore: ShardStore | undefined;

  constructor(access: KubeAccess, options: ReplicaOptions) {
    const { namespace, metrics } = options;
    this.#options = options;
    this.#access = access;
    const note = (resource: string) => (fault: ApiFault) => this.noteFault(resource, fault);
    const selector = options.shard?.selector;
    const onFault = (fault: ApiFault): void => {
      this.noteFault('failovergroups', fault);
      if (fault.code === 'Invalid' && selector !== undefined) this.#rejection.resolve(fault);
    };
    this.store = new KubernetesStore(access, namespace, onFault, selector);
    metrics.mirror('failovergroups', this.store);
    this.secrets = new KubernetesSecrets(access, note('secrets'), options.log.masker);
    this.#sweep = sweepSecrets(this.secrets, this.store);
    this.#recorder = new EventRecorder(access, {
      component: 'understudy',
      instance: options.identity,
    });
    this.#events = new GroupEvents(this.#recorder, this.store);
    this.#publisher = new EndpointPublisher(access, {
      store: { get: (key) => (this.#shardStore ?? this.store).get(key) },
      namespace,
      emit: (key, news) => this.#events.emit(key, news),
      onFault: note('endpoints'),
    });
    const sliceVersion = (): string => this.#publisher.sliceVersion;
    this.#pods = new PodPlaces(access, {
      namespace,
      sliceVersion,
      clusterDomain: clusterDomain(),
      onFault: note('endpoints'),
    });
  }

  /** Starts the watches, and resolves when the groups have been listed. Throws UnderstudyError. */
  async mirror(): Promise<void> {
    // Not awaited: the controller also works in a cluster that refuses it Services and EndpointSlices. The log says so.
    void this.#publisher.start();
    const fault = await Promise.race([this.store.mirror(), this.#rejection.promise]);
    if (fault === undefined) return;
    throw new UnderstudyError(
      'BadUsage',
      `The API server rejects --selector: ${fault.message}. Use a label selector, such as shard=a.`,
    );
  }

  async lead(term: Term): Promise<void> {
    const { log, metrics, probeMs, over = withoutLocalHosts } = this.#options;
    const eventLog = new EventLog(log);
    this.#events = new GroupEvents(this.#recorder, this.store);
    const checkTimes = new CheckTimes(this.store, term, () => metrics.wroteCheckTime());
    const emit = (event: ControllerEvent): void => {
      // The publisher comes first, since clients wait for it.
      this.#publisher.note(event);
      eventLog.note(event);
      metrics.note(event);
      this.#options.note?.(event);
      this.#events.note(event);
      checkTimes.note(event);
    };
    const secrets = this.secrets;
    const direct = over(connectGroups({ secrets, commandTimeoutMs, connectionPrefix: controllerPrefix }));
    this.#shardStore = this.#shardStoreFor(term);
    const connect = this.#shardStore?.guard(direct) ?? direct;
    this.#publisher.lead(term);
    const passwords = this.#passwordStore();
    secrets.refresh(passwords);
    const { performTask, findingSources: others = [] } = this.#options;
    const findingSources: FindingSource[] = [...others, (stored) => this.#publisher.findings(stored)];
    const store = this.#shardStore ?? guardedStore(this.store, term);
    await runTerm(term, {
      ...{ store, connect, secrets, performTask, findingSources, commandTimeoutMs, probeMs, log, emit },
      identity: this.#options.identity,
      namesOf: this.#options.namesOf,
      podsOf: (stored) => this.#pods.of(stored),
      onEnd: () => passwords?.stop(),
    });
    this.#publisher.resign();
  }

  #shardStoreFor(term: Term): ShardStore | undefined {
    const { shard, namespace, log } = this.#options;
    if (shard === undefined) return undefined;
    const api = new ClaimApi(this.#access, shard, namespace);
    return shardStore({
      ...{ shard, store: this.store, api, term, log },
      onFault: (fault) => this.noteFault('failovergroups', fault),
    });
  }

  #passwordStore(): PasswordStore | undefined {
    const { ownNamespace: namespace, log } = this.#options;
    if (namespace === undefined) return undefined;
    return new PasswordStore(this.#access, {
      namespace,
      selector: this.#options.shard?.selector,
      store: this.store,
      onFault: ({ message }) =>
        log.write('warn', 'passwords not saved', {
          detail: `${message}. A password that is edited while no leader runs would lock the controller out. Apply this version's manifests.`,
        }),
    });
  }

  /** Logs the API server's faults, separately for each collection. */
  noteFault(resource: string, { code, message }: ApiFault): void {
    const last = this.#faults.get(resource);
    const at = performance.now();
    const isRepeat = last?.code === code && at - last.at < faultQuietMs;
    this.#faults.set(resource, { code, at });
    this.#options.log.write(isRepeat ? 'debug' : 'warn', 'API server fault', {
      reason: code,
      detail: `${resource}: ${message}`,
    });
  }

  async stop(): Promise<void> {
    await this.#recorder.flush(flushMs);
    await this.#publisher.stop();
    await this.#pods.stop();
    clearInterval(this.#sweep);
    await this.store.close();
    this.secrets.close();
  }
}

/** A healthy Kubernetes watch is never idle for more than 25 s: then the server closes it, and a new one begins. */
const maxFreshMs = 30_000;
const maxStaleMs = 60_000;

/** Whether a mirror of this age (ms) is still in sync with the API server. */
export const isMirrorFresh = (staleMs: number | undefined): boolean =>
  staleMs !== undefined && staleMs <= maxFreshMs;

/** Why a replica is not ready when its mirror of the groups is this old (ms); undefined when it is ready. */
export function whyNotReady(staleMs: number | undefined): string | undefined {
  if (staleMs === undefined) return 'the groups have not been listed yet';
  if (staleMs <= maxStaleMs) return undefined;
  return `the API server has said nothing about the groups for ${Math.round(staleMs / 1000)} s`;
}
