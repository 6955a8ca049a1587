import http from 'node:http';
import { Agent, EnvHttpProxyAgent } from 'undici';

/** Node's types have their own copy of undici's, which the compiler holds to be different. */
export type Dispatcher = NonNullable<RequestInit['dispatcher']>;

/**
 * The connections of an S3 store, through the proxy of NODE_USE_ENV_PROXY if that is set. Node's own would use HTTP/2,
 * where a timeout ends only the request: its retry would go over the same dead connection.
 */
export const s3Connections = (): Dispatcher => agent() as unknown as Dispatcher;

function agent(): Agent | EnvHttpProxyAgent {
  const { proxyEnv: env } = (http.globalAgent as { options?: http.AgentOptions }).options ?? {};
  if (env === undefined) return new Agent({ allowH2: false });
  return new EnvHttpProxyAgent({
    allowH2: false,
    // Also for http://, since some proxies offer nothing but tunnels.
    proxyTunnel: true,
    httpProxy: env.http_proxy ?? env.HTTP_PROXY ?? '',
    httpsProxy: env.https_proxy ?? env.HTTPS_PROXY ?? '',
    noProxy: env.no_proxy ?? env.NO_PROXY ?? '',
  });
}
