import { once } from 'node:events';
import type { Cluster, User } from '@kubernetes/client-node';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { Stopwatch } from '../../leadership/leadership.ts';
import { Deadline } from '../../time/deadline.ts';
import { firstSettled } from '../../time/first-settled.ts';
import { ApiFault, faultOfAnswer, faultOfNoAnswer, faultOfStatus, isUntrusted } from './api-fault.ts';
import { ConnectionPools } from './connection-pools.ts';
import {
  HttpMethod,
  IsomorphicFetchHttpLibrary,
  type KubeConfig,
  RequestContext,
  Watch,
} from './kube-library.ts';
import { chooseCluster } from './kubeconfig.ts';
import { LoginPlugin } from './login-plugin.ts';

/** The Content-Type of a patch (https://kubernetes.io/docs/reference/using-api/api-concepts/#patch-and-apply). */
export const PatchType = {
  Merge: 'application/merge-patch+json',
  Apply: 'application/apply-patch+yaml',
} as const;

/** A request. `path` begins with /api or /apis. */
export interface ApiCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | boolean>>;
  readonly body?: unknown;
  readonly patch?: (typeof PatchType)[keyof typeof PatchType];
  /** The Accept header. Absent: plain JSON. */
  readonly accept?: string;
  /** Default: the timeout of this `KubeAccess`. */
  readonly timeoutMs?: number;
}

export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK';
  readonly object: KubeObject;
}

export interface KubeObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly [key: string]: unknown;
  };
  readonly [key: string]: unknown;
}

/** Called after every request, for metrics and benches. */
export type CallListener = (call: {
  readonly method: string;
  readonly resource: string;
  readonly code: string;
}) => void;

interface AccessOptions {
  /** Absent: the kubeconfig's current one. */
  readonly context?: string | undefined;
  readonly timeoutMs?: number;
  readonly note?: CallListener;
  /**
   * Shows a login plugin's prompts to a person, who may take any time over them: a request's timeout then starts
   * after the login. Absent: the timeout includes the login, because a write must not outlast the Lease.
   */
  readonly showLogin?: ((text: string) => void) | undefined;
}

const defaultTimeoutMs = 5_000;
/**
 * The library aborts a watch that was idle for 30 s. The server ends each watch sooner, so only a dead one is aborted.
 */
const watchSeconds = 25;
const watchSlackMs = 3_000;

/** The client for the Kubernetes API: requests and watches. Every request has a timeout, and connections are pooled. */
export class KubeAccess {
  readonly #config: KubeConfig;
  readonly #connections: ConnectionPools;
  readonly #server: string;
  readonly #timeoutMs: number;
  readonly #onCall: CallListener;
  readonly #waitsForLogin: boolean;
  readonly #library = new IsomorphicFetchHttpLibrary();
  /** Namespace that the credentials belong to: the pod's own, or the context's. */
  readonly namespace: string | undefined;

  constructor(
    config: KubeConfig,
    { timeoutMs = defaultTimeoutMs, note = () => undefined, showLogin }: AccessOptions = {},
  ) {
    const server = config.getCurrentCluster()?.server;
    if (server === undefined)
      throw new UnderstudyError(
        'BadUsage',
        'The kubeconfig names no cluster. Use --kubeconfig FILE or set KUBECONFIG.',
      );
    this.#config = config;
    this.#connections = new ConnectionPools(config);
    this.#server = server.replace(/\/$/, '');
    this.#timeoutMs = timeoutMs;
    this.#onCall = note;
    this.#waitsForLogin = showLogin !== undefined;
    this.namespace = config.getContextObject(config.getCurrentContext())?.namespace;
  }

  /** Uses the given kubeconfig, else kubectl's, else the pod's service account. Throws UnderstudyError. */
  static from(kubeconfig: string | undefined, options: AccessOptions = {}): KubeAccess {
    const { config, plugin } = chooseCluster(kubeconfig, options.context);
    if (plugin !== undefined) config.addAuthenticator(new LoginPlugin(plugin, options.showLogin));
    return new KubeAccess(config, options);
  }

  /** Names the cluster for a person, without any credentials in its URL. */
  get description(): string {
    const { origin, pathname } = new URL(this.#server);
    return `the context ${this.#config.getCurrentContext()} (${origin}${pathname.replace(/^\/$/, '')})`;
  }

  get peers(): { readonly cluster: Cluster | null; readonly user: User | null } {
    return { cluster: this.#config.getCurrentCluster(), user: this.#config.getCurrentUser() };
  }

  /** Sends a request and returns the JSON response. Rejects only with ApiFault. */
  async call<T = KubeObject>(call: ApiCall): Promise<T> {
    const what = `${call.method} ${call.path}`;
    const { givenUp } = this.#connections;
    const note = (code: string): void =>
      this.#onCall({ method: call.method, resource: resourceOf(call.path), code });
    const prepared = this.#prepare(call);
    if (this.#waitsForLogin) await Promise.allSettled([prepared]);
    const request = new AbortController();
    const deadline = new Deadline(call.timeoutMs ?? this.#timeoutMs);
    // A stall of this process extends only the default timeout of a read, because a write must not outlast the Lease.
    const ignoresStalls = call.method === 'GET' && call.timeoutMs === undefined;
    // A timeout closes only this connection: a late answer, as from a slow webhook, says nothing about the others.
    const cancel = (ignoresStalls ? deadline.ignoreStalls() : deadline).onExpiry(() => request.abort());
    try {
      const { status, text } = await this.#send(prepared, request.signal).finally(cancel);
      note(String(status));
      if (status < 200 || status > 299) throw faultOfAnswer(status, text, what);
      return JSON.parse(text) as T;
    } catch (cause) {
      const fault = faultOfNoAnswer(cause, what);
      if (isUntrusted(cause)) this.#connections.giveUp(givenUp);
      if (fault !== cause) note(fault.code);
      throw fault;
    }
  }

  /** Ends every watch with a fault. Later requests use new connections. */
  reconnect(): void {
    this.#connections.giveUp();
  }

  /**
   * Runs one watch, with bookmarks, until the server ends it or `signal` is aborted. Rejects with ApiFault if it fails.
   * A dead connection is noticed within 30 s. Returns 'cut' if it ended at least `watchSlackMs` early or late, because
   * the server has shut down or this process was frozen. The caller then lists again, instead of resuming the watch.
   */
  async watch(
    path: string,
    query: Readonly<Record<string, string>>,
    { onEvent, signal }: { onEvent: (event: WatchEvent) => void; signal: AbortSignal },
  ): Promise<'complete' | 'cut'> {
    const stopwatch = new Stopwatch();
    let connectMs = 0;
    const what = `WATCH ${path}`;
    const { givenUp } = this.#connections;
    const stopSignal = AbortSignal.any([signal, givenUp]);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const onEnd = (cause: unknown): void => {
      if (isUntrusted(cause)) this.#connections.giveUp(givenUp);
      if (cause === null || cause === undefined || signal.aborted) resolve();
      else reject(watchFault(cause, what));
    };
    const stop = (): void => {
      if (signal.aborted) resolve();
      else reject(new ApiFault('Unknown', `${what}: its connection does not answer any more`));
    };
    if (stopSignal.aborted) stop();
    stopSignal.addEventListener('abort', stop, { once: true });
    const params = { ...query, allowWatchBookmarks: true, timeoutSeconds: watchSeconds };
    const opening = new Watch(this.#config).watch(
      path,
      params,
      (type: string, object: unknown) => {
        // Events that were still in the buffer when the watch was stopped are ignored.
        if (stopSignal.aborted) return;
        if (type === 'ERROR') reject(faultOfStatus(object, what));
        // The library swallows errors thrown in this callback, so the event is handled outside of it.
        else queueMicrotask(() => onEvent({ type, object } as WatchEvent));
      },
      onEnd,
    );
    opening.then(
      () => {
        connectMs = stopwatch.elapsedMs;
        this.#onCall({ method: 'WATCH', resource: resourceOf(path), code: '200' });
      },
      (cause: unknown) => reject(faultOfNoAnswer(cause, what)),
    );
    try {
      // Do not await `opening`: the watch may have to end before the server has even answered.
      await promise;
      const lateMs = stopwatch.elapsedMs - watchSeconds * 1000;
      return signal.aborted || Math.max(-lateMs, lateMs - connectMs) < watchSlackMs ? 'complete' : 'cut';
    } finally {
      stopSignal.removeEventListener('abort', stop);
      opening.then(
        (controller) => controller.abort(),
        () => undefined,
      );
    }
  }

  /** Builds a request with its credentials, for which a login plugin may have to run. */
  async #prepare(call: ApiCall): Promise<RequestContext> {
    const { method, path, query = {}, body, patch, accept = 'application/json' } = call;
    const url = new URL(this.#server + path);
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, String(value));
    const context = new RequestContext(url.toString(), HttpMethod[method]);
    context.setHeaderParam('Accept', accept);
    // Each 16 kB of gzip takes a turn of the event loop, so a list would never finish in an overloaded process.
    context.setHeaderParam('Accept-Encoding', 'identity');
    context.setHeaderParam('User-Agent', 'understudy');
    if (body !== undefined) {
      context.setHeaderParam('Content-Type', patch ?? 'application/json');
      context.setBody(JSON.stringify(body));
    }
    await this.#config.applySecurityAuthentication(context);
    return context;
  }

  async #send(
    prepared: Promise<RequestContext>,
    signal: AbortSignal,
  ): Promise<{ status: number; text: string }> {
    const timedOut = once(signal, 'abort').then(() => undefined);
    const context = await firstSettled([prepared, timedOut]);
    if (context === undefined)
      throw new ApiFault('Unavailable', 'The request was not sent, because the login did not finish in time');
    context.setSignal(signal);
    const response = await this.#library.send(context).toPromise();
    return { status: response.httpStatusCode, text: await response.body.text() };
  }
}

function watchFault(cause: unknown, what: string): ApiFault {
  const status = (cause as { statusCode?: unknown } | null)?.statusCode;
  return typeof status === 'number' ? faultOfAnswer(status, '', what) : faultOfNoAnswer(cause, what);
}

/** `/apis/understudy.dev/v1alpha1/namespaces/prod/failovergroups/a/status` → `failovergroups/status`. */
function resourceOf(path: string): string {
  const parts = path.split('/').slice(path.startsWith('/apis/') ? 4 : 3);
  const resourceParts = parts[0] === 'namespaces' && parts.length > 2 ? parts.slice(2) : parts;
  return [resourceParts[0], resourceParts[2]].filter((part) => part !== undefined).join('/');
}
