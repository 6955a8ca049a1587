import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { type AddressInfo, isIP } from 'node:net';
import { hostname } from 'node:os';
import type { Certificate } from '../../ports/certificate.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { limitConnections } from '../clients/connection-limit.ts';
import type { HealthAnswer } from '../clients/health.ts';
import { closeGracefully, type Listen, listenOn, splitAddress } from '../clients/listening.ts';

// An import would evaluate every export, and WebSocket loads undici: 9 MB.
const { createServer } = process.getBuiltinModule('node:http');

/** The handlers for Kubernetes probes, Prometheus, load balancers and the web UI. */
export interface HttpHandlers {
  readonly whyNotReady: () => string | undefined;
  readonly metrics: () => Promise<{ readonly type: string; readonly text: string }>;
  /** Answers a proxy's health check of a node; undefined if the URL is not one. */
  readonly health?: (url: string) => Promise<HealthAnswer | undefined>;
  /** The web UI's handler for all other requests; false if it does not handle this one. */
  readonly page?: (request: IncomingMessage, response: ServerResponse) => Promise<boolean>;
  /** If set, the web UI is served only over loopback, and any other client gets this text. */
  readonly remotePageRefusal?: string | undefined;
  /** Further names that the Host header may have. */
  readonly hostNames?: readonly string[] | undefined;
}

const maxConnections = 1_024;

interface Listening {
  readonly port: number;
  close(): Promise<void>;
}

/** Serves `/healthz`, `/readyz`, `/metrics` and the web UI. Resolves once it listens; throws UnderstudyError. */
export async function serveHttp(
  hostPort: string,
  handlers: HttpHandlers,
  certificate?: Certificate,
  listen: Listen = listenOn,
): Promise<Listening> {
  const { host, port } = splitAddress(hostPort);
  // Without a host Node listens on ::, which takes IPv4 too, and on 0.0.0.0 where the machine has no IPv6.
  const address = host === '::' ? { port } : { host, port };
  const policy = { listensOn: host, names: handlers.hostNames ?? [], isTls: certificate !== undefined };
  const server = await serverWith(certificate, (request, response) => {
    answer(request, response, handlers, policy).catch(() => {
      if (!response.headersSent) response.writeHead(500);
      response.end();
    });
  });
  limitConnections(server, maxConnections);
  await listen(server, address).catch((cause: NodeJS.ErrnoException) => {
    const message = `--http ${hostPort}: cannot listen there (${cause.code ?? 'unknown error'}). Choose another address or port.`;
    throw new UnderstudyError('BadUsage', message, { cause });
  });
  return {
    port: (server.address() as AddressInfo).port,
    close: () => closeGracefully(server, () => server.closeAllConnections()),
  };
}

async function serverWith(
  certificate: Certificate | undefined,
  listener: (request: IncomingMessage, response: ServerResponse) => void,
): Promise<Server> {
  if (certificate === undefined) return createServer(listener);
  const { pem, watch } = certificate;
  const https = await import('node:https');
  const server = https.createServer({ cert: pem, key: pem }, listener);
  watch((changed) => server.setSecureContext({ cert: changed, key: changed }));
  return server;
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  { whyNotReady, metrics, health, page, remotePageRefusal }: HttpHandlers,
  policy: HostPolicy,
): Promise<void> {
  const sendText = (status: number, text: string): void =>
    void response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`);
  const path = request.url?.split('?')[0];
  const check = await health?.(request.url ?? '/');
  if (check?.isBare === true) return void request.socket.end(check.text === '' ? '' : `${check.text}\n`);
  if (check !== undefined) return sendText(check.status, check.text);
  // Skip the Host check for probes and scrapers: they use whatever name their service discovery gives them.
  const allowsAnyHost =
    path === '/healthz' || path === '/readyz' || (path === '/metrics' && !isLoopback(policy.listensOn));
  if (!allowsAnyHost && !isAllowedHost(request, policy))
    return sendText(
      421,
      'This host name is not allowed. Use localhost or an IP address, or start the controller with --http-host NAME.',
    );
  if (path === '/healthz') return sendText(200, 'ok');
  if (path === '/readyz') {
    const why = whyNotReady();
    return sendText(why === undefined ? 200 : 503, why ?? 'ok');
  }
  if (path === '/metrics') {
    const { type, text } = await metrics();
    response.writeHead(200, { 'content-type': type }).end(text);
  } else if (remotePageRefusal !== undefined && !isLocalClient(request)) sendText(403, remotePageRefusal);
  else if ((await page?.(request, response)) !== true)
    sendText(404, 'not found: use /, /healthz, /readyz or /metrics');
}

/** Not all of 127.0.0.0/8 counts: Istio's sidecar forwards the requests of other pods from 127.0.0.6. */
const isLocalClient = ({ socket }: IncomingMessage): boolean =>
  ['127.0.0.1', '::ffff:127.0.0.1', '::1'].includes(socket.remoteAddress ?? '');

// The Host check prevents DNS rebinding: a site points its own name here, and reads the web UI through a
// visitor's browser.

export interface HostPolicy {
  /** The address or name that the server listens on. */
  readonly listensOn: string;
  /** The names of --http-host. If there are any, they also restrict proxied requests. */
  readonly names: readonly string[];
  readonly isTls: boolean;
}

const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|::1)$/.test(host);

/** Names that nobody can register in the public DNS. */
const privateName = /^[^.]*$|\.(localhost|local|localdomain|internal|lan|home|corp|home\.arpa|svc)$/;

/** Whether the Host header of a request may name this server. */
export function isAllowedHost(
  { headers, socket }: IncomingMessage,
  { listensOn, names, isTls }: HostPolicy,
): boolean {
  const [, written = '', port = '80'] = /^(.*?)\.?(?::(\d+))?$/.exec(headers.host ?? '') ?? [];
  const name = written.replace(/^\[|\]$/g, '').toLowerCase();
  const isAmong = (list: readonly string[]): boolean => list.some((one) => one.toLowerCase() === name);
  if (isLoopback(name) || isAmong(names)) return true;
  if (isLoopback(listensOn)) return false;
  if (isIP(name) !== 0 || privateName.test(name) || isAmong([listensOn, hostname()])) return true;
  // Detect a proxy only by what a script cannot forge, so not by X-Forwarded-*. Sec-Fetch-* is sent only over HTTPS.
  const isProxied =
    Number(port) !== socket.localPort || (headers.via ?? headers['sec-fetch-site']) !== undefined;
  return names.length === 0 && (isTls || isProxied);
}
