import type { Endpoint } from '../../ports/redis-node.ts';
import type { Secret } from '../../ports/secret.ts';
import type { Membership } from './membership/membership.ts';

export interface RedisTls {
  /** In PEM. Default: the system's CAs. */
  readonly ca?: string;
  /** Default: the node's host. */
  readonly serverName?: string;
  /** The client certificate, its chain and its key, in one PEM text. */
  readonly client?: Secret;
}

/** How to connect to one node's Redis, and what its probes report. */
export interface RedisNodeOptions extends Endpoint {
  /** The names of this node and of the others in its group. Absent: probes do not report the resync guard. */
  readonly member?: { readonly node: string; readonly peers: readonly string[] };
  /** Verifies that the server belongs to this group. Absent: any server at that address is accepted. */
  readonly membership?: Membership;
  /** Probes of a primary also report whether it accepts writes. That takes a second connection and repeated probes. */
  readonly triesWrites?: boolean;
  /** ACL user; absent: the default user. */
  readonly username?: string;
  /** Absent: the server must not require a password. */
  readonly password?: Secret;
  /** Previous passwords, the newest first. They are tried when the server refuses `password`. */
  readonly formerPasswords?: readonly Secret[];
  /** Status records a password rotation. Probes then look for a second password even if `formerPasswords` is empty. */
  readonly isRotating?: boolean;
  /** The hash of a password that a rotation added. Once that is `password`, a node's other ones count as previous. */
  readonly addedHash?: string | undefined;
  readonly tls?: RedisTls;
  /** For the TCP handshake; default 500. This timeout and the next are extended by the measured round-trip time. */
  readonly connectTimeoutMs?: number;
  /** For one whole call, including a reconnect and an epoch claim if needed; default 500. */
  readonly commandTimeoutMs?: number;
  /** Names of settings to report in `view.config`, as CONFIG GET takes them. */
  readonly managedSettings: readonly string[];
  /**
   * The CLIENT SETNAME name, such as `understudy:quantshift`; no spaces. All controllers of one group use the same
   * name, and no other group does. A controller appends `:EPOCH` before it changes anything on the server.
   */
  readonly connectionName: string;
}

export const defaultTimeoutMs = 500;

/** Round trips added to a call's timeout. In TCP slow start, the 40 kB that late-commands.ts may prepend take two. */
export const commandTrips = 3;
/** The round trips of a new connection: TCP, up to two for TLS, and the login. */
export const connectTrips = 4;
