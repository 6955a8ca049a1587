import type { LoadedConfig } from '../../../../reconcilers/plan/settings/config-rewrite.ts';
import type { Reply } from '../../../ports/redis-node.ts';
import { entriesIn } from '../acl-list.ts';
import { type Command, list, textOf } from '../answers.ts';
import { failureOf } from '../epoch-claim.ts';
import { isGuardLine } from '../guard/guard-users.ts';
import type { RedisNode } from '../redis-node.ts';
import { configFileOf, parseInfo } from './info.ts';

/** Part of Redis 8 and Valkey 9: CONFIG REWRITE writes no loadmodule line for them. */
const builtInModules: readonly string[] = ['vectorset', 'lua'];

const loadedModules = (info: string): string[] =>
  [...info.matchAll(/^module:name=([^,]+)/gm)]
    .map(([, name = '']) => name)
    .filter((name) => !builtInModules.includes(name));

/** The rules of the default user when no line declares it. */
const defaultRules = /^user default on (sanitize-payload )?~\* &\* (alldbs )?\+@all$/;

const queries: readonly Command[] = [
  ['info', 'everything'],
  ['config', 'GET', 'aclfile'],
  ['config', 'GET', 'requirepass'],
];

/**
 * Reads the users, roles and modules that CONFIG REWRITE would write. Redis 7 fails to start if one is declared twice.
 */
export async function loadedConfig(
  redis: Pick<RedisNode, 'query'>,
  // `isVouchedFor`: the operator has declared rewrites safe, with `spec.redis.configRewrite: Always`.
  { username, isVouchedFor }: { readonly username: string | undefined; readonly isVouchedFor: boolean },
): Promise<Reply<LoadedConfig>> {
  const reply = await redis.query([...queries, ['acl', 'LIST']]);
  if (reply.kind !== 'done') return reply;
  const failure = failureOf({ kind: 'answered', answers: reply.value.slice(0, queries.length) });
  if (failure !== undefined) return failure;
  const [everything, aclFile, requirepass, acl] = reply.value;
  const info = textOf(everything);
  const listed = operatorUsers(list(acl), Boolean(list(requirepass)[1]));
  // Where ACL LIST is denied, only the controller's own user is known.
  const users = list(acl).length > 0 ? listed : [username ?? 'default'].filter((name) => name !== 'default');
  const [, calls, failed] = /^cmdstat_config\|rewrite:calls=(\d+).*failed_calls=(\d+)/m.exec(info) ?? [];
  const value: LoadedConfig = {
    file: configFileOf(parseInfo(info)),
    rejectsDuplicates: !/^redis_version:6\./m.test(info),
    users: list(aclFile)[1] ? [] : users,
    roles: list(aclFile)[1] ? [] : entriesIn(list(acl), 'role').map(({ name }) => name),
    modules: loadedModules(info),
    wasRewritten: Number(calls) > Number(failed),
    isVouchedFor,
  };
  return { kind: 'done', value };
}

/** Returns the users that the operator has declared: not the resync guard's users, nor an unchanged default user. */
function operatorUsers(acl: readonly string[], hasRequirepass: boolean): string[] {
  const impliedPassword = hasRequirepass ? / #\w+/g : ' nopass';
  const isImplied = (line: string): boolean =>
    line.startsWith('user default ') && defaultRules.test(line.replace(impliedPassword, ''));
  return acl
    .filter((line) => line.startsWith('user ') && !isGuardLine(line) && !isImplied(line))
    .map((line) => line.split(' ', 2)[1] ?? '');
}
