import type { Secret } from '../../ports/secret.ts';
import { isGuardUser } from './guard-users.ts';

/**
 * The login that replicas use at their primary (redis.conf: masterauth, masteruser): the group's password, with its user or a guard user.
 * The values never leave this object. Callers learn only whether a node has the right ones.
 */
export class ReplicationLogin {
  readonly #username: string;
  readonly #password: Secret;

  constructor(username: string, password: Secret) {
    this.#username = username;
    this.#password = password;
  }

  /** For CONFIG SET. */
  settings(): Readonly<Record<'masterauth' | 'masteruser', string>> {
    return { masterauth: this.#password.reveal(), masteruser: this.#username };
  }

  /** undefined when the server did not give both settings. */
  verdict(masterauth: string | undefined, masteruser: string | undefined): 'right' | 'wrong' | undefined {
    if (masterauth === undefined || masteruser === undefined) return undefined;
    const isOurs = masteruser === this.#username || isGuardUser(masteruser);
    return masterauth === this.#password.reveal() && isOurs ? 'right' : 'wrong';
  }
}
