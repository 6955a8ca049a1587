/**
 * Chooses the TLS certificate of the feed, the server from which a standby loads a backup (docs/design/restore.md#tls).
 */
import { once } from 'node:events';
import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { duplexPair } from 'node:stream';
import { connect, createSecureContext, type SecureContextOptions, TLSSocket } from 'node:tls';
import type { RestoreFailure } from '../../../crd/requests/restore-request.ts';
import { codeOf, errorText } from '../../ports/error-code.ts';
import { type GroupNode, settingsOf } from '../../ports/group-nodes.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { answersWithoutTls } from '../redis/transport/port-checks.ts';
import { readRedisSecrets } from '../secrets/redis-secrets.ts';
import { systemAuthorities } from '../tls/certificate-chain.ts';
import { feedAddress, routeTo } from './rdb-feed.ts';
import type { RestoreContext } from './restore-work.ts';

interface Options extends Pick<RestoreContext, 'group' | 'nodes'> {
  readonly restore: Pick<RestoreContext['restore'], 'members' | 'supplied'>;
  readonly secrets: Pick<SecretsPort, 'read' | 'inCluster'>;
}

const certField = 'spec.redis.tls.restoreCertFrom';
const keyField = 'spec.redis.tls.restoreKeyFrom';
const remedy = `Copy the tls-cert-file and tls-key-file of any node to where the controller reads its secrets, and name them in ${certField} and ${keyField}.`;
const plainCheckMs = 2_000;
const maxPemBytes = 1_048_576;

const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|::1)$/.test(host);
const membersOf = ({ nodes, restore }: Options): GroupNode[] =>
  nodes.filter(({ name }) => restore.members.includes(name));

/**
 * Returns why TLS prevents serving the backup, if it does. Checks every member, since a rollback may load
 * into any. Throws UnderstudyError instead if the CLI command may succeed with its own permissions.
 */
export async function whyNoFeed(options: Options): Promise<RestoreFailure | undefined> {
  try {
    for (const node of membersOf(options))
      await feedTls(options, node, (await feedAddress(node.endpoint)).host);
    return undefined;
  } catch (cause) {
    if (!(cause instanceof UnderstudyError) || cause.code !== 'NotSupported') throw cause;
    return { kind: 'Unsupported', message: cause.message };
  }
}

/**
 * The TLS identity for serving `node` from `host`. undefined if it may replicate without TLS. Throws UnderstudyError.
 */
export async function feedTls(
  options: Options,
  node: GroupNode,
  host: string,
): Promise<SecureContextOptions | undefined> {
  const { tls, config } = options.group.spec.redis;
  if (tls === undefined) return undefined;
  const speaksTls = await settingsOf(node, ['tls-replication']).then(
    ([value]) => value === 'yes',
    () => config['tls-replication'] !== 'no',
  );
  if (speaksTls) return identityOf(options);
  // Behind a tunnel, replication is encrypted although Redis knows nothing of it.
  if (isLoopback(host) || (await answersWithoutTls(node.endpoint, AbortSignal.timeout(plainCheckMs))))
    return undefined;
  throw new UnderstudyError(
    'NotSupported',
    `${node.name} has tls-replication no, so its password and the backup would cross the network in clear. Turn that on, or open a tunnel from 127.0.0.1:PORT on each node to that port of the ${serverOf(options)}, and set UNDERSTUDY_RESTORE_ADDRESS=127.0.0.1:PORT for it.`,
  );
}

const serverOf = ({ restore }: Options): string => (restore.supplied === true ? 'command' : 'controller');

async function identityOf(options: Options): Promise<SecureContextOptions> {
  const { group, secrets } = options;
  const { restoreCertFrom, restoreKeyFrom = restoreCertFrom } = group.spec.redis.tls ?? {};
  const ca = (await readRedisSecrets(group, secrets)).tls?.ca ?? systemAuthorities();
  if (restoreCertFrom === undefined || restoreKeyFrom === undefined) return localIdentity(options, ca);
  const { namespace } = group.metadata;
  const cert = (await secrets.read(restoreCertFrom, { field: certField, namespace })).current.reveal();
  const key = (await secrets.read(restoreKeyFrom, { field: keyField, namespace })).current.reveal();
  return verifyIdentity({ cert, key, ca }).catch((cause: unknown) => {
    throw new UnderstudyError(
      'NotSupported',
      `${certField} cannot serve a restore (${errorText(cause)}). It must be a valid server certificate by an authority of spec.redis.tls.caFrom, with its key and no passphrase. ${remedy}`,
    );
  });
}

/** Borrows the certificate and key of a node on this machine. A key is never fetched from another machine. */
async function localIdentity(
  options: Options,
  ca: SecureContextOptions['ca'],
): Promise<SecureContextOptions> {
  let fault: string | undefined;
  for (const node of options.secrets.inCluster ? [] : membersOf(options)) {
    const route = await routeTo(node.endpoint).catch(() => undefined);
    if (route === undefined || (route.local !== route.remote && !isLoopback(route.remote))) continue;
    try {
      const names = ['dir', 'tls-cert-file', 'tls-key-file', 'tls-key-file-pass'];
      const [dir = '', certFile = '', keyFile = '', passphrase = ''] = await settingsOf(node, names);
      const [cert, key] = [await pemIn(resolve(dir, certFile)), await pemIn(resolve(dir, keyFile))];
      return await verifyIdentity({ cert, key, passphrase, ca });
    } catch (cause) {
      fault = `cannot use that of ${node.name} (${codeOf(cause)})`;
    }
  }
  // After SecretUnavailable, the CLI command tries again with its own permissions.
  throw new UnderstudyError(
    fault === undefined ? 'NotSupported' : 'SecretUnavailable',
    `The standby loads the backup over TLS, so the ${serverOf(options)} needs a certificate, and ${fault ?? 'has none'}. ${remedy}`,
  );
}

/** Reads only a small regular file: the server names the path, which may be a device or a pipe. */
async function pemIn(file: string): Promise<Buffer> {
  const stats = await stat(file);
  return stats.isFile() && stats.size <= maxPemBytes ? readFile(file) : Buffer.alloc(0);
}

/** Rejects unless an in-memory handshake passes a replica's checks: key, chain, dates and purpose, but not the name. */
async function verifyIdentity(identity: SecureContextOptions): Promise<SecureContextOptions> {
  const [near, far] = duplexPair();
  const server = new TLSSocket(far, { isServer: true, secureContext: createSecureContext(identity) });
  const client = connect({
    socket: near,
    ca: identity.ca,
    rejectUnauthorized: true,
    checkServerIdentity: () => undefined,
  });
  server.on('error', (cause) => client.destroy(cause));
  client.on('error', () => undefined);
  try {
    await once(client, 'secureConnect');
    return identity;
  } finally {
    client.destroy();
    server.destroy();
  }
}
