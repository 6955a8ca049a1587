import { createHash } from 'node:crypto';
import { leaseTimes } from '../../../../reconcilers/fencing/watchdog-times.ts';
import type { Endpoint } from '../../../ports/redis-node.ts';
import type { Secret } from '../../../ports/secret.ts';

/** The options that a node's watchdog needs to work without the controller. */
export interface WatchdogOptions {
  /** How long a renewal lasts. */
  readonly seconds: number;
  readonly redisPort: number;
  /** The Redis of every other node. A replica that is connected from one of them extends the lease. */
  readonly peers: readonly Endpoint[];
  readonly username?: string;
  readonly password?: Secret;
  /** Certificate of the authority (PEM), or empty for those of the system; undefined without TLS. */
  readonly ca?: string;
  /** Units that have not stopped by then are killed. */
  readonly stopDeadlineSeconds: number;
}

/** The arguments and stdin of the script's `arm`, as far as they stay the same between renewals. */
export interface LeaseCommand {
  /**
   * A hash of the watchdog's options, which reveals a watchdog that runs with other ones. It excludes the password:
   * anyone who reads the hash could try passwords against it.
   */
  readonly optionsHash: string;
  /** DEADLINE REDISPORT PEERS UNIT… */
  readonly args: readonly string[];
  readonly input: string;
}

/**
 * Dummy peers whose ports carry settings: the longest time (s) by which a replica extends the lease, and, for the script of
 * c86ff7c, that three checks in a row may fail. An older script takes them for replicas that never connect.
 */
const dummyPeers = (seconds: number): string[] => [
  ...(seconds * 1000 > leaseTimes.heardMs ? [`0.0.0.0:${seconds}`] : []),
  '0.0.0.0:3',
];

export type RedisAccess = Pick<WatchdogOptions, 'redisPort' | 'username' | 'password' | 'ca'>;

/** The credentials, as `read_login` in deploy/node/redis-client.sh takes them from stdin. */
export function loginInput({ username = '', password, ca }: RedisAccess): string {
  return `${[username, password?.reveal() ?? '', ...(ca === undefined ? [] : [ca])].join('\n')}\n`;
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
    addresses.length === 0 ? '-' : [...addresses, ...dummyPeers(seconds)].join(','),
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
