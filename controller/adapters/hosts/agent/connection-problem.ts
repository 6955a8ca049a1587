import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:tls';
import { codeOf } from '../../../ports/error-code.ts';
import type { Deadline } from '../../time/deadline.ts';

/** The system's CA bundles, which curl and so the fence agents use. Node.js has a list of its own. */
const trustStores: readonly string[] = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
];

export interface HttpsApi {
  readonly host: string;
  readonly port: number;
  readonly verifies: boolean;
  /** The path of a CA bundle. Default: the system's. */
  readonly trustStore?: string | undefined;
}

/** Tries a TLS handshake with a fence device's API, and returns a message on why the agent failed. Sends no request. */
export async function connectionProblem(api: HttpsApi, deadline: Deadline): Promise<string> {
  const { host, port, verifies, trustStore } = api;
  const name = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
  const files = trustStore === undefined ? trustStores : [trustStore];
  const ca = (await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => [])))).flat();
  const socket = connect({ host, port, ca, rejectUnauthorized: false }).on('error', () => undefined);
  const handshake = once(socket, 'secureConnect').then(() => 'done', codeOf);
  const result = await deadline.race(handshake, 'late');
  const { connecting, authorized, authorizationError } = socket;
  socket.destroy();
  if (result === 'late' && connecting) return `${name} cannot be reached (timed out).`;
  if (result !== 'late' && result !== 'done') return `${name} cannot be reached (${result}).`;
  if (result === 'late' || authorized || !verifies)
    return `${name} accepts connections, but its API did not answer in time.`;
  const code = String(authorizationError);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `The certificate of ${name} is for another name. Set the parameter ip to a name or address that it has.`;
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID')
    return `The certificate of ${name} is not valid now (${code}). Renew it, or correct the clock.`;
  return `The certificate of ${name} is not trusted (${code}). Add its authority to the trust store of the controller's machine (docs/power-fencing.md#proxmox).`;
}
