import { Election, type ElectionOptions, type ElectionTimes } from '../../leadership/election.ts';
import type { LeasePort, LeaseRecord, SeenLease } from '../../leadership/lease-port.ts';
import { ApiFault, unlessNotFound } from './api-fault.ts';
import type { KubeAccess, KubeObject } from './kube-access.ts';
import { Reflector } from './reflector.ts';

/** client-go's own figures (k8s.io/client-go/tools/leaderelection, core components' defaults). */
const times: ElectionTimes = { leaseMs: 15_000, renewDeadlineMs: 10_000, retryMs: 2_000, attemptMs: 4_000 };

/** If the server has accepted this many renewals and the watch has reported none, the watches' connections are dead. */
const maxUnseenRenewals = 3;

/** Elects one leader among the controller's replicas, with a Kubernetes Lease. */
export class LeaderElection extends Election<ApiFault> {
  constructor(access: KubeAccess, options: LeaseName & Omit<ElectionOptions<ApiFault>, 'times'>) {
    super(new LeaderLease(access, options), { ...options, times });
  }
}

interface LeaseName {
  readonly namespace: string;
  readonly name: string;
}

class LeaderLease implements LeasePort<ApiFault> {
  readonly #access: KubeAccess;
  readonly #metadata: LeaseName;
  readonly #collection: string;
  readonly #path: string;
  #unseenRenewals = 0;

  constructor(access: KubeAccess, { namespace, name }: LeaseName) {
    this.#access = access;
    this.#metadata = { name, namespace };
    this.#collection = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`;
    this.#path = `${this.#collection}/${name}`;
  }

  async read(timeoutMs: number): Promise<SeenLease | undefined> {
    return this.#access.call({ method: 'GET', path: this.#path, timeoutMs }).then(parseLease, unlessNotFound);
  }

  async write(
    record: LeaseRecord,
    before: SeenLease | undefined,
    timeoutMs: number,
  ): Promise<SeenLease | 'conflict'> {
    const metadata = this.#metadata;
    const body = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: before === undefined ? metadata : { ...metadata, resourceVersion: before.version },
      spec: record,
    };
    try {
      const written = parseLease(
        before === undefined
          ? await this.#access.call({ method: 'POST', path: this.#collection, body, timeoutMs })
          : await this.#access.call({ method: 'PUT', path: this.#path, body, timeoutMs }),
      );
      this.#unseenRenewals += 1;
      if (this.#unseenRenewals === maxUnseenRenewals) this.#access.reconnect();
      return written;
    } catch (cause) {
      if (cause instanceof ApiFault && cause.code === 'Conflict') return 'conflict';
      throw cause;
    }
  }

  watch(onChange: (lease: SeenLease | undefined) => void): () => Promise<void> {
    const reflector = new Reflector(this.#access, {
      path: this.#collection,
      query: { fieldSelector: `metadata.name=${this.#metadata.name}` },
      onChange: (_key, object) => {
        this.#unseenRenewals = 0;
        onChange(object && parseLease(object));
      },
    });
    const watching = reflector.start();
    return async () => {
      await reflector.stop();
      await watching;
    };
  }

  isFault(cause: unknown): cause is ApiFault {
    return cause instanceof ApiFault;
  }
}

/** Reads a Lease object. Without a holder it counts as free. */
export function parseLease(object: KubeObject): SeenLease {
  const spec = (object.spec ?? {}) as Partial<LeaseRecord>;
  return {
    version: object.metadata.resourceVersion ?? '',
    record: {
      holderIdentity: spec.holderIdentity ?? '',
      leaseDurationSeconds: spec.leaseDurationSeconds ?? 0,
      renewTime: spec.renewTime ?? '',
      acquireTime: spec.acquireTime ?? '',
      leaseTransitions: spec.leaseTransitions ?? 0,
    },
  };
}
