import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Answer, Command } from '../answers.ts';
import { impliedRules, isGuardUser } from '../guard/guard-users.ts';

/** Users change rarely, so only one look in this many asks for them. */
const looksBetween = 30;
/** After a refusal the list is not asked for during an hour of looks: each refusal adds an entry to the server's ACL LOG. */
const looksAfterRefusal = 3600;

/** The ACL users of a server, each with a digest of its rules. Some of the looks update the list. */
export class UserList {
  static readonly question: Command = ['acl', 'LIST'];

  #known: Readonly<Record<string, string>> | undefined;
  #looksLeft = 0;

  /** The same object until a user changes. undefined when the server has not been asked yet, or refuses to answer. */
  get known(): Readonly<Record<string, string>> | undefined {
    return this.#known;
  }

  /** Call this exactly once for each look, since it counts the looks. */
  isDue(): boolean {
    this.#looksLeft -= 1;
    return this.#looksLeft < 0;
  }

  take(answer: Answer | undefined): void {
    const isRefused = answer !== undefined && 'error' in answer && /^(NOPERM|ERR)\b/.test(answer.error);
    this.#looksLeft = isRefused ? looksAfterRefusal : looksBetween;
    if (isRefused) this.#known = undefined;
    if (answer === undefined || !('value' in answer) || !Array.isArray(answer.value)) return;
    const users = answer.value.map((line) => digested(String(line)));
    const listed = Object.fromEntries(users.filter(([name]) => !isGuardUser(name)));
    if (!isDeepStrictEqual(listed, this.#known)) this.#known = listed;
  }
}

/** Reads a line such as `user NAME on #HASH ~* +@all`. The order of the rules does not matter. */
function digested(line: string): readonly [string, string] {
  const [, name = '', ...listed] = line.split(' ');
  const rules = listed.filter((rule) => !impliedRules.includes(rule));
  const digest = createHash('sha256').update(rules.sort().join(' ')).digest('hex');
  return [name, digest.slice(0, 16)];
}
