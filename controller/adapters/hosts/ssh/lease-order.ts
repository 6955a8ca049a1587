import { createHash } from 'node:crypto';
import { leaseTimes } from '../../../../reconcilers/fencing/watchdog-times.ts';
import type { Endpoint } from '../../../ports/redis-node.ts';
import type { Secret } from '../../../ports/secret.ts';

/** The terms that a node's watch needs to work alone. */
export interface LeaseOptions {
  /** How long a renewal lasts. */
  readonly seconds: number;
  readonly redisPort: number;
  /** The Redis of every other node: who is attached from there keeps the lease going. */
  readonly peers: readonly Endpoint[];
  readonly username?: string;
  readonly password?: Secret;
  /** Certificate of the authority (PEM), or empty for those of the system; undefined without TLS. */
  readonly ca?: string;
  /** Units that have not ended by then are killed. */
  readonly stopDeadlineSeconds: number;
}

/** The part of the words of `arm` and its stdin that the lease itself does not change. */
export interface LeaseOrder {
  /**
   * Names what the watch is told, so that one that was told otherwise is seen. The password is not in it: whoever
   * reads the name could try passwords against it.
   */
  readonly terms: string;
  /** DEADLINE REDISPORT PEERS UNIT… */
  readonly words: readonly string[];
  readonly input: string;
}

/**
 * The last peers are marks: the longest time (s) by which a replica extends the lease, and, for the script of c86ff7c, that
 * three checks in a row may fail. To an older script they are replicas that never come.
 */
const patience = (seconds: number): string[] => [
  ...(seconds * 1000 > leaseTimes.heardMs ? [`0.0.0.0:${seconds}`] : []),
  '0.0.0.0:3',
];

export type RedisAccess = Pick<LeaseOptions, 'redisPort' | 'username' | 'password' | 'ca'>;

/** The credentials, as `read_login` in deploy/node/redis-client.sh takes them from stdin. */
export function loginInput({ username = '', password, ca }: RedisAccess): string {
  return `${[username, password?.reveal() ?? '', ...(ca === undefined ? [] : [ca])].join('\n')}\n`;
}

export function leaseOrder(
  options: LeaseOptions,
  units: readonly string[],
  scriptVersion: string,
): LeaseOrder {
  const { seconds, redisPort, peers, username = '', password, ca, stopDeadlineSeconds } = options;
  const addresses = peers.map(({ host, port }) => `${host}:${port}`);
  const words = [
    String(stopDeadlineSeconds),
    String(redisPort),
    addresses.length === 0 ? '-' : [...addresses, ...patience(seconds)].join(','),
    ...units,
  ];
  // A shorter lease is a new order: a renewal never shortens one.
  const told = JSON.stringify([scriptVersion, seconds, words, username, password !== undefined, ca ?? null]);
  return {
    terms: createHash('sha256').update(told).digest('hex').slice(0, 16),
    words,
    input: loginInput(options),
  };
}
