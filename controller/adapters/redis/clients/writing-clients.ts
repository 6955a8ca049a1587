/** Picks the clients that write out of CLIENT LIST, which shows only the last command of each. */
import type { ClientConnection } from '../../../ports/group-nodes.ts';
import { type ClientLine, fieldOf, idOf } from '../client-list.ts';

/**
 * Redis's write commands, apart from those that also serve to read, such as SORT. The controller's user may not ask
 * COMMAND INFO. Scripts count, as they do for CLIENT PAUSE WRITE: one that only reads has EVAL_RO and FCALL_RO.
 */
const writeCommands: ReadonlySet<string> = new Set(
  `append copy decr decrby del delex delifeq expire expireat flushall flushdb getdel getex getset incr incrby
  incrbyfloat move mset msetex msetnx persist pexpire pexpireat psetex rename renamenx restore set setbit setex setnx
  setrange swapdb unlink bitop geoadd geosearchstore pfadd pfmerge
  hdel hexpire hexpireat hgetdel hgetex hincrby hincrbyfloat hmset hpersist hpexpire hpexpireat hset hsetex hsetnx
  blmove blmpop blpop brpop brpoplpush linsert lmove lmpop lpop lpush lpushx lrem lset ltrim rpop rpoplpush rpush rpushx
  sadd sdiffstore sinterstore smove spop srem sunionstore
  bzmpop bzpopmax bzpopmin zadd zdiffstore zincrby zinterstore zmpop zpopmax zpopmin zrangestore zrem zremrangebylex
  zremrangebyrank zremrangebyscore zunionstore
  xack xackdel xadd xautoclaim xclaim xdel xdelex xgroup xreadgroup xtrim
  eval evalsha fcall json.set json.mset json.merge json.del ts.add ts.madd ts.incrby`.split(/\s+/),
);

function useOf(line: ClientLine): ClientConnection['use'] {
  const [command = ''] = fieldOf(line, 'cmd').toLowerCase().split('|');
  if (writeCommands.has(command)) return 'write';
  return command === 'exec' ? 'transaction' : 'other';
}

const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));

/** Describes the clients in these lines, apart from Understudy's own. */
export const connectionsIn = (lines: readonly ClientLine[]): ClientConnection[] =>
  lines
    .filter((line) => !fieldOf(line, 'name').startsWith('understudy'))
    .map((line) => {
      const address = fieldOf(line, 'addr');
      const host = hostOf(address);
      const isLocal = /^(127\.|\[::1\]|\[::ffff:127\.)/.test(host) || host === hostOf(fieldOf(line, 'laddr'));
      return { id: idOf(line), address, host: host.replace(/^\[|\]$/g, ''), isLocal, use: useOf(line) };
    });
