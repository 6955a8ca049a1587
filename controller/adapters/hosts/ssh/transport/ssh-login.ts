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
  /** Text of a known_hosts file. */
  readonly knownHosts: string;
}

export interface SshLogin extends SshTarget {
  /** Rejects with an UnderstudyError that names the field. */
  readonly read: () => Promise<SshCredentials>;
  /** Where the key and the known hosts come from, for messages: `spec.ssh.knownHostsFrom (/etc/…)`. */
  readonly places: { readonly privateKey: string; readonly knownHosts: string };
  /** The `setup` command, if that manages the known hosts. It replaces only the keys of nodes. */
  readonly setup?: { readonly command: string; readonly replacesKey: boolean } | undefined;
  /** Socket of an ssh-agent, whose keys are tried after the private key: for people, not for the controller. */
  readonly agent?: string;
  readonly lookup?: LookupFunction | undefined;
  /** Absent: every login is tried. */
  readonly backoff?: LoginBackoff<Unreached> | undefined;
  readonly urgency?: Urgency;
  /** Touching this file counts as a change of the key. That is how another process ends the backoff. */
  readonly keyFile?: string | undefined;
}

/** Why there is no connection. Nothing was sent to the host then. */
export interface Unreached {
  readonly state: 'silent' | 'unusable';
  /** For a person: the problem and what to do about it. */
  readonly detail: string;
  /** The host refuses the key: that is fixed on the host. */
  readonly refusesKey?: true;
  /** The script that is installed there is of another version. */
  readonly isOutdated?: true;
}

export const loginName = ({ user, host, port }: SshTarget): string =>
  `${user}@${host}${port === 22 ? '' : `:${port}`}`;
