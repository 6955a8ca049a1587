/** Restores a large value in small writes, since one RESTORE would stall the primary until all of it is loaded. */
import type { BulkCommand, BulkReply } from '../../../ports/direct-client.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { backupFailure } from '../failures.ts';
import type { Entry } from '../rdb/read-rdb.ts';
import { bytesOf, visitAll } from '../rdb/stored-value.ts';
import { ValueType } from '../rdb/value-grammar.ts';
import { integerOf, isRefusal, maxKeyBytes } from './bounded-dump.ts';
import type { LivePrimary } from './live-primary.ts';
import { replaceKey, temporaryName } from './replace-key.ts';

const partBytes = 262_144;
/** What an argument counts beside its text, so that a part of tiny elements is quick too. */
const argumentBytes = 32;
/** If the command is killed, the unfinished value expires after this many seconds. */
const abandonedSeconds = '600';

interface Writer {
  readonly add: string;
  readonly length: string;
  /** Turns the fields of an element into arguments of `add`. */
  readonly argumentsOf?: (element: readonly string[]) => readonly string[];
}

const list: Writer = { add: 'RPUSH', length: 'LLEN' };
const writers: Readonly<Record<number, Writer>> = {
  [ValueType.string]: { add: 'APPEND', length: 'STRLEN' },
  [ValueType.listZiplists]: list,
  [ValueType.listListpacks]: list,
  [ValueType.set]: { add: 'SADD', length: 'SCARD', argumentsOf: (element) => element.slice(0, 1) },
  [ValueType.zset]: { add: 'ZADD', length: 'ZCARD', argumentsOf: (element) => element.toReversed() },
  [ValueType.hash]: { add: 'HSET', length: 'HLEN', argumentsOf: (element) => element.slice(0, 2) },
};

export const isRestoredInParts = ({ memoryBytes, type, metadata }: Entry): boolean =>
  memoryBytes > maxKeyBytes && type in writers && metadata === undefined;

interface Part {
  readonly args: Buffer[];
  /** What it adds to the value's length. */
  length: number;
}

function* partsOf(entry: Entry, { argumentsOf = (element) => element }: Writer): Generator<Part> {
  if (entry.type === ValueType.string) {
    const bytes = bytesOf(entry);
    for (let at = 0; at < bytes.length; at += partBytes)
      yield { args: [bytes.subarray(at, at + partBytes)], length: Math.min(partBytes, bytes.length - at) };
    return;
  }
  let part: Part = { args: [], length: 0 };
  let bytes = 0;
  const steps = visitAll(entry, (_, element) => {
    for (const text of argumentsOf(element)) {
      part.args.push(Buffer.from(text, 'latin1'));
      bytes += text.length + argumentBytes;
    }
    part.length += 1;
  });
  for (let step = steps.next(); step.value !== true; step = steps.next()) {
    if (step.done === true) throw backupFailure(`${terminalText(entry.key)} cannot be decoded.`);
    if (bytes < partBytes) continue;
    yield part;
    [part, bytes] = [{ args: [], length: 0 }, 0];
  }
  if (part.length > 0) yield part;
}

/**
 * Builds the value under a temporary name, and then renames it, so that clients never see a part of it. Returns a reply
 * like that of RESTORE. Throws UnderstudyError.
 */
export async function restoreInParts(
  primary: LivePrimary,
  entry: Entry,
  replace: boolean,
): Promise<BulkReply> {
  const { database, key, expiresAt } = entry;
  const writer = writers[entry.type] as Writer;
  const draft = temporaryName(key);
  const send = async (...commands: BulkCommand[]): Promise<BulkReply[]> => {
    const replies = await primary.transaction(database, commands);
    const refused = replies.find(isRefusal);
    if (refused !== undefined) throw primary.refusalError(`the key ${terminalText(key)}`, refused);
    return replies;
  };
  try {
    let length = 0;
    for (const part of partsOf(entry, writer)) {
      length += part.length;
      const [, , stored] = await send(
        [writer.add, draft, ...part.args],
        ['EXPIRE', draft, abandonedSeconds],
        [writer.length, draft],
      );
      if (integerOf(stored) !== length)
        throw backupFailure(`${primary.name} lost a part of ${terminalText(key)} while it was written.`);
    }
    const finish: BulkCommand[] = [
      expiresAt === undefined ? ['PERSIST', draft] : ['PEXPIREAT', draft, String(expiresAt)],
      ['RENAMENX', draft, key],
      ['UNLINK', draft],
    ];
    const [, renamed = null] = await (replace ? replaceKey(primary, entry, finish) : send(...finish));
    return renamed === ':1' ? '+OK' : renamed === ':0' ? '-BUSYKEY' : renamed;
  } catch (cause) {
    await primary.sendEach([entry], () => ['UNLINK', draft]).catch(() => undefined);
    throw cause;
  }
}
