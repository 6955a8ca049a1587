// A web site can point its own name at this machine, and then read the web UI through a visitor's browser (DNS rebinding).
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

export interface HostPolicy {
  /** The address or name that the server listens on. */
  readonly listensOn: string;
  /** The names of --http-host. If there are any, they also bind proxies. */
  readonly names: readonly string[];
  readonly isTls: boolean;
}

export const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|::1)$/.test(host);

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
  // Only signs of a proxy that a script cannot forge count, so X-Forwarded-* does not. Browsers send Sec-Fetch-* only by HTTPS.
  const isProxied =
    Number(port) !== socket.localPort || (headers.via ?? headers['sec-fetch-site']) !== undefined;
  return names.length === 0 && (isTls || isProxied);
}
