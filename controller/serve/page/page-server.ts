import { randomBytes, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { extname } from 'node:path';
import { TLSSocket } from 'node:tls';
import { mapStrings } from '../../../crd/mask.ts';
import { attempt } from '../../ports/error-code.ts';
import type { Masker } from '../../ports/secret.ts';
import { shippedFile } from '../../ports/shipped-files.ts';
import { terminalOutput } from '../../ports/terminal-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { MoveKind } from '../render/move-cost.ts';
import type { TextPart } from '../render/wrap.ts';
import { pageState, type StateSource } from './page-state.ts';
import type { Sessions } from './sessions.ts';

/** The preview of a switchover or failover: what it costs, or why it would be refused. */
type PlannedMove =
  | { readonly ok: true; readonly kind: MoveKind; readonly costs: readonly string[] }
  | { readonly ok: false; readonly words: readonly TextPart[] };

export interface Outcome {
  /** `waiting`: the request has not ended yet, and the message gives its progress. */
  readonly level: 'waiting' | 'good' | 'warn' | 'bad';
  readonly message: string;
}

export interface StoredRequest {
  /** How far the controller has got with it now. */
  outcome(): Outcome;
}

/** The actions of a logged-in user. They throw UnderstudyError if the request cannot be stored. */
export interface PageRequests {
  plan(key: string, to: string): PlannedMove;
  switchover(key: string, to: string): Promise<StoredRequest>;
  pause(key: string, isPaused: boolean): Promise<StoredRequest>;
}

export interface PageOptions extends StateSource {
  /** Absent: the web UI is read-only. */
  readonly control?: { readonly sessions: Sessions; readonly requests: PageRequests } | undefined;
  readonly masker: Masker;
}

/** The web UI's static files. Nothing comes from elsewhere, so it works without the internet. */
const files = [
  'page.css',
  'page.js',
  'chart.js',
  'control.js',
  'element.js',
  'overview.js',
  'request.js',
  'icon.svg',
];
const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
};

const safeHeaders = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cache-control': 'no-store',
};

/** The interval (ms) between updates to a browser. */
const refreshMs = 1_000;
const maxBodyLength = 10_000;
const maxStoredRequests = 100;

/** Serves the web UI: its files, its event stream and its actions. */
export class PageServer {
  readonly #options: PageOptions;
  /** A browser shares cookies among the ports of a host, so each process needs a name of its own. */
  readonly #cookieName = `understudy-${randomBytes(6).toString('hex')}`;
  /** The latest requests by ID. A browser polls for the outcome, since a switchover can outlast a proxy's timeout. */
  readonly #storedRequests = new Map<string, StoredRequest>();

  constructor(options: PageOptions) {
    this.#options = options;
  }

  /** Answers the request if it is for the web UI, and returns whether it was. */
  async answer(request: IncomingMessage, response: ServerResponse): Promise<boolean> {
    const url = new URL(request.url ?? '/', 'http://page');
    const file = url.pathname === '/' ? 'index.html' : files.find((name) => url.pathname === `/${name}`);
    if (request.method === 'GET' && file !== undefined) await sendFile(response, file);
    else if (request.method === 'GET' && url.pathname === '/events')
      await this.#sendState(request, response, url.searchParams);
    else if (request.method === 'POST' && url.pathname.startsWith('/ask/')) {
      const { status, body } = await this.#onPost(request, response, url.pathname.slice('/ask/'.length));
      response
        .writeHead(status, { ...safeHeaders, 'content-type': 'application/json' })
        .end(this.#json(body));
    } else return false;
    return true;
  }

  /** Masks secrets and sanitizes text: a browser, like a terminal, obeys bidirectional control characters. */
  #json(value: unknown): string {
    const { masker } = this.#options;
    return JSON.stringify(mapStrings(value, (text) => terminalOutput(masker.mask(text), false)));
  }

  /**
   * Sends the state as one server-sent event, after which the browser asks again. A stream that stayed open would
   * use up one of the six connections that a browser shares among all its tabs.
   */
  async #sendState(
    request: IncomingMessage,
    response: ServerResponse,
    query: URLSearchParams,
  ): Promise<void> {
    const mode = await this.#modeOf(request);
    const state = pageState(this.#options, query);
    if (state.group !== undefined) this.#options.feed.noteViewer(state.group);
    response
      .writeHead(200, { ...safeHeaders, 'content-type': 'text/event-stream; charset=utf-8' })
      .end(`data: ${this.#json({ ...state, mode })}\nretry: ${refreshMs}\n\n`);
  }

  async #modeOf(request: IncomingMessage): Promise<'readOnly' | 'in' | 'out'> {
    const { control } = this.#options;
    if (control === undefined) return 'readOnly';
    // An unreadable token must not hide the state. The next login reports it.
    const isIn = await control.sessions.isAuthorized(cookieOf(request, this.#cookieName)).catch(() => false);
    return isIn ? 'in' : 'out';
  }

  async #onPost(request: IncomingMessage, response: ServerResponse, action: string): Promise<Reply> {
    const { control } = this.#options;
    if (control === undefined)
      return refusal(
        403,
        'The web UI is read-only. To enable actions, start the controller with --http-token-from FILE; in Kubernetes, use kubectl.',
      );
    // CSRF check: another site cannot send JSON here without a CORS preflight, nor hide its origin.
    if (!isSameOriginJson(request))
      return refusal(
        403,
        'Cross-origin requests are not allowed. A reverse proxy must use HTTPS, or pass on the Host header.',
      );
    const body = await bodyOf(request);
    if (body === undefined) return refusal(400, 'The request is malformed.');
    const id = cookieOf(request, this.#cookieName);
    const { sessions, requests } = control;
    try {
      if (action === 'login') {
        const from = request.socket.remoteAddress ?? '';
        return this.#login(request, response, await sessions.open(String(body.token ?? ''), from));
      }
      if (action === 'logout') {
        sessions.close(id);
        return accepted;
      }
      if (!(await sessions.isAuthorized(id)))
        return refusal(401, 'You are not logged in, or your session has expired.');
      if (action === 'outcome') return this.#outcomeOf(String(body.id));
      const result = await runAction(requests, action, body);
      return 'outcome' in result ? this.#outcomeOf(this.#remember(result)) : result;
    } catch (cause) {
      if (!(cause instanceof UnderstudyError)) throw cause;
      return cause.code === 'StoreUnavailable' ? unknownOutcome(cause.message) : refusal(409, cause.message);
    }
  }

  #remember(request: StoredRequest): string {
    const id = randomUUID();
    this.#storedRequests.set(id, request);
    const [oldest = id] = this.#storedRequests.keys();
    if (this.#storedRequests.size > maxStoredRequests) this.#storedRequests.delete(oldest);
    return id;
  }

  #outcomeOf(id: string): Reply {
    const request = this.#storedRequests.get(id);
    if (request === undefined) return refusal(404, 'Unknown request.');
    return { status: 200, body: { ok: true, id, ...request.outcome() } };
  }

  #login(
    request: IncomingMessage,
    response: ServerResponse,
    opened: Awaited<ReturnType<Sessions['open']>>,
  ): Reply {
    if (opened === 'tooMany') return refusal(429, 'Too many failed logins. Try again in a minute.');
    if (opened === 'wrong') return refusal(401, 'Invalid token.');
    // Only the browser knows whether a proxy in front of us uses TLS.
    const usesTls = request.socket instanceof TLSSocket || request.headers.origin?.startsWith('https:');
    const secure = usesTls ? '; Secure' : '';
    response.setHeader(
      'set-cookie',
      `${this.#cookieName}=${opened.id}; Path=/; HttpOnly; SameSite=Strict${secure}`,
    );
    return accepted;
  }
}

type Reply = { readonly status: number; readonly body: object };

const accepted: Reply = { status: 200, body: { ok: true } };
const refusal = (status: number, message: string): Reply => ({ status, body: { ok: false, message } });

/** A store that fails may have taken the request, or a part of it. */
const unknownOutcome = (why: string): Reply => ({
  status: 503,
  body: {
    ok: false,
    level: 'warn',
    message: `${why} The outcome is unknown, so check the group before you repeat the request.`,
  },
});

async function runAction(
  requests: PageRequests,
  action: string,
  { group, to, confirm, kind, paused }: Readonly<Record<string, unknown>>,
): Promise<Reply | StoredRequest> {
  const key = String(group ?? '');
  if (action === 'plan') return { status: 200, body: requests.plan(key, String(to ?? '')) };
  if (action === 'switchover') {
    if (to !== confirm) return refusal(400, `To confirm, type the name of the node: ${to}.`);
    const plan = requests.plan(key, String(to ?? ''));
    if (plan.ok && plan.kind === 'failover' && kind !== 'failover')
      return refusal(
        409,
        `The primary of ${key} has stopped working, so this would be a failover, which may lose writes. Nothing was requested.`,
      );
    return requests.switchover(key, String(to ?? ''));
  }
  if (action === 'pause') return requests.pause(key, paused === true);
  return refusal(404, 'Unknown action.');
}

async function sendFile(response: ServerResponse, name: string): Promise<void> {
  const text = await readFile(shippedFile('controller/serve/page/assets', name));
  response.writeHead(200, { ...safeHeaders, 'content-type': types[extname(name)] ?? 'text/plain' }).end(text);
}

function cookieOf({ headers }: IncomingMessage, cookieName: string): string | undefined {
  const pairs = (headers.cookie ?? '').split(';').map((pair) => pair.trim().split('='));
  return pairs.find(([name]) => name === cookieName)?.[1];
}

/** Whether this is a same-origin JSON request. Sec-Fetch-Site also works behind a proxy that rewrites the host name. */
function isSameOriginJson({ headers }: IncomingMessage): boolean {
  const { origin = '', host = '', 'sec-fetch-site': site } = headers;
  const isSameOrigin = site === undefined ? URL.parse(origin)?.host === host : site === 'same-origin';
  return isSameOrigin && headers['content-type'] === 'application/json';
}

async function bodyOf(request: IncomingMessage): Promise<Readonly<Record<string, unknown>> | undefined> {
  let text = '';
  for await (const chunk of request) {
    text += String(chunk);
    if (text.length > maxBodyLength) return undefined;
  }
  const body: unknown = attempt(() => JSON.parse(text));
  return typeof body === 'object' && body !== null ? (body as Readonly<Record<string, unknown>>) : undefined;
}
