/** Restores a large value in small writes, since one RESTORE would stall the primary until all of it is loaded. */
import type { BulkCommand, BulkReply } from '../../../ports/direct-client.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { backupFailure, failureAt } from '../failures.ts';
import type { Entry } from '../rdb/read-rdb.ts';
import { integerOf, isRefusal } from './bounded-dump.ts';
import type { LivePrimary } from './live-primary.ts';
import { replaceKey, temporaryName } from './replace-key.ts';
import { partsOf } from './value-parts.ts';
import type { ValueReader } from './value-reader.ts';

/** If the command is killed, the unfinished value expires after this many seconds. */
const abandonedSeconds = '600';

/**
 * Builds the value under a temporary name, and then renames it, so that clients never see a part of it. Returns a reply
 * like that of RESTORE. Throws UnderstudyError.
 */
export async function restoreInParts(
  primary: LivePrimary,
  entry: Entry,
  values: ValueReader,
  replace: boolean,
): Promise<BulkReply> {
  const { database, key, expiresAt } = entry;
  const draft = temporaryName(key);
  const send = async (commands: readonly BulkCommand[]): Promise<BulkReply[]> => {
    const replies = await primary.transaction(database, commands);
    const refused = replies.find(isRefusal);
    if (refused !== undefined) throw primary.refusalError(`the key ${terminalText(key)}`, refused);
    return replies;
  };
  try {
    for await (const { commands, measure, length } of partsOf(entry, draft, values)) {
      const replies = await send([...commands, ['EXPIRE', draft, abandonedSeconds], [measure, draft]]);
      if (integerOf(replies.at(-1)) !== length)
        throw backupFailure(`${primary.name} lost a part of ${terminalText(key)} while it was written.`);
    }
    const finish: BulkCommand[] = [
      expiresAt === undefined ? ['PERSIST', draft] : ['PEXPIREAT', draft, String(expiresAt)],
      ['RENAMENX', draft, key],
      ['UNLINK', draft],
    ];
    const [, renamed = null] = await (replace ? replaceKey(primary, entry, finish) : send(finish));
    return renamed === ':1' ? '+OK' : renamed === ':0' ? '-BUSYKEY' : renamed;
  } catch (cause) {
    await primary.sendEach([entry], () => ['UNLINK', draft]).catch(() => undefined);
    throw cause instanceof RangeError ? failureAt(`${terminalText(key)} cannot be decoded`, cause) : cause;
  }
}
