import type { FailoverGroup, SecretSource } from '../../crd/failover-group.ts';
import type { Secret } from './secret.ts';

export interface SecretValue {
  readonly current: Secret;
  /** The group's previous passwords, from any source, the newest first. Set only for a read with `passwordOf`. */
  readonly former?: readonly Secret[];
  /** The value exactly as its source has it. It may differ from `current` in surrounding white space. */
  readonly saved?: Secret;
  /** Redis may accept the password only with other outer white space. This makes later reads return that variant. */
  readonly respell?: (accepted: Secret) => void;
}

/** The purpose that a secret is read for. */
export interface SecretPlace {
  /** For messages only. */
  readonly field: string;
  readonly namespace?: string | undefined;
  /** The secret must be one line without control characters. */
  readonly isPassword?: boolean;
  /** The secret is this group's Redis password, and is remembered for it. */
  readonly passwordOf?: FailoverGroup;
}

/** By HOST:PORT. `allowRetry` gives one attempt to each login whose last refusal is at least that old (ms). */
export type LoginBackoffs = Map<string, { allowRetry(minAgeMs: number): void }>;

/** Where passwords, keys and certificates come from. */
export interface SecretsPort {
  /**
   * Reads a secret, and watches it from then on. Throws UnderstudyError (SecretUnavailable, NotSupported),
   * also when the text cannot be the secret because it is still encrypted or a template.
   */
  read(source: SecretSource, place: SecretPlace): Promise<SecretValue>;
  /** The groups belong to a cluster's users, who may not use the controller's own credentials. */
  readonly inCluster?: boolean;
  /**
   * The backoff after refused SSH keys, by host. All groups share it, since a host bans the controller's whole address.
   */
  readonly loginBackoffs?: LoginBackoffs;
  /** A value that changes whenever a secret of the group's connections does. Cheap. */
  version(group: FailoverGroup): string;
  /**
   * Whether a password's source was edited only in outer white space, which leaves the password as it is.
   * Cheap.
   */
  differsInWhitespace?(source: SecretSource, namespace?: string): boolean;
  /** Whether the group keeps its password, because a rollback has put an earlier one into its source. Cheap. */
  isRolledBack?(group: FailoverGroup): boolean;
  onChange(listener: () => void): void;
  close(): void;
}
