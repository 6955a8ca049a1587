import { type Outcome, refused } from '../../../reconcilers/action.ts';
import { snapshotCauses } from '../../../reconcilers/facts/causes/failed-save.ts';
import type { Reply } from '../../ports/redis-node.ts';
import { list, type Send, textOf } from './answers.ts';
import { parseInfo } from './probe/info.ts';
import { RedisReason } from './refusals.ts';

const busyRefusal = refused(
  RedisReason.SaveBusy,
  'Redis is still writing another snapshot or its append-only file (INFO persistence shows which).',
);

/** Starts a BGSAVE or an AOF rewrite. Refuses if one is already running, since that one began before this call. */
export async function startSave(send: Send, command = 'bgsave'): Promise<Outcome> {
  const reply = await send([[command]]);
  if (reply.kind === 'refused' && /in progress|child process/.test(reply.message)) return busyRefusal;
  return reply.kind === 'done' ? { kind: 'done' } : reply;
}

/** Returns the path of the RDB file. Refuses while BGSAVE runs, or if it has failed. */
export async function savedFile(send: Send): Promise<Reply<string>> {
  const reply = await send([
    ['info', 'persistence'],
    ['config', 'GET', 'dir'],
    ['config', 'GET', 'dbfilename'],
  ]);
  if (reply.kind !== 'done') return reply;
  const [info, ...place] = reply.value;
  const persistence = parseInfo(textOf(info));
  if (persistence.get('rdb_bgsave_in_progress') === '1') return busyRefusal;
  if (persistence.get('rdb_last_bgsave_status') !== 'ok')
    return refused(RedisReason.SnapshotFailed, `Redis could not write its snapshot. ${snapshotCauses}`);
  const [directory, file] = place.map((answer) => list(answer)[1] ?? '');
  return { kind: 'done', value: `${directory}/${file}` };
}
