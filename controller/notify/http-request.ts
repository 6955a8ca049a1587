import type { LookupAddress } from 'node:dns';
import { lookup, Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { LookupFunction } from 'node:net';
import { type Delivery, failed, whyNoAnswer } from './delivery.ts';

export interface HttpRequest {
  readonly method?: 'GET' | 'POST';
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** A service that takes longer (ms) counts as away. */
const limitMs = 10_000;
const longestDetail = 300;
/** Nobody is left alone for longer (ms) than this, whatever Retry-After says. */
const longestRestMs = 3_600_000;

/** The JSON request that all services take. */
export const posting = (
  url: URL,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): HttpRequest => ({
  url,
  body: JSON.stringify(body),
  headers: { 'content-type': 'application/json', ...headers },
});

/** Sends a request once. Never rejects. */
export async function send(request: HttpRequest): Promise<Delivery> {
  try {
    const answer = await answerTo(request);
    return judged({ ...answer, detail: withoutSecrets(answer.detail, request).slice(0, longestDetail) });
  } catch (cause) {
    return failed(`${whyNoAnswer(cause, limitMs)}.`);
  }
}

/** Some services repeat the URL in their answer, and most such URLs are secret. */
function withoutSecrets(detail: string, { url, headers = {} }: HttpRequest): string {
  const words = `${url.pathname}/${url.search}/${headers.authorization ?? ''}`.split(/[\s/?&=]+/);
  return words.filter((word) => word.length >= 6).reduce((text, word) => text.replaceAll(word, '…'), detail);
}

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly detail: string;
}

/** Not by fetch, which takes 10 MB more. Redirections are not followed. */
async function answerTo({ method = 'POST', url, headers = {}, body = '' }: HttpRequest): Promise<Answer> {
  // An import of node:http would load undici: 9 MB.
  const { request } =
    url.protocol === 'https:'
      ? process.getBuiltinModule('node:https')
      : process.getBuiltinModule('node:http');
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const signal = AbortSignal.timeout(limitMs);
  const length = method === 'GET' ? {} : { 'content-length': Buffer.byteLength(body) };
  const asked = request(url, {
    method,
    signal,
    lookup: lookUp,
    // The default agent uses the proxy of NODE_USE_ENV_PROXY. It must keep no connection, which could be stale when reused.
    headers: { connection: 'close', 'user-agent': 'understudy', ...length, ...headers },
  });
  // A request that still waits for its proxy tunnel ignores the signal.
  signal.addEventListener('abort', () => reject(signal.reason));
  asked.on('response', resolve).on('error', reject).end(body);
  const response = await promise;
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) if (text.length < longestDetail) text += chunk;
  const { statusCode: status = 0, headers: said } = response;
  return { status, headers: said, detail: text.trim() };
}

function judged({ status, headers, detail }: Answer): Delivery {
  if (status >= 200 && status < 300 && /^<(!doctype html|html)/i.test(detail))
    return failed(
      'it answered with a web page, as a login page or a proxy does: the URL may be wrong.',
      detail,
    );
  if (status >= 200 && status < 300)
    return { kind: 'delivered', detail: `${status}${detail === '' ? '' : ` ${detail}`}` };
  const problem = `it answered with HTTP status ${status}${meaningOf(status)}.`;
  const rest = Number(headers['retry-after'] ?? Number.NaN) * 1000;
  return {
    ...failed(problem, detail === '' ? undefined : detail),
    ...(rest > 0 ? { retryAfterMs: Math.min(rest, longestRestMs) } : {}),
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

/**
 * Finds the addresses of a name without the threads that the system's own lookup takes. There are few of them: while a DNS
 * server is silent, some sinks would take all, and the controller could not even connect to Redis.
 */
export const lookUpBy =
  (resolver: () => Resolver): LookupFunction =>
  (name, { all }, done) => {
    addressesOf(name, resolver).then(
      (found) => {
        const [first] = found;
        if (all === true) done(null, [...found]);
        else done(null, first?.address ?? '', first?.family);
      },
      (cause: NodeJS.ErrnoException) => done(cause, ''),
    );
  };

/** A new resolver each time: it reads resolv.conf, which may have changed since the machine started. */
const lookUp = lookUpBy(() => new Resolver({ timeout: 2_000, tries: 2 }));

async function addressesOf(name: string, resolver: () => Resolver): Promise<readonly LookupAddress[]> {
  if (await isInHostsFile(name)) return lookup(name, { all: true });
  const asked = resolver();
  const [four, six] = await Promise.allSettled([asked.resolve4(name), asked.resolve6(name)]);
  const found = [
    ...(four.status === 'fulfilled' ? four.value.map((address) => ({ address, family: 4 })) : []),
    ...(six.status === 'fulfilled' ? six.value.map((address) => ({ address, family: 6 })) : []),
  ];
  if (found.length > 0) return found;
  const [cause] = [four, six].flatMap((one) => (one.status === 'rejected' ? [one.reason as unknown] : []));
  // The server answers, so the system's lookup is quick, too. It also knows search domains.
  if ((cause as NodeJS.ErrnoException | undefined)?.code === 'ENOTFOUND') return lookup(name, { all: true });
  throw cause;
}

async function isInHostsFile(name: string): Promise<boolean> {
  const text = await readFile('/etc/hosts', 'utf8').catch(() => '');
  const names = text.split('\n').flatMap((line) => line.replace(/#.*/, '').split(/\s+/).slice(1));
  return name === 'localhost' || names.includes(name);
}
