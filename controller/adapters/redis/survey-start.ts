import type { StartView } from '../../../reconcilers/adopt/start-role.ts';
import { type Command, list, textOf } from './answers.ts';
import { replyOf } from './epoch-claim.ts';
import { parseInfo } from './probe/info.ts';
import { loadedConfig } from './probe/loaded-config.ts';
import { roleCommandsIn } from './probe/role-commands.ts';
import type { Connection } from './transport/connection.ts';

/** Reads what `adopt` can learn of how a server was started. undefined: it did not answer. */
export async function surveyStart(
  connection: Connection,
  username: string | undefined,
  timeoutMs: number,
): Promise<StartView | undefined> {
  const query = async (commands: readonly Command[]) => replyOf(await connection.run(commands, timeoutMs));
  const config = await loadedConfig({ query }, { username, isVouchedFor: false });
  const reply = await query([
    ['info', 'everything'],
    ['config', 'GET', 'dir'],
  ]);
  if (config.kind !== 'done' || reply.kind !== 'done') return undefined;
  const [everything, dir] = reply.value;
  const text = textOf(everything);
  const info = parseInfo(text);
  const host = info.get('master_host');
  return {
    config: config.value,
    ...(host !== undefined && { replicaOf: { host, port: Number(info.get('master_port')) } }),
    roleCommands: roleCommandsIn(text),
    processId: Number(/^process_id:(\d+)/m.exec(text)?.[1]),
    dataFolder: list(dir)[1] ?? '',
  };
}
