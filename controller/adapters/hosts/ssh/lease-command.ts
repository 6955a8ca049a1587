import { createHash } from 'node:crypto';
import { leaseTimes } from '../../../../reconcilers/fencing/watchdog-times.ts';
import type { Endpoint } from '../../../ports/redis-node.ts';
import type { Secret } from '../../../ports/secret.ts';

/** Configures a node's watchdog, which blocks writes and stops the programs once the node's lease expires. */
export interface WatchdogOptions {
  /** How long a renewal lasts. */
  readonly seconds: number;
  readonly redisPort: number;
  /** The Redis of every other node. A replica that is connected from one of them extends the lease. */
  readonly peers: readonly Endpoint[];
  readonly username?: string | undefined;
  readonly password?: Secret | undefined;
  /** The CA certificate (PEM), or empty for the system's CAs; undefined without TLS. */
  readonly ca?: string;
  /** The client certificate and its key, in one PEM text that has no empty line and ends with a newline. */
  readonly client?: Secret | undefined;
  /** Units that have not stopped by then are killed. */
  readonly stopDeadlineSeconds: number;
}

/**
 * The arguments and stdin of `understudy-node arm`, which starts the watchdog, without those that change per renewal.
 */
export interface LeaseCommand {
  /**
   * Detects a watchdog with outdated options. Excludes the password, or a reader of the hash could
   * brute-force it, and the client certificate, whose renewal must not restart the watchdog.
   */
  readonly optionsHash: string;
  /** DEADLINE REDISPORT PEERS UNIT… */
  readonly args: readonly string[];
  readonly input: string;
}

/** For a long lease, the script reads the longest extension by a replica from the port of a last, fake peer. */
const extensionPeer = (seconds: number): string[] =>
  seconds * 1000 > leaseTimes.heardMs ? [`0.0.0.0:${seconds}`] : [];

export type RedisAccess = Pick<WatchdogOptions, 'redisPort' | 'username' | 'password' | 'ca' | 'client'>;

/** Formats the Redis credentials as `read_login` in deploy/node/redis-client.sh reads them from stdin. */
export function loginInput({ username = '', password, ca, client }: RedisAccess): string {
  const tls = [client === undefined ? [] : `# client\n${client.reveal()}`, ca ?? []].flat();
  return `${[username, password?.reveal() ?? '', ...tls].join('\n')}\n`;
}

export function leaseCommand(
  options: WatchdogOptions,
  units: readonly string[],
  scriptVersion: string,
): LeaseCommand {
  const { seconds, redisPort, peers, username = '', password, ca, stopDeadlineSeconds } = options;
  const addresses = peers.map(({ host, port }) => `${host}:${port}`);
  const args = [
    String(stopDeadlineSeconds),
    String(redisPort),
    addresses.length === 0 ? '-' : [...addresses, ...extensionPeer(seconds)].join(','),
    ...units,
  ];
  // `seconds` is hashed too: a renewal never shortens a lease, so a shorter one needs a new `arm`.
  const settings = JSON.stringify([
    scriptVersion,
    seconds,
    args,
    username,
    password !== undefined,
    ca ?? null,
  ]);
  return {
    optionsHash: createHash('sha256').update(settings).digest('hex').slice(0, 16),
    args,
    input: loginInput(options),
  };
}
