import type { GuardView } from '../../../../reconcilers/facts/replication/resync-guard.ts';
import { Deadline } from '../../time/deadline.ts';
import { type Answer, type Command, isDenial, textOf } from '../answers.ts';
import { roleCommandsIn } from '../probe/role-commands.ts';
import { countCommands, type GuardOptions, GuardState, listUsers } from './guard-state.ts';
import { isGuardUser, permissionTrial } from './guard-users.ts';

/** While a permission is missing, this many full probes skip the ACL commands: each denial goes to the ACL LOG. */
const probesToSkip = 6;
const maxStateAgeMs = 1_000;

/**
 * Reads a server's resync guard in a full probe: `commands` lists the queries, `take` stores and `view` parses replies.
 */
export class GuardProbe {
  static readonly questions: readonly Command[] = [permissionTrial, listUsers, countCommands];

  readonly options: GuardOptions;
  #permittedOn: object | undefined;
  #probesLeft = 0;
  #users: Answer | undefined;
  /** From the last full probe, if that asked. An older answer may be of another process. */
  #commandStats: Answer | undefined;
  #last: { readonly state: GuardState; readonly fresh: Deadline } | undefined;

  constructor(options: GuardOptions) {
    this.options = options;
  }

  /**
   * Also tests our ACL permissions, until they pass on this connection. Call it once per probe, since it counts them.
   */
  commands(connection: object): readonly Command[] {
    if (this.#permittedOn === connection) return [listUsers, countCommands];
    this.#probesLeft -= 1;
    return this.#probesLeft < 0 ? GuardProbe.questions : [];
  }

  take(connection: object, answerTo: (question: Command) => Answer | undefined): void {
    const users = answerTo(listUsers);
    this.#commandStats = answerTo(countCommands);
    if (users === undefined) return;
    this.forget();
    if (isDenial(users) || isDenial(answerTo(permissionTrial))) this.noteDenial();
    else if ('value' in users) {
      this.#permittedOn = connection;
      this.#users = users;
    }
  }

  /** Returns the state that a probe has just read over this connection, unless we have changed something since. */
  recentState(connection: object): GuardState | undefined {
    const last = this.#last;
    return this.#permittedOn === connection && last !== undefined && last.fresh.left > 0
      ? last.state
      : undefined;
  }

  forget(): void {
    this.#last = undefined;
  }

  /** Records that the server has refused an ACL command, and starts the backoff. */
  noteDenial(): void {
    this.#permittedOn = undefined;
    this.#users = undefined;
    this.#probesLeft = probesToSkip;
  }

  view(info: Answer | undefined, settings: ReadonlyMap<string, string>): GuardView {
    const masteruser = settings.get('masteruser');
    const stats = textOf(this.#commandStats);
    const counted = stats.includes('cmdstat_') && { roleCommands: roleCommandsIn(stats, textOf(info)) };
    if (this.#users === undefined) return { isOn: isGuardUser(masteruser), ...counted };
    const masterauth = settings.get('masterauth');
    const replies = { info, masteruser, masterauth, users: this.#users, counts: this.#commandStats };
    const aclFile = settings.get('aclfile');
    const state = new GuardState(this.options, replies);
    this.#last = { state, fresh: new Deadline(maxStateAgeMs) };
    return {
      ...state.view,
      ...counted,
      ...(aclFile ? { aclFile } : {}),
      // A plain `cmdstat_acl` means Redis 6.2, which does not count subcommands, so that ACL SAVE cannot be detected.
      ...(/^cmdstat_acl:/m.test(stats) && { hidesSaves: true }),
    };
  }
}
