import { array, bulk, ok, refusal } from './replies.ts';

/** The ACL users of a played node, as far as the resync guard uses them. */
export class PlayedUsers {
  readonly #rules = new Map([['default', ['on', `#${'0'.repeat(64)}`, '~*', '&*', '+@all']]]);

  reply([verb = '', name = '', first = '', ...rest]: readonly string[]): string {
    if (verb === 'LIST')
      return array([...this.#rules].map(([user, rules]) => bulk(`user ${user} ${rules.join(' ')}`)));
    if (verb !== 'SETUSER' || !['reset', 'on', 'off'].includes(first)) return refusal('ERR syntax error');
    this.#rules.set(name, first === 'reset' ? rest : [first, ...(this.#rules.get(name)?.slice(1) ?? [])]);
    return ok;
  }
}
