import type { LookupFunction } from 'node:net';
import type { NodeSpec } from '../../../../../crd/failover-group.ts';
import type { Secret } from '../../../../ports/secret.ts';
import type { LoginBackoff, Urgency } from './login-backoff.ts';

/**
 * Upper limit (ms) for each slow step of a login: authentication with the PAM session, and the start of a command. LDAP
 * or a MOTD can take seconds. No probe waits for this long: the login goes on, and a later probe uses it.
 */
export const loginMs = 15_000;

export type SshTarget = Readonly<NonNullable<NodeSpec['ssh']>>;

/** The keys of both sides. They are read again for every connection, since an operator may have fixed the files. */
export interface SshCredentials {
  readonly privateKey: Secret;
  readonly knownHosts: string;
}

export interface SshLogin extends SshTarget {
  /** Loads the credentials. Rejects with an UnderstudyError that names the spec field. */
  readonly read: () => Promise<SshCredentials>;
  /** Where the key and the known hosts come from, for messages: `spec.ssh.knownHostsFrom (/etc/…)`. */
  readonly places: { readonly privateKey: string; readonly knownHosts: string };
  /**
   * The `understudy setup` command to suggest for host key errors. It can replace only a node's key (`replacesKey`).
   */
  readonly setup?: { readonly command: string; readonly replacesKey: boolean } | undefined;
  /** Socket of an ssh-agent, whose keys are tried after the private key: for people, not for the controller. */
  readonly agent?: string;
  readonly lookup?: LookupFunction | undefined;
  /** Delays retries after a refused key. Absent: every login is tried. */
  readonly backoff?: LoginBackoff<Unreached> | undefined;
  readonly urgency?: Urgency;
}

/**
 * Why no command was sent. `silent`: the host is unreachable or timed out. `unusable`: a key or the setup is at fault.
 */
export interface Unreached {
  readonly state: 'silent' | 'unusable';
  /** For a person: the problem and what to do about it. */
  readonly detail: string;
  /** The host rejected the key, which must be fixed on the host. */
  readonly refusesKey?: true;
  /** The host's installed understudy-node script has an incompatible version. */
  readonly isOutdated?: true;
}

export const loginName = ({ user, host, port }: SshTarget): string =>
  `${user}@${host}${port === 22 ? '' : `:${port}`}`;
