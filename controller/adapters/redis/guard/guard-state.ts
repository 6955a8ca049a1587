import { hash } from 'node:crypto';
import type { GuardView } from '../../../../reconcilers/facts/replication/resync-guard.ts';
import { type Answer, type Command, list, textOf } from '../answers.ts';
import { markIn, withoutMark } from '../membership/group-mark.ts';
import type { RedisNodeOptions } from '../options.ts';
import {
  admittedIn,
  defineUser,
  guardUser,
  isGuardUser,
  type ListedUser,
  parseUsers,
  placeholderPassword,
} from './guard-users.ts';

/**
 * Counts a server process's CONFIG REWRITE, ACL SAVE and ACL LOAD calls. The controller stores the counts
 * after its own saves. Different counts reveal somebody else's save, which may have written an enabled guard
 * user to disk (see `GuardState`). Redis 6.2 does not count subcommands: there they stay 0.
 */
interface SaveStamp {
  readonly runId: string;
  readonly configRewrites: number;
  readonly aclSaves: number;
  readonly aclLoads: number;
  /** True if the ACL file may have enabled guard users, and the controller's ACL SAVE has failed. */
  readonly hasAclSaveFailed: boolean;
}

export type SaveKind = 'configRewrites' | 'aclSaves';

/**
 * Widths in hex digits. With the run ID they fill a SHA-256 hash.
 */
const digits = { configRewrites: 12, hasAclSaveFailed: 1, aclLoads: 5, aclSaves: 6 } as const;

/** Stored in place of a count if a file may enable guard users. It differs from the real count, which forces a save. */
export const unsafeCount = 16 ** digits.aclSaves - 1;

/** Reads the current counts from INFO server and INFO commandstats. */
export function stampOfInfo(info: string, counts: string = info): SaveStamp {
  const [, loads = 0, failed = 0] = /^cmdstat_acl\|load:calls=(\d+).*?failed_calls=(\d+)/m.exec(counts) ?? [];
  return {
    runId: /^run_id:(\w+)/m.exec(info)?.[1] ?? '',
    configRewrites: Number(/^cmdstat_config\|rewrite:calls=(\d+)/m.exec(counts)?.[1] ?? 0),
    // The modulo makes the count fit its field, and wrap around before it would equal `unsafeCount`.
    aclSaves: Number(/^cmdstat_acl\|save:calls=(\d+)/m.exec(counts)?.[1] ?? 0) % unsafeCount,
    // Ignore failed loads, which mean that somebody is still editing the file.
    aclLoads: (Number(loads) - Number(failed)) % 16 ** digits.aclLoads,
    hasAclSaveFailed: false,
  };
}

/**
 * Encodes the stamp as the password hash of a disabled ACL user. So it outlives the controller, and needs no Redis key.
 */
function formatStamp(stamp: SaveStamp): string {
  const hex = (field: keyof typeof digits): string =>
    Number(stamp[field]).toString(16).padStart(digits[field], '0');
  return `#${stamp.runId}${hex('configRewrites')}${hex('hasAclSaveFailed')}${hex('aclLoads')}${hex('aclSaves')}`;
}

const stampPattern = new RegExp(
  `^#(\\w+)${Object.values(digits)
    .map((length) => `(\\w{${length}})`)
    .join('')}$`,
);

function parseStamp(rule: string): SaveStamp {
  const [, runId = '', ...fields] = stampPattern.exec(rule) ?? [];
  const [configRewrites = 0, failure, aclLoads = 0, aclSaves = 0] = fields.map((hex) =>
    Number.parseInt(hex, 16),
  );
  return { runId, configRewrites, aclSaves, aclLoads, hasAclSaveFailed: failure === 1 };
}

const hashRule = (password: string): string => `#${hash('sha256', password)}`;

export interface GuardOptions
  extends Pick<RedisNodeOptions, 'membership' | 'password' | 'formerPasswords' | 'isRotating'> {
  /** The node of this server, and the other nodes of its group. */
  readonly node: string;
  readonly peers: readonly string[];
  /** The controller's ACL user. Guard users accept the same passwords, also during a rotation. */
  readonly username: string | undefined;
}

export const listUsers: Command = ['acl', 'LIST'];
export const countCommands: Command = ['info', 'commandstats'];

interface Replies {
  readonly info: Answer | undefined;
  readonly counts: Answer | undefined;
  readonly users: Answer | undefined;
  readonly masteruser: string | undefined;
  readonly masterauth: string | undefined;
}

/**
 * Returns the save counts at which the files enabled no guard user. That is the stored stamp, unless Redis has read its
 * users from disk since. The users in memory then show what it read: if a guard user is enabled (`isAdmitting`), the
 * file gets `unsafeCount`, and otherwise its current count. After a restart, or without a stamp, this applies to both
 * the config file and the ACL file. After ACL LOAD it applies only to the ACL file. Loads are counted because they do
 * not always remove the stamp: a file exported from ACL LIST contains it.
 */
function safeCounts(stored: SaveStamp, current: SaveStamp, isAdmitting: boolean): SaveStamp {
  if (stored.runId !== current.runId)
    return isAdmitting ? { ...current, configRewrites: unsafeCount, aclSaves: unsafeCount } : current;
  if (stored.aclLoads === current.aclLoads) return stored;
  const { configRewrites } = stored;
  // A stored `unsafeCount` is a save that is still due. A load does not cancel it, at the cost of one ACL
  // SAVE at worst.
  const isUnsafe = isAdmitting || stored.aclSaves === unsafeCount;
  return { ...current, configRewrites, ...(isUnsafe && { aclSaves: unsafeCount }) };
}

/**
 * Parses one server's resync guard, and builds the commands that change it. Each replica logs in as its own
 * ACL user, and is "admitted" while that guard user is enabled. If that were saved, a primary that restarts
 * empty could wipe the replica.
 */
export class GuardState {
  readonly isOn: boolean;
  readonly hasWrongLogin: boolean;
  readonly admitted: readonly string[];
  readonly current: SaveStamp;
  /** The counts at which the files on disk were last known to admit no replica. */
  readonly safe: SaveStamp;
  readonly #options: GuardOptions;
  readonly #users: ReadonlyMap<string, ListedUser>;
  readonly #passwords: readonly string[];
  readonly #masterauth: string;

  constructor(options: GuardOptions, { info, counts, users, masteruser, masterauth = '' }: Replies) {
    const ownUser = guardUser(options.node);
    this.#options = options;
    const { username = 'default' } = options;
    this.#users = parseUsers(list(users), username);
    this.#passwords = this.#users.get(username)?.passwords ?? [];
    this.isOn = isGuardUser(masteruser);
    this.#masterauth = masterauth;
    this.hasWrongLogin = this.isOn && (masteruser !== ownUser || masterauth !== this.masterauthFor(true));
    this.admitted = admittedIn(this.#users);
    this.current = stampOfInfo(textOf(info), textOf(counts));
    const stored = parseStamp(this.#users.get(ownUser)?.passwords[0] ?? '');
    this.safe = safeCounts(stored, this.current, this.admitted.length > 0);
  }

  get view(): GuardView {
    const { isOn, admitted, safe, current } = this;
    const isOutdated = this.#isOutdated;
    const needsSave =
      this.hasWrongLogin || safe.configRewrites !== current.configRewrites || this.isAclFileDue;
    const { hasAclSaveFailed } = safe;
    const groupId = markIn(this.#masterauth)?.groupId;
    return {
      isOn,
      admitted,
      ...(this.#options.membership && { canCarryMark: true }),
      ...(groupId !== undefined && { groupId }),
      ...(isOutdated && { isOutdated }),
      ...(needsSave && { needsSave }),
      ...(hasAclSaveFailed && { hasAclSaveFailed }),
    };
  }

  /** True if the ACL file may admit replicas, and the controller has not tried ACL SAVE since. */
  get isAclFileDue(): boolean {
    return this.safe.aclSaves !== this.current.aclSaves;
  }

  /**
   * True if a peer has no guard user or wrong passwords, or a guard user has wrong permissions. `admit` repairs that.
   */
  get #isOutdated(): boolean {
    const { node, peers } = this.#options;
    if (this.#users.get(guardUser(node))?.hasGuardRules === false) return true;
    return peers.some((peer) => {
      const user = this.#users.get(guardUser(peer));
      return user?.hasGuardRules !== true || user.passwords.join() !== this.#passwordsOf(peer).join();
    });
  }

  /**
   * Returns the right `masterauth`: the mark and the password with the guard on, and no mark with it off,
   * since only guard users accept one. `password` defaults to the one that the server has, because a rotation
   * changes it in a separate step.
   */
  masterauthFor(isOn: boolean, password: string = withoutMark(this.#masterauth)): string {
    const hasPassword = this.#options.password !== undefined;
    if (!isOn) return hasPassword ? password : '';
    // The server lacks the group's password, and the mark alone is no valid login. `ResyncGuard.correctLogin`
    // sets both.
    if (password === '' && hasPassword) return '';
    return this.#markOf(this.#options.node) + (hasPassword ? password : placeholderPassword);
  }

  #markOf(node: string): string {
    return this.#options.membership?.markOf(node, this.#masterauth) ?? '';
  }

  /** Returns the hashes that a peer's user accepts. It may restart from an old file, so unmarked passwords work too. */
  #passwordsOf(peer: string): readonly string[] {
    const mark = this.#markOf(peer);
    if (mark === '') return this.#passwords;
    const { password, formerPasswords = [], isRotating } = this.#options;
    const former = formerPasswords
      .map((one) => one.reveal())
      .filter((one) => this.#passwords.includes(hashRule(one)));
    // Until the server has the group's first password, its replicas log in with the placeholder.
    const isOpen = this.#options.username === undefined && this.#passwords.includes('nopass');
    const placeholder = password === undefined || isOpen ? [placeholderPassword] : [];
    const plainPasswords = [password?.reveal() ?? [], placeholder, former].flat();
    // In a rotation, the controller's user may have a previous password that we know only by its hash. The
    // hash of the mark plus that password cannot be computed, so keep the peer's existing hashes: it may
    // still log in with one of them.
    const lacksFormer = isRotating === true && this.#passwords.length > plainPasswords.length;
    const existingHashes = lacksFormer ? (this.#users.get(guardUser(peer))?.passwords ?? []) : [];
    const rules = [
      ...this.#passwords,
      ...existingHashes,
      ...plainPasswords.flatMap((one) => [hashRule(one), hashRule(mark + one)]),
    ];
    // Drop `nopass`, which would also let in a replica with another group's mark.
    return [...new Set(rules)].filter((rule) => rule !== 'nopass').sort();
  }

  /** True if the controller has created its guard users on this server. */
  get isSetUp(): boolean {
    return this.#users.has(guardUser(this.#options.node));
  }

  /** Returns the commands that enable the guard users of `replicas`, and disable all others. */
  admit(replicas: readonly string[]): Command[] {
    const { node, peers } = this.#options;
    const removed = this.admitted.filter((name) => name !== node && !peers.includes(name));
    return [
      this.stamp({}),
      ...removed.map((name) => defineUser(name, { isEnabled: false, passwords: [] })),
      // Disabled users get their passwords too, so that the node script's `take-over` only has to switch them on.
      ...peers.map((peer) =>
        defineUser(peer, { isEnabled: replicas.includes(peer), passwords: this.#passwordsOf(peer) }),
      ),
    ];
  }

  /** Returns the command that stores the stamp in the node's own guard user, as no node replicates from itself. */
  stamp(counts: Partial<SaveStamp>): Command {
    const passwords = [formatStamp({ ...this.safe, ...counts })];
    return defineUser(this.#options.node, { isEnabled: false, passwords });
  }
}
