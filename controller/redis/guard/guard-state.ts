import type { GuardView } from '../../../reconcilers/facts/replication/resync-guard.ts';
import { list } from '../answers.ts';
import { formatStamp, parseStamp, type SaveStamp, stampOfInfo, unsafeCount } from '../save-stamp.ts';
import { type Answer, type Command, textOf } from '../transport/connection.ts';
import { type ListedUser, admittedIn, defineUser, guardUser, isGuardUser, parseUsers } from './guard-users.ts';

export interface GuardOptions {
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
}

/** The resync guard of one server at one moment, and the commands that change it. */
export class GuardState {
  readonly isOn: boolean;
  readonly admitted: readonly string[];
  readonly current: SaveStamp;
  /** The counts up to which the files are known to admit no replica. */
  readonly safe: SaveStamp;
  readonly #options: GuardOptions;
  readonly #users: ReadonlyMap<string, ListedUser>;
  readonly #passwords: readonly string[];
  readonly #isRenamed: boolean;

  constructor(options: GuardOptions, { info, counts, users, masteruser }: Replies) {
    const own = guardUser(options.node);
    this.#options = options;
    this.#users = parseUsers(list(users));
    this.#passwords = this.#users.get(options.username ?? 'default')?.passwords ?? [];
    this.isOn = isGuardUser(masteruser);
    this.#isRenamed = this.isOn && masteruser !== own;
    this.admitted = admittedIn(this.#users);
    this.current = stampOfInfo(`${textOf(info)}\n${textOf(counts)}`);
    const { runId } = this.current;
    const stored = parseStamp(this.#users.get(own)?.passwords[0] ?? '');
    const loadedFromDisk = { runId, configRewrites: unsafeCount, aclSaves: unsafeCount };
    this.safe = stored.runId === runId ? stored : this.admitted.length > 0 ? loadedFromDisk : this.current;
  }

  get view(): GuardView {
    const { isOn, admitted } = this;
    const isOutdated = this.#isOutdated;
    const needsSave = this.#isRenamed || formatStamp(this.safe) !== formatStamp(this.current);
    return { isOn, admitted, ...(isOutdated && { isOutdated }), ...(needsSave && { needsSave }) };
  }

  get #isOutdated(): boolean {
    const { node, peers } = this.#options;
    if (this.#users.get(guardUser(node))?.hasGuardRules === false) return true;
    return peers.some((peer) => {
      const user = this.#users.get(guardUser(peer));
      return user?.hasGuardRules !== true || user.passwords.join() !== this.#passwords.join();
    });
  }

  /** The controller has created its users on this server. */
  get isSetUp(): boolean {
    return this.#users.has(guardUser(this.#options.node));
  }

  /** Every peer gets its user, so that `take-over` can enable it without knowing a password. */
  admit(replicas: readonly string[]): Command[] {
    const { node, peers } = this.#options;
    const removed = this.admitted.filter((name) => name !== node && !peers.includes(name));
    return [
      this.stamp({}),
      ...removed.map((name) => defineUser(name, { isEnabled: false, passwords: [] })),
      ...peers.map((peer) =>
        defineUser(peer, { isEnabled: replicas.includes(peer), passwords: this.#passwords }),
      ),
    ];
  }

  /** A node never replicates from itself, so its own guard user is free to hold the stamp. */
  stamp(counts: Partial<SaveStamp>): Command {
    const passwords = [formatStamp({ ...this.safe, ...counts })];
    return defineUser(this.#options.node, { isEnabled: false, passwords });
  }
}
