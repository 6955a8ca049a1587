import { createHash } from 'node:crypto';
import type { RedisData } from '../../../reconcilers/facts/observation.ts';
import type { Secret } from '../../ports/secret.ts';
import { selfContainedRules } from './acl-list.ts';
import { type Answer, type Command, list } from './answers.ts';
import { isGuardUser } from './guard/guard-users.ts';
import { withoutMark } from './membership/group-mark.ts';
import type { RedisNodeOptions } from './options.ts';

/**
 * Which passwords a node accepts. `former`: a previous one, but not the current one. `both`: both of those.
 * `accepted`: the current one, and perhaps others that are not known as previous ones. `only`: just the current one.
 */
export type PasswordStanding = NonNullable<RedisData['password']>;

/**
 * Rotates the password of the controller's own user at a node. Since Redis 6 a user may have several
 * passwords (https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/): the new one is
 * first added beside the old one, which is removed later. `requirepass` is the default user's password.
 */
export class NodePassword {
  readonly #username: string | undefined;
  readonly #current: Secret;
  readonly #former: readonly Secret[];
  /** True if the node may have passwords besides the current one, so that each probe must list them. */
  readonly mayHaveOthers: boolean;
  /** True once the current password is the one that a request added (`addedHash`). All others are then previous. */
  readonly #isNew: boolean;
  readonly #isRotationRecorded: boolean;
  #addedHash: string | undefined;
  #replacedHashes: readonly string[] | undefined;

  constructor(
    current: Secret,
    { username, formerPasswords: former = [], isRotating = false, addedHash }: RedisNodeOptions,
  ) {
    this.#username = username;
    this.#current = current;
    this.#former = former;
    this.#isRotationRecorded = isRotating;
    this.#addedHash = addedHash;
    this.#isNew = addedHash === hashOf(current);
    this.mayHaveOthers = former.length > 0 || isRotating || this.#isNew;
  }

  /**
   * Checks a replica's `masterauth` and `masteruser`, ignoring the group's mark in a guard user's password.
   * A probe reports only this verdict, never the values. undefined: one was not reported.
   */
  replicationLogin(masterauth?: string, masteruser?: string): RedisData['replicationLogin'] {
    if (masterauth === undefined || masteruser === undefined) return undefined;
    const isGuarded = isGuardUser(masteruser);
    const password = isGuarded ? withoutMark(masterauth) : masterauth;
    const isRightUser = isGuarded || masteruser === (this.#username ?? '');
    return isRightUser && password === this.#current.reveal() ? 'right' : 'wrong';
  }

  /**
   * The probe command whose answer `standing` reads. ACL GETUSER needs a right that a named user may have only for
   * rotations (docs/redis-acl.md), so it is asked only when a rotation is possible. `requirepass` is not enough then:
   * it does not show a second password, such as one left by a rotation that was cancelled halfway.
   */
  get probeCommand(): Command | undefined {
    if (this.mayHaveOthers) return this.getUserCommand;
    return this.#username === undefined ? ['config', 'GET', 'requirepass'] : undefined;
  }

  get getUserCommand(): Command {
    return ['acl', 'GETUSER', this.#username ?? 'default'];
  }

  /**
   * Reads the reply to `probeCommand`. undefined: the passwords are hidden or managed elsewhere, and are not rotated.
   */
  standing(
    answers: readonly Answer[],
    loggedInWithFormer: boolean,
    aclList: readonly string[],
  ): PasswordStanding | undefined {
    if (loggedInWithFormer) return 'former';
    const answer = this.probeCommand === undefined ? undefined : answers.at(-1);
    if (this.mayHaveOthers) {
      const hashes = this.hashesIn(answer, aclList);
      if (hashes.length === 0) return undefined;
      if (hashes.every((hash) => hash === hashOf(this.#current))) return 'only';
      // Record the replaced hashes only once: a password that a later request adds is not a previous one.
      if (this.#isNew) this.#replacedHashes ??= hashes.filter((hash) => hash !== hashOf(this.#current));
      const previous = [...this.#former.map(hashOf), ...(this.#replacedHashes ?? [])];
      return previous.some((hash) => hashes.includes(hash)) ? 'both' : 'accepted';
    }
    const requirepass = list(answer)[1] ?? '';
    // Passwords that are only in an ACL file are managed by somebody else.
    if (requirepass === '') return undefined;
    return requirepass === this.#current.reveal() ? 'only' : 'accepted';
  }

  /** True in a rotation, or once a request has added a password. The caller of `directive` then also sends GETUSER. */
  get isChanging(): boolean {
    return this.mayHaveOthers || this.#addedHash !== undefined;
  }

  /**
   * Returns the `user …` line with which the start hook starts Redis, or undefined if it would have no password. The
   * rules come from ACL LIST. If that is denied, the line has only the hashes from GETUSER, or else the current one.
   * Passwords that are not the group's are left out, so that the administrator can revoke them in the config file.
   * During a rotation all are kept, since any of them may be the previous one.
   */
  directive(aclList: readonly string[], getUserReply: Answer | undefined): string | undefined {
    const user = this.#username ?? 'default';
    const hashes = getUserReply === undefined ? [hashOf(this.#current)] : this.hashesIn(getUserReply, []);
    const rules = selfContainedRules(aclList, user) ?? hashes.map((hash) => `#${hash}`);
    const ours = [this.#addedHash, ...[this.#current, ...this.#former].map(hashOf)];
    const keepsAll = this.#isRotationRecorded || this.#isNew;
    const kept = rules.filter((rule) => keepsAll || !rule.startsWith('#') || ours.includes(rule.slice(1)));
    return kept.some((rule) => rule.startsWith('#')) ? `user ${user} ${kept.join(' ')}` : undefined;
  }

  /**
   * Adds the current password to the others, by its hash, which also ends `nopass`. A first password goes into
   * `requirepass` as well, where probes and scripts read it. That alone would do nothing if it had the value already.
   */
  acceptCommands(isFirst = false): Command[] {
    const add: Command = ['acl', 'SETUSER', this.#username ?? 'default', `#${hashOf(this.#current)}`];
    return isFirst ? [add, ['config', 'SET', 'requirepass', this.#current.reveal()]] : [add];
  }

  /** Adds or removes a password hash. Redis refuses to remove a hash that it lacks, so a removal adds it first. */
  hashCommands(hash: string, isAccepted: boolean): Command[] {
    this.#addedHash = hash;
    const rules = isAccepted || hash === hashOf(this.#current) ? [`#${hash}`] : [`#${hash}`, `!${hash}`];
    return [['acl', 'SETUSER', this.#username ?? 'default', ...rules]];
  }

  /** Logs in again over the same connection, now that the node accepts the current password. */
  loginCommand(): Command {
    const user = this.#username === undefined ? [] : [this.#username];
    return ['auth', ...user, this.#current.reveal()];
  }

  /** Returns the commands that remove all passwords but the current one. */
  retireCommands(hashes: readonly string[]): Command[] {
    const others = hashes.filter((hash) => hash !== hashOf(this.#current));
    const remove: Command[] =
      others.length === 0
        ? []
        : [['acl', 'SETUSER', this.#username ?? 'default', ...others.map((hash) => `!${hash}`)]];
    // CONFIG SET requirepass removes the other passwords only if it changes the value (seen with Redis 7.0.15).
    return this.#username === undefined
      ? [...remove, ['config', 'SET', 'requirepass', this.#current.reveal()]]
      : remove;
  }

  /**
   * Extracts the user's SHA-256 password hashes from the reply to ACL GETUSER, a flat list of names and values. If
   * that is denied, they come from ACL LIST. Otherwise a user that may add a password could never revoke one.
   */
  hashesIn(getUserReply: Answer | undefined, aclList: readonly string[]): string[] {
    const flat =
      getUserReply && 'value' in getUserReply && Array.isArray(getUserReply.value) ? getUserReply.value : [];
    const at = flat.indexOf('passwords');
    const passwords: unknown = at < 0 ? undefined : flat[at + 1];
    if (Array.isArray(passwords)) return passwords.map(String);
    const rules = selfContainedRules(aclList, this.#username ?? 'default') ?? [];
    return rules.filter((rule) => rule.startsWith('#')).map((rule) => rule.slice(1));
  }
}

function hashOf(secret: Secret): string {
  return createHash('sha256').update(secret.reveal()).digest('hex');
}
