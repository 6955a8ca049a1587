import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import type { Cluster, User } from '@kubernetes/client-node';
import { chainOf, presentedOn } from '../../../adapters/tls/certificate-chain.ts';
import type { Chains } from '../store-logins.ts';

const timeoutMs = 10_000;

/** Returns the certificate chains of the API server and the kubeconfig's user. Rejects if the TLS connection fails. */
export async function apiCertificates(cluster: Cluster | null, user: User | null): Promise<Chains> {
  const [ca, cert] = await Promise.all([
    pemOf(cluster?.caFile, cluster?.caData),
    pemOf(user?.certFile, user?.certData),
  ]);
  const client = chainOf(cert ?? '', ca);
  if (cluster === null || cluster.skipTLSVerify || cluster.proxyUrl !== undefined)
    return { server: [], client };
  const { protocol, hostname, port } = new URL(cluster.server);
  if (protocol !== 'https:') return { server: [], client: [] };
  const host = hostname.replace(/^\[|\]$/g, '');
  const servername = cluster.tlsServerName ?? (isIP(host) === 0 ? host : '');
  const socket = connect({ host, port: Number(port || 443), servername, ca }).unref();
  socket.on('error', () => undefined).setTimeout(timeoutMs, () => socket.destroy(new Error('timed out')));
  await once(socket, 'secureConnect');
  const presented = presentedOn(socket);
  socket.resume().end();
  return { server: chainOf(presented, ca), client };
}

/** A kubeconfig has each certificate as a file, or in Base64. */
const pemOf = async (file?: string, data?: string): Promise<string | undefined> =>
  file ? readFile(file, 'utf8') : data && Buffer.from(data, 'base64').toString();
