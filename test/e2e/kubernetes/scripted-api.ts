import { EventEmitter, once } from 'node:events';
import type { ApiFault } from '../../../controller/adapters/stores/kubernetes/api-fault.ts';
import type {
  ApiCall,
  KubeAccess,
  KubeObject,
  WatchEvent,
} from '../../../controller/adapters/stores/kubernetes/kube-access.ts';

/** A fake API server with one collection. Lists return its contents, and a watch emits the events that the test supplies. */
export class ScriptedApi {
  readonly asked: string[] = [];
  objects: KubeObject[] = [];
  version = 1;
  /** What the next lists and watches fail with, in order. */
  readonly faults: ApiFault[] = [];
  /** Answers what is no list. */
  answer: (call: ApiCall) => Promise<KubeObject> = async () => this.object('unasked');
  readonly #news = new EventEmitter();
  #watch: { say: (event: WatchEvent) => void; end: (fault?: ApiFault | 'cut') => void } | undefined;

  get access(): KubeAccess {
    return {
      call: (call: ApiCall) => this.#call(call),
      watch: (_path: string, query: Record<string, string>, options: WatchOptions) =>
        this.#open(query, options),
    } as unknown as KubeAccess;
  }

  object(name: string, value = ''): KubeObject {
    this.version += 1;
    return { metadata: { name, namespace: 'ns', resourceVersion: String(this.version) }, value };
  }

  /** Emits an event on the open watch, if there is one. */
  say(type: WatchEvent['type'], object: KubeObject): void {
    this.#watch?.say({ type, object });
  }

  /** Ends the open watch, as the server does after a while, or with a fault. */
  end(fault?: ApiFault | 'cut'): void {
    this.#watch?.end(fault);
  }

  /** Resolves when a request like this has been made, those before the call included. */
  async until(request: string, times = 1): Promise<void> {
    while (this.asked.filter((one) => one === request).length < times) await once(this.#news, 'asked');
  }

  #note(request: string): void {
    this.asked.push(request);
    this.#news.emit('asked');
  }

  async #call(call: ApiCall): Promise<unknown> {
    const { method, query = {} } = call;
    if (method !== 'GET') {
      this.#note(method);
      return this.answer(call);
    }
    const { limit: _limit, ...rest } = query;
    this.#note(`list ${JSON.stringify(rest)}`);
    const fault = this.faults.shift();
    if (fault !== undefined) throw fault;
    return { metadata: { resourceVersion: String(this.version) }, items: this.objects };
  }

  #open({ resourceVersion }: Record<string, string>, { onEvent, signal }: WatchOptions): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const end = (fault?: ApiFault | 'cut') =>
      typeof fault === 'object' ? reject(fault) : resolve(fault ?? 'complete');
    this.#watch = { say: onEvent, end };
    signal.addEventListener('abort', () => resolve('complete'), { once: true });
    const fault = this.faults.shift();
    if (fault !== undefined) reject(fault);
    this.#note(`watch ${resourceVersion}`);
    return promise;
  }
}

interface WatchOptions {
  readonly onEvent: (event: WatchEvent) => void;
  readonly signal: AbortSignal;
}
