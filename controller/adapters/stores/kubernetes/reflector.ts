import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../../../reconcilers/backoff.ts';
import { ApiFault } from './api-fault.ts';
import type { KubeAccess, KubeObject, WatchEvent } from './kube-access.ts';

export interface ReflectorOptions {
  /** The collection's path: /apis/GROUP/VERSION[/namespaces/NS]/RESOURCE */
  readonly path: string;
  /** labelSelector, fieldSelector */
  readonly query?: Readonly<Record<string, string>>;
  /** An object appeared, changed, or was deleted (undefined). */
  readonly onChange?: (key: string, object: KubeObject | undefined, before: KubeObject | undefined) => void;
  /** The value under which `indexed` finds an object. */
  readonly indexBy?: (object: KubeObject) => string;
  /** A list or watch failed and is tried again: for logs and metrics. */
  readonly onFault?: (fault: ApiFault) => void;
}

interface List {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly KubeObject[];
}

const pageLength = 500;
const firstBackoffMs = 100;
const maxBackoffMs = 5_000;

function keyOf({ metadata: { namespace, name } }: KubeObject): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/**
 * Keeps a local copy (mirror) of an API collection by list and watch, like client-go's Reflector. It lists
 * again after every fault: etcd may have been restored, and a watch from a future version delivers no events.
 * `staleMs` is the copy's age. See
 * https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes
 */
export class Reflector {
  readonly #access: KubeAccess;
  readonly #options: ReflectorOptions;
  readonly #objects = new Map<string, KubeObject>();
  /** Keys by the value of `indexBy`. */
  readonly #index = new Map<string, Set<string>>();
  readonly #stopping = new AbortController();
  #watching = new AbortController();
  /** The resourceVersion to watch from. undefined: a list must come first. */
  #version: string | undefined;
  #lastContactAt: number | undefined;
  #restarts = 0;
  #replacing = false;
  /** After a restore, a known version may have other content, so the next list reports every object. */
  #mayBeRestored = false;
  #running: Promise<void> | undefined;
  /** Callers that wait for the next list to begin and finish. */
  #awaitingList: PromiseWithResolvers<void>[] = [];

  constructor(access: KubeAccess, options: ReflectorOptions) {
    this.#access = access;
    this.#options = options;
  }

  /** Begins, and resolves with the first list. */
  start(): Promise<void> {
    const listed = this.relist();
    this.#running ??= this.#run();
    return listed;
  }

  /** Lists again. When this resolves, the mirror is no older than this call. */
  relist(): Promise<void> {
    const waiting = Promise.withResolvers<void>();
    this.#awaitingList.push(waiting);
    this.#version = undefined;
    this.#watching.abort();
    return waiting.promise;
  }

  get(key: string): KubeObject | undefined {
    return this.#objects.get(key);
  }

  /** The objects for which `indexBy` gives this value. */
  indexed(value: string): KubeObject[] {
    return [...(this.#index.get(value) ?? [])].flatMap((key) => this.#objects.get(key) ?? []);
  }

  keys(): string[] {
    return [...this.#objects.keys()];
  }

  /** The change being reported comes from a list, not from the watch. It is no older than the request for that list. */
  get isListing(): boolean {
    return this.#replacing;
  }

  /** Time (ms) since the server last answered or reported anything; undefined before the first list. */
  get staleMs(): number | undefined {
    return this.#lastContactAt === undefined ? undefined : performance.now() - this.#lastContactAt;
  }

  get restarts(): number {
    return this.#restarts;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#watching.abort();
    await this.#running;
    // No further list will come, so nobody must wait for one.
    for (const waiting of this.#awaitingList.splice(0)) waiting.resolve();
  }

  async #run(): Promise<void> {
    let failures = 0;
    while (!this.#stopping.signal.aborted) {
      try {
        if (this.#version === undefined) await this.#list();
        const end = await this.#watch();
        failures = 0;
        if (end === 'cut') {
          [this.#version, this.#mayBeRestored] = [undefined, true];
          await this.#backOff(1);
        } else this.#lastContactAt = performance.now();
      } catch (cause) {
        if (this.#stopping.signal.aborted) return;
        const fault = cause instanceof ApiFault ? cause : unexpected(cause);
        this.#version = undefined;
        this.#mayBeRestored ||= fault.code !== 'Expired';
        this.#restarts += 1;
        this.#options.onFault?.(fault);
        failures += 1;
        await this.#backOff(failures);
      }
    }
  }

  /** Jittered, so that the replicas of a controller do not come back to a server all at once. */
  async #backOff(failures: number): Promise<void> {
    const ms = backoffMs(failures, firstBackoffMs, maxBackoffMs) * (0.5 + Math.random() / 2);
    await delay(ms, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
  }

  async #list(): Promise<void> {
    const waiting = this.#awaitingList;
    this.#awaitingList = [];
    try {
      const { path, query = {} } = this.#options;
      const objects = new Map<string, KubeObject>();
      let nextPage: string | undefined;
      let version = '';
      do {
        const page: Record<string, string | number> = { ...query, limit: pageLength };
        // Without a resourceVersion the server gives the newest state, read through a quorum.
        if (nextPage !== undefined) page.continue = nextPage;
        const list = await this.#access.call<List & KubeObject>({ method: 'GET', path, query: page });
        for (const item of list.items) objects.set(keyOf(item), item);
        version = list.metadata.resourceVersion;
        nextPage = list.metadata.continue === '' ? undefined : list.metadata.continue;
      } while (nextPage !== undefined);
      this.#replacing = true;
      this.#replace(objects);
      this.#replacing = false;
      this.#mayBeRestored = false;
      this.#lastContactAt = performance.now();
      // Somebody may have asked for a newer list meanwhile.
      if (this.#awaitingList.length === 0) this.#version = version;
    } catch (cause) {
      this.#awaitingList = [...waiting, ...this.#awaitingList];
      throw cause;
    }
    for (const one of waiting) one.resolve();
  }

  #replace(objects: ReadonlyMap<string, KubeObject>): void {
    for (const key of this.keys()) if (!objects.has(key)) this.#update(key, undefined);
    for (const [key, object] of objects) {
      const known = this.#mayBeRestored ? undefined : this.#objects.get(key);
      if (known?.metadata.resourceVersion !== object.metadata.resourceVersion) this.#update(key, object);
    }
  }

  async #watch(): ReturnType<KubeAccess['watch']> {
    const version = this.#version;
    if (version === undefined || this.#stopping.signal.aborted) return 'complete';
    this.#watching = new AbortController();
    const { signal } = this.#watching;
    const { path, query = {} } = this.#options;
    const onEvent = (event: WatchEvent): void => {
      // Late events of an aborted watch are older than the list that replaces it.
      if (!signal.aborted) this.#applyEvent(event);
    };
    return this.#access.watch(path, { ...query, resourceVersion: version }, { onEvent, signal });
  }

  #applyEvent({ type, object }: WatchEvent): void {
    this.#lastContactAt = performance.now();
    this.#version = object.metadata.resourceVersion;
    if (type === 'BOOKMARK') return;
    this.#update(keyOf(object), type === 'DELETED' ? undefined : object);
  }

  #update(key: string, object: KubeObject | undefined): void {
    const { indexBy, onChange } = this.#options;
    const before = this.#objects.get(key);
    const [was, is] = [before, object].map((one) => one && indexBy?.(one));
    if (was !== undefined) {
      const keys = this.#index.get(was);
      keys?.delete(key);
      if (keys?.size === 0) this.#index.delete(was);
    }
    if (is !== undefined) this.#index.set(is, (this.#index.get(is) ?? new Set()).add(key));
    if (object === undefined) this.#objects.delete(key);
    else this.#objects.set(key, object);
    onChange?.(key, object, before);
  }
}

function unexpected(cause: unknown): ApiFault {
  return new ApiFault('Unknown', 'a list or watch failed unexpectedly', { cause });
}
