import { type Answer, type Command, errorOf } from '../answers.ts';

/**
 * The commands that a failover needs, with invalid arguments. Redis checks the user's rights first and the
 * arguments after that, so NOPERM shows a missing right, and no command ever takes effect. Commands that work
 * with any arguments are left out: CLIENT UNPAUSE, CONFIG REWRITE, PSYNC.
 */
const trials: readonly (readonly [command: string, trial: Command])[] = [
  ['replicaof', ['replicaof', 'understudy-trial', 'no-port']],
  ['config|set', ['config', 'SET', 'understudy-trial', 'no-setting']],
  ['client|pause', ['client', 'PAUSE', 'no-time', 'WRITE']],
  ['client|kill', ['client', 'KILL', 'TYPE', 'no-type']],
  ['bgsave', ['bgsave', 'no-schedule']],
  ['replconf', ['replconf', 'no-value']],
];

/**
 * While a right is missing, only one probe in this many asks again: each refusal adds an entry to the server's ACL LOG.
 */
const probesAfterDenial = 30;
/**
 * Probes between tests if ACL LIST is denied, which hides rule changes. It is high, as tests count in INFO errorstats.
 */
const probesWithoutAcl = 600;

/** Tests whether Redis would accept the commands of a failover. Runs once per connection, and when the ACL changes. */
export class CommandTrial {
  static readonly questions: readonly Command[] = trials.map(([, trial]) => trial);

  /** The commands that the ACL denies, and those that redis.conf renames. */
  found: { readonly deniedCommands?: readonly string[]; readonly renamedCommands?: readonly string[] } = {};
  #testedOn: object | undefined;
  #acl: object | undefined;
  #probesLeft = 0;

  /** True if this probe must run the test. Call it once per probe. `acl` is the last ACL LIST, compared by identity. */
  isDue(connection: object, acl: object | undefined): boolean {
    if (this.#testedOn !== connection || this.#acl !== acl) return true;
    if (this.found.deniedCommands === undefined && acl !== undefined) return false;
    this.#probesLeft -= 1;
    return this.#probesLeft < 0;
  }

  /** Records the replies to the trial commands, in their order. */
  take(connection: object, acl: object | undefined, answers: readonly (Answer | undefined)[]): void {
    const errors = answers.map(errorOf);
    // Discard the result after LOADING or BUSY, since the server has not checked the command then.
    if (!errors.every((error) => /^(ERR|NOPERM)\b/.test(error))) return;
    const commandsWith = (pattern: RegExp) =>
      trials.flatMap(([command], at) => (pattern.test(errors[at] ?? '') ? [command] : []));
    const deniedCommands = commandsWith(/^NOPERM/);
    const renamedCommands = commandsWith(/^ERR unknown command/);
    this.found = {
      ...(deniedCommands.length > 0 && { deniedCommands }),
      ...(renamedCommands.length > 0 && { renamedCommands }),
    };
    this.#testedOn = connection;
    this.#acl = acl;
    this.#probesLeft = deniedCommands.length > 0 ? probesAfterDenial : probesWithoutAcl;
  }
}
