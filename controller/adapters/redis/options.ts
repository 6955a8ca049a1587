import type { Secret } from '../../ports/secret.ts';
import type { Membership } from './membership/membership.ts';

export interface RedisNodeOptions {
  readonly host: string;
  readonly port: number;
  /** The names of this node and of the others in its group. Absent: probes do not report the resync guard. */
  readonly member?: { readonly node: string; readonly peers: readonly string[] };
  /** Absent: any server at that address is accepted. */
  readonly membership?: Membership;
  /** Probes of a primary also report whether it accepts writes. That takes a second connection and repeated probes. */
  readonly triesWrites?: boolean;
  /** ACL user; absent: the default user. */
  readonly username?: string;
  /** Absent: the server must ask for none. */
  readonly password?: Secret;
  /** Previous passwords, the newest first. They are tried when the server refuses `password`. */
  readonly formerPasswords?: readonly Secret[];
  /** The servers may accept a second password. Probes check for it even if `formerPasswords` is empty. */
  readonly isRotating?: boolean;
  /** Hash of a password that the nodes accept on request. If it is that of `password`, a rotation begins. */
  readonly addedHash?: string | undefined;
  /** `ca` in PEM; absent: the system's authorities. `serverName`: absent: the host. */
  readonly tls?: { readonly ca?: string; readonly serverName?: string };
  /** For the TCP handshake; absent: 500. This limit and the next are floors, to which `RoundTrip` adds. */
  readonly connectTimeoutMs?: number;
  /** For one whole call, including a new connection and claim if needed; absent: 500. */
  readonly commandTimeoutMs?: number;
  /** Names of settings to report in `view.config`, as CONFIG GET takes them. */
  readonly managedSettings: readonly string[];
  /**
   * All controllers of one group use the same name, and no other group does. Without spaces, such as
   * `understudy:quantshift`. At the node, a connection with a claim is named `understudy:quantshift:EPOCH`.
   */
  readonly connectionName: string;
}

export const defaultTimeoutMs = 500;

/** The round trips that a call is allowed. The 40 kB before a role change take two under TCP slow start. */
export const commandTrips = 3;
/** The round trips of a new connection: TCP, up to two for TLS, and the login. */
export const connectTrips = 4;
