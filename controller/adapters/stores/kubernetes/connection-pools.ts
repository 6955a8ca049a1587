import type { KubeConfig, RequestContext } from '@kubernetes/client-node';

type Dispatcher = NonNullable<ReturnType<RequestContext['getDispatcher']>>;

/** Requests still running on abandoned connections get this long (ms) to finish. */
const graceMs = 10_000;

const leaseUrl = /\/coordination\.k8s\.io\/v1\/namespaces\/[^/]+\/leases\//;

/**
 * Pools the connections to the API server, which the library would open anew for every call. The Lease has
 * its own pool: a renewal that finds all connections busy would need a TLS handshake, which takes seconds in
 * an overloaded process.
 */
export class ConnectionPools {
  #pools: { lease?: Dispatcher | undefined; shared?: Dispatcher | undefined } = {};
  #givenUp = new AbortController();

  /** Every request that uses this config from now on shares the connections. */
  constructor(config: KubeConfig) {
    disableHttp2(config);
    const apply = config.applySecurityAuthentication.bind(config);
    config.applySecurityAuthentication = async (context: RequestContext): Promise<void> => {
      await apply(context);
      const pool = leaseUrl.test(context.getUrl()) ? 'lease' : 'shared';
      this.#pools[pool] ??= context.getDispatcher();
      if (this.#pools[pool] !== undefined) context.setDispatcher(this.#pools[pool]);
    };
  }

  /** Aborted when the present connections are abandoned, so that a watch on them stops waiting. */
  get givenUp(): AbortSignal {
    return this.#givenUp.signal;
  }

  /**
   * Abandons the present connections. A failed request passes the `givenUp` that it began with, so that it
   * spares newer ones. Running requests may still finish. New connections read the cluster's CA file again.
   */
  giveUp(signal = this.givenUp): void {
    const previous = this.#givenUp;
    if (signal !== previous.signal) return;
    for (const pool of Object.values(this.#pools)) {
      setTimeout(() => pool?.destroy().catch(() => undefined), graceMs).unref();
      pool?.close().catch(() => undefined);
    }
    this.#pools = {};
    this.#givenUp = new AbortController();
    previous.abort();
  }
}

/**
 * Forces HTTP/1.1. Node's HTTP/2 (24.21, nghttp2_session_mem_send) can loop forever when requests are aborted under
 * load, as with a thousand groups and a slow API server. The process then hangs, and grows by 100 MB a second.
 */
function disableHttp2(config: KubeConfig): void {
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
