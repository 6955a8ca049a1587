import { type Grammar, Scanner, Token } from '../backup/rdb/scanner.ts';

/** Commands that change no key, and are dropped. A replayed PUBLISH would reach its subscribers twice. */
const nonWriteCommands = /^(PING|REPLCONF|S?PUBLISH)$/i;
const [zero, carriageReturn] = [48, 13];
const sliceBytes = 65_536;

/**
 * Filters a replication stream down to the commands that change data, in AOF format. Throws if the stream ends within a
 * command or transaction, unless `wasTruncated` returns true: then the incomplete part is dropped.
 */
export async function* onlyWrites(
  stream: AsyncIterable<Buffer>,
  wasTruncated = (): boolean => false,
): AsyncGenerator<Buffer> {
  const writes: Buffer[] = [];
  let transaction: Buffer[] | undefined;
  let unparsedBytes = 0;
  const scanner = new Scanner(function* (input): Grammar {
    for (;;) {
      input.startRecording();
      const name = yield* readCommand(input);
      const commandBytes = input.stopRecording();
      unparsedBytes -= commandBytes.length;
      if (/^MULTI$/i.test(name)) transaction = [];
      if (!nonWriteCommands.test(name)) (transaction ?? writes).push(commandBytes);
      if (transaction === undefined || !/^EXEC$/i.test(name)) continue;
      writes.push(Buffer.concat(transaction));
      transaction = undefined;
    }
  });
  for await (const chunk of stream) {
    unparsedBytes += chunk.length;
    scanner.feed(chunk);
    yield Buffer.concat(writes.splice(0));
  }
  if ((unparsedBytes !== 0 || transaction !== undefined) && !wasTruncated())
    throw new RangeError('the replication stream ends within a command');
}

/** Parses one command, and returns its name. */
function* readCommand(input: Scanner): Grammar<string> {
  let name: string | undefined;
  for (let args = yield* readLength('*'); args > 0; args -= 1) {
    for (let left = yield* readLength('$'); left > 0; left -= sliceBytes) yield Math.min(left, sliceBytes);
    name ??= input.bytes.toString('latin1');
    yield Token.byte;
    yield Token.byte;
  }
  return name ?? '';
}

function* readLength(prefix: string): Grammar<number> {
  if ((yield Token.byte) !== prefix.charCodeAt(0))
    throw new RangeError('the replication stream holds no command');
  let value = 0;
  for (let byte = yield Token.byte; byte !== carriageReturn; byte = yield Token.byte)
    value = value * 10 + byte - zero;
  yield Token.byte;
  return value;
}
