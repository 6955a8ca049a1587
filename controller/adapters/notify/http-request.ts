import type { IncomingMessage } from 'node:http';
import { loginOf, redactReply } from '../../ports/secret.ts';
import { systemAuthorities } from '../tls/certificate-chain.ts';
import { connectOptions } from './connection.ts';
import { type Delivery, failed, isUntrusted, whyNoAnswer } from './delivery.ts';

export interface HttpRequest {
  readonly method?: 'GET' | 'POST';
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Further secrets to mask, besides the parts of the URL and the Authorization header. */
  readonly secrets?: readonly string[];
}

const timeoutMs = 10_000;
const maxDetailLength = 300;
/** Far more is read than shown, so that a secret is whole when it is masked. */
const maxReplyLength = 65_536;
const maxRetryAfterMs = 3_600_000;

export const jsonPost = (
  url: URL,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): HttpRequest => ({
  url,
  body: JSON.stringify(body),
  headers: { 'content-type': 'application/json', ...headers },
});

/** Sends a notification over HTTP. `review` may change the result, and sees the reply unmasked. Never rejects. */
export async function send(
  request: HttpRequest,
  review = (delivery: Delivery): Delivery => delivery,
): Promise<Delivery> {
  try {
    // Load the system's CA certificates only if Node's do not suffice: that takes tens of milliseconds.
    const result = await exchange(request).catch((cause) =>
      isUntrusted(cause) ? exchange(request, { ca: systemAuthorities() }) : Promise.reject(cause),
    );
    const delivery = review(result);
    if (delivery.detail === undefined) return delivery;
    return { ...delivery, detail: withoutSecrets(delivery.detail, request).slice(0, maxDetailLength) };
  } catch (cause) {
    return failed(`${whyNoAnswer(cause, timeoutMs)}.`);
  }
}

/** Redacts a response. Some services echo the URL, and most such URLs are secret. */
function withoutSecrets(detail: string, { url, headers = {}, secrets = [] }: HttpRequest): string {
  const urlParts = `${url.pathname}/${url.search}`.split(/[/?&=]+/).filter((word) => word.length >= 6);
  const token = headers.authorization?.replace(/^\w+ /, '') ?? '';
  return redactReply(detail, [...urlParts, token, ...loginOf(url), ...secrets]);
}

/**
 * Sends the request and reads the response, without following redirects. Avoids fetch, which needs 10 MB more memory.
 */
async function exchange(
  { method = 'POST', url, headers = {}, body = '' }: HttpRequest,
  trust: { readonly ca?: string[] } = {},
): Promise<Delivery> {
  // An import of node:http would load undici: 9 MB.
  const { request } =
    url.protocol === 'https:'
      ? process.getBuiltinModule('node:https')
      : process.getBuiltinModule('node:http');
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const signal = AbortSignal.timeout(timeoutMs);
  const length = method === 'GET' ? {} : { 'content-length': Buffer.byteLength(body) };
  const outgoing = request(url, {
    method,
    signal,
    ...connectOptions,
    ...trust,
    // The default agent uses the proxy of NODE_USE_ENV_PROXY. It must keep no connection, which could be
    // stale when reused.
    headers: { connection: 'close', 'user-agent': 'understudy', ...length, ...headers },
  });
  // A request that still waits for its proxy tunnel ignores the signal.
  signal.addEventListener('abort', () => reject(signal.reason));
  outgoing.on('response', resolve).on('error', reject).end(body);
  const response = await promise;
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) if (text.length < maxReplyLength) text += chunk;
  return deliveryOf(response, text.trim());
}

function deliveryOf({ statusCode: status = 0, headers }: IncomingMessage, detail: string): Delivery {
  if (status >= 200 && status < 300 && /^<(!doctype html|html)/i.test(detail))
    return failed(
      'it answered with a web page, as a login page or a proxy does: the URL may be wrong.',
      detail,
    );
  if (status >= 200 && status < 300)
    return { kind: 'delivered', detail: `${status}${detail === '' ? '' : ` ${detail}`}` };
  const problem = `it answered with HTTP status ${status}${meaningOf(status)}.`;
  const waitMs = Number(headers['retry-after'] ?? Number.NaN) * 1000;
  return {
    ...failed(problem, detail === '' ? undefined : detail),
    ...(waitMs > 0 ? { retryAfterMs: Math.min(waitMs, maxRetryAfterMs) } : {}),
    ...([400, 413, 422].includes(status) ? { isRefused: true } : {}),
  };
}

const meanings: Readonly<Record<number, string>> = {
  401: ' (the secret is wrong)',
  403: ' (that is not allowed with this secret)',
  404: ' (there is no such address: the URL is wrong, or was withdrawn)',
  407: ' (the proxy wants a login)',
  410: ' (the URL was withdrawn)',
  429: ' (too many messages)',
};

const meaningOf = (status: number): string =>
  meanings[status] ?? (status >= 300 && status < 400 ? ' (it has moved: use its new URL)' : '');
