import type { Log } from '../../adapters/log/log.ts';
import { passwordTextIn } from '../../adapters/secrets/resolve-secret.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Directory } from '../../serve/clients/directory.ts';
import { healthAnswer } from '../../serve/clients/health.ts';
import type { Listen } from '../../serve/clients/listening.ts';
import type { GroupFeed } from '../../serve/page/group-feed.ts';
import { type PageRequests, PageServer } from '../../serve/page/page-server.ts';
import { Sessions } from '../../serve/page/sessions.ts';
import { type HttpHandlers, serveHttp } from '../../serve/telemetry/http-endpoint.ts';
import type { Metrics } from '../../serve/telemetry/metrics.ts';
import { certificateIn, certificateLog } from './certificate-file.ts';

export interface HttpOptions {
  /** host:port of the web UI, healthz, readyz and metrics. */
  readonly http: string;
  /** A file with the token that allows changes in the web UI. */
  readonly httpTokenFrom?: string | undefined;
  /** A file with a certificate and its key. */
  readonly httpCertFrom?: string | undefined;
  readonly httpHost?: readonly string[] | undefined;
}

interface HttpContext {
  readonly whyNotReady: () => string | undefined;
  readonly metrics: Metrics;
  readonly feed: GroupFeed;
  readonly directory: Directory;
  readonly log: Log;
  readonly listen?: Listen;
  readonly remotePageRefusal?: HttpHandlers['remotePageRefusal'];
  /** Absent: the web UI is read-only. */
  readonly requests?: PageRequests;
}

interface HttpSide {
  /** Starts listening, and resolves with the port. Throws UnderstudyError, after which it may be retried. */
  open(): Promise<number>;
  close(): Promise<void>;
}

/** Sets up the HTTP port: the web UI, metrics and health checks. */
export function httpSide(options: HttpOptions, context: HttpContext): HttpSide {
  const { http, httpTokenFrom, httpCertFrom } = options;
  const { metrics, whyNotReady, feed, requests, log } = context;
  const control =
    httpTokenFrom === undefined || requests === undefined
      ? undefined
      : { sessions: new Sessions(() => tokenIn(httpTokenFrom)), requests };
  const page = new PageServer({
    feed,
    whyNotReady,
    storedKeys: () => context.directory.groups().map(({ key }) => key),
    masker: log.masker,
    control,
  });
  const warn = certificateLog(log);
  let server: Awaited<ReturnType<typeof serveHttp>> | undefined;
  const handlers: HttpHandlers = {
    whyNotReady,
    hostNames: options.httpHost,
    remotePageRefusal: context.remotePageRefusal,
    metrics: () => metrics.page(),
    health: (url) => healthAnswer(context.directory, url),
    page: (request, response) => page.answer(request, response),
  };
  return {
    open: async () => {
      const certificate = await certificateIn(httpCertFrom, { option: '--http-cert-from', warn });
      server ??= await serveHttp(http, handlers, certificate, context.listen);
      // Report an unreadable token now, and not only at the first login.
      if (httpTokenFrom !== undefined) await tokenIn(httpTokenFrom);
      return server.port;
    },
    close: async () => server?.close(),
  };
}

const minTokenLength = 16;

async function tokenIn(file: string): Promise<string> {
  const token = (await passwordTextIn(file, '--http-token-from')).trim();
  if (token.length >= minTokenLength) return token;
  const message = `--http-token-from: the token in ${file} must have at least ${minTokenLength} characters. To make one, run: openssl rand -hex 32`;
  throw new UnderstudyError('BadUsage', message);
}
