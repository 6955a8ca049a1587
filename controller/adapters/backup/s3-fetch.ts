import http from 'node:http';
import { createSecureContext } from 'node:tls';
import { Agent, EnvHttpProxyAgent } from 'undici';
import { redactReply } from '../../ports/secret.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { systemAuthorities } from '../tls/certificate-chain.ts';

export class S3Refusal extends Error {
  readonly status: number;
  readonly s3Code: string;

  constructor(status: number, body: string, secrets: readonly string[] = []) {
    const field = (name: string, text = body): string =>
      terminalText(new RegExp(`<${name}>([^<]{0,300})`).exec(text)?.[1] ?? '');
    super(
      [`status ${status}`, field('Code'), field('Message', redactReply(body, secrets))]
        .filter(Boolean)
        .join(', '),
    );
    this.status = status;
    this.s3Code = field('Code');
  }

  get isTransient(): boolean {
    return this.status >= 500 || [200, 408, 429].includes(this.status) || this.s3Code === 'RequestTimeout';
  }
}

/** Detects an error in a response body. S3 may send status 200 first and fail afterwards. */
export const isErrorDocument = (body: string): boolean => /^\s*(?:<\?xml[^>]*>\s*)?<Error[\s>]/.test(body);

const noBucket =
  '<Code>NoSuchBucket</Code><Message>the endpoint names no bucket. Add /BUCKET to it</Message>';

const uploadBlockBytes = 65_536;

/** A fetch for the S3 library that throws on every error reply, and times out only when no data is transferred. */
export function s3Fetch(idleMs: number, secrets: readonly string[], closed: AbortSignal): typeof fetch {
  // Node's types have their own copy of undici's, which the compiler holds to be different.
  const dispatcher = connections() as unknown as NonNullable<RequestInit['dispatcher']>;
  return async (url, init = {}) => {
    // The parts of an unfinished upload are billed, so even a closed store tries briefly to delete them.
    const isCleanup = closed.aborted && init.method === 'DELETE' && String(url).includes('uploadId=');
    const signal = isCleanup ? AbortSignal.timeout(1_000) : closed;
    const response = await fetchUntilIdle(url, { ...init, signal, dispatcher }, idleMs);
    const isDownload = init.method === 'GET' && !String(url).includes('?');
    if (response.ok && isDownload) return response;
    const body = await response.text();
    if (!response.ok || isErrorDocument(body)) throw new S3Refusal(response.status, body, secrets);
    if (body.includes('<ListAllMyBucketsResult')) throw new S3Refusal(404, noBucket);
    return new Response(body === '' ? null : body, response);
  };
}

/**
 * The connections of an S3 store, through the proxy of NODE_USE_ENV_PROXY if that is set. Node's own would use HTTP/2,
 * where a timeout ends only the request: its retry would go over the same dead connection.
 */
function connections(): Agent | EnvHttpProxyAgent {
  const { proxyEnv: env } = (http.globalAgent as { options?: http.AgentOptions }).options ?? {};
  // One context for all connections, since each would take tens of milliseconds to parse the authorities.
  const trust = { secureContext: createSecureContext({ ca: systemAuthorities() }) };
  if (env === undefined) return new Agent({ allowH2: false, connect: trust });
  return new EnvHttpProxyAgent({
    allowH2: false,
    connect: trust,
    requestTls: trust,
    proxyTls: trust,
    // Also for http://, since some proxies offer nothing but tunnels.
    proxyTunnel: true,
    httpProxy: env.http_proxy ?? env.HTTP_PROXY ?? '',
    httpsProxy: env.https_proxy ?? env.HTTPS_PROXY ?? '',
    noProxy: env.no_proxy ?? env.NO_PROXY ?? '',
  });
}

async function fetchUntilIdle(
  url: Parameters<typeof fetch>[0],
  init: RequestInit & { readonly signal: AbortSignal },
  idleMs: number,
): Promise<Response> {
  const abort = new AbortController();
  const signal = AbortSignal.any([init.signal, abort.signal]);
  let timer: NodeJS.Timeout | undefined;
  // The timer runs only while we wait for the store, not while the reader is busy.
  const withTimeout = <T>(waiting: Promise<T>): Promise<T> => {
    timer = setTimeout(
      () => abort.abort(new Error(`timed out after ${idleMs / 1000} s without data`)),
      idleMs,
    );
    return waiting.finally(() => clearTimeout(timer));
  };
  async function* uploadBlocks(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += uploadBlockBytes) {
      timer?.refresh();
      yield bytes.subarray(at, at + uploadBlockBytes);
    }
  }
  // To be able to follow a redirect, fetch would buffer the whole body.
  const upload: RequestInit =
    init.body instanceof Uint8Array && init.body.length > uploadBlockBytes
      ? { body: uploadBlocks(init.body), duplex: 'half', redirect: 'error' }
      : {};
  const response = await withTimeout(fetch(url, { ...init, ...upload, signal }));
  const reader = response.body?.getReader();
  if (reader === undefined) return response;
  const body = new ReadableStream({
    async pull(stream) {
      const { done, value } = await withTimeout(reader.read());
      if (done) stream.close();
      else stream.enqueue(value);
    },
    cancel: () => reader.cancel(),
  });
  return new Response(body, response);
}
