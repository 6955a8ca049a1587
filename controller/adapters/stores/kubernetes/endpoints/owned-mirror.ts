import { setTimeout as delay } from 'node:timers/promises';
import { splitAt } from '../../../../ports/files/split-at.ts';
import { ApiFault } from '../api-fault.ts';
import type { KubeAccess, KubeObject } from '../kube-access.ts';
import { Reflector } from '../reflector.ts';
import { managedBy, type OwnedKind, serviceOf } from './endpoint-objects.ts';

const resources: Readonly<Record<OwnedKind, string>> = {
  Service: 'services',
  EndpointSlice: 'endpointslices',
};
const discoveryRetryMs = 1_000;

/** An object by its kind, namespace and name: `Service prod/a-primary`. */
export const idOf = (kind: OwnedKind, namespace: string, name: string): string =>
  `${kind} ${namespace}/${name}`;

export interface MirrorOptions {
  /** Absent: the whole cluster. */
  readonly namespace?: string | undefined;
  /** `service`: NAMESPACE/NAME of the Service that the object is part of, or was before. */
  readonly onChange: (id: string, object: KubeObject | undefined, service: string) => void;
  readonly onFault: (fault: ApiFault) => void;
}

/**
 * Caches the Services and EndpointSlices with our label. Indexes them by Service, since a restored object has no owner.
 */
export class OwnedMirror {
  readonly #access: KubeAccess;
  readonly #options: MirrorOptions;
  readonly #reflectors = new Map<OwnedKind, Reflector>();
  readonly #stopping = new AbortController();
  #sliceVersion = '';

  constructor(access: KubeAccess, options: MirrorOptions) {
    this.#access = access;
    this.#options = options;
  }

  /** Resolves when both lists are in, or when stopped. */
  async start(): Promise<void> {
    this.#sliceVersion = await this.#discoverSliceVersion();
    if (this.#stopping.signal.aborted) return;
    await Promise.all([this.#reflect('Service'), this.#reflect('EndpointSlice')]);
  }

  relist(): void {
    for (const reflector of this.#reflectors.values()) void reflector.relist();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([...this.#reflectors.values()].map((reflector) => reflector.stop()));
  }

  /** `discovery.k8s.io/v1`, or `v1beta1` on an older server. */
  get sliceVersion(): string {
    return this.#sliceVersion;
  }

  get(id: string): KubeObject | undefined {
    const [kind, key] = splitAt(id, ' ');
    return this.#reflectors.get(kind as OwnedKind)?.get(key);
  }

  partsOf(service: string): readonly string[] {
    return [...this.#reflectors].flatMap(([kind, reflector]) =>
      reflector.indexed(service).map(({ metadata }) => idOf(kind, metadata.namespace ?? '', metadata.name)),
    );
  }

  pathOf(id: string): string {
    const [kind, key] = splitAt(id, ' ');
    const [namespace, name] = key.split('/');
    return `${this.#root(kind as OwnedKind)}/namespaces/${namespace}/${resources[kind as OwnedKind]}/${name}`;
  }

  #root(kind: OwnedKind): string {
    return kind === 'Service' ? '/api/v1' : `/apis/${this.#sliceVersion}`;
  }

  #reflect(kind: OwnedKind): Promise<void> {
    const { namespace, onChange, onFault } = this.#options;
    const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
    const [[label, value] = ['', '']] = Object.entries(managedBy);
    const reflector = new Reflector(this.#access, {
      path: `${this.#root(kind)}${scope}/${resources[kind]}`,
      query: { labelSelector: `${label}=${value}` },
      indexBy: serviceOf,
      onChange: (key, object, before) => {
        const versions = [before, object].filter((one) => one !== undefined);
        for (const service of new Set(versions.map(serviceOf))) onChange(`${kind} ${key}`, object, service);
      },
      onFault,
    });
    this.#reflectors.set(kind, reflector);
    return reflector.start();
  }

  /** EndpointSlices are v1 since Kubernetes 1.21. v1beta1 has all the fields that are used here. */
  async #discoverSliceVersion(): Promise<string> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      try {
        const path = '/apis/discovery.k8s.io';
        const group = await this.#access.call<KubeObject & ApiGroup>({ method: 'GET', path });
        const served = (group.versions ?? []).map(({ version }) => version);
        return `discovery.k8s.io/${served.includes('v1') ? 'v1' : 'v1beta1'}`;
      } catch (cause) {
        if (!(cause instanceof ApiFault)) throw cause;
        this.#options.onFault(cause);
        await delay(discoveryRetryMs, undefined, { signal }).catch(() => undefined);
      }
    }
    return '';
  }
}

interface ApiGroup {
  readonly versions?: readonly { readonly version: string }[];
}
