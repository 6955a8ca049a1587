import type { KubeConfig, RequestContext } from '@kubernetes/client-node';

type Dispatcher = NonNullable<ReturnType<RequestContext['getDispatcher']>>;

/** Requests still running on abandoned connections get this long (ms) to finish. */
const graceMs = 10_000;

/**
 * The connections to the API server. The library would open new ones for every call; here all calls share the first
 * ones. A call that gets no answer in time, or no trusted one, abandons them, and later calls use new ones. Two reasons:
 * the kernel would wait long for a connection that died silently, and the cluster's certificate authority may have been
 * replaced (the library reads its file again for each call).
 */
export class KeptConnections {
  #kept: Dispatcher | undefined;
  #givenUp = new AbortController();

  /** Every request that uses this config from now on shares the connections. */
  constructor(config: KubeConfig) {
    withoutHttp2(config);
    const apply = config.applySecurityAuthentication.bind(config);
    config.applySecurityAuthentication = async (context: RequestContext): Promise<void> => {
      await apply(context);
      this.#kept ??= context.getDispatcher();
      if (this.#kept !== undefined) context.setDispatcher(this.#kept);
    };
  }

  /** Aborted when the present connections are abandoned, so that a watch on them stops waiting. */
  get givenUp(): AbortSignal {
    return this.#givenUp.signal;
  }

  /** Abandons the connections that a request used, unless that was done already. Other requests on them may still finish. */
  giveUp(signal: AbortSignal): void {
    const dispatcher = this.#kept;
    if (signal !== this.#givenUp.signal || dispatcher === undefined) return;
    const over = this.#givenUp;
    this.#kept = undefined;
    this.#givenUp = new AbortController();
    over.abort();
    const end = (): void => void dispatcher.destroy().catch(() => undefined);
    const timer = setTimeout(end, graceMs);
    timer.unref();
    dispatcher.close().then(
      () => clearTimeout(timer),
      () => undefined,
    );
  }
}

/**
 * Node's HTTP/2 (24.21, nghttp2_session_mem_send) can loop forever when requests are aborted under load: the process
 * hangs and its memory grows by 100 MB a second. Seen with a thousand groups and an API server that was too slow for
 * them.
 */
function withoutHttp2(config: KubeConfig): void {
  const optionsOf = config.createDispatcherOptions.bind(config);
  // undici's connector knows this option; the library's types do not.
  const http1 = { allowH2: false };
  config.createDispatcherOptions = (cluster, agentOptions) => {
    const options = optionsOf(cluster, agentOptions);
    return {
      ...options,
      ...('connect' in options && { connect: { ...options.connect, ...http1 } }),
      ...('requestTls' in options && { requestTls: { ...options.requestTls, ...http1 } }),
    };
  };
}
