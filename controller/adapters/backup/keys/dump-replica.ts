import { forCount, plural } from '../../../../crd/plural.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { RdbStream } from '../../../ports/rdb-stream.ts';
import { parseInfo, positionOfInfo, version } from '../../redis/probe/info.ts';
import { Opcode } from '../rdb/read-rdb.ts';
import { footerBytes, fromPayload } from '../rdb/stored-value.ts';
import { rdbDatabase, rdbEntry, rdbFile, rdbHeader } from '../rdb/write-rdb.ts';
import { LiveKeys } from './live-keys.ts';

/** The RDB version of Redis 6.2. Later servers report theirs in FUNCTION DUMP. */
const redis6RdbVersion = 9;
/** What PTTL and PEXPIRETIME return. */
const [noExpiry, noKey] = [-1, -2];
/**
 * How many keys to remember for deduplication. When its table shrinks, SCAN repeats only the bucket it returned last.
 */
const rememberedKeys = 4_096;

interface State extends Omit<RdbStream, 'content'> {
  /** The number of keys without a TTL, by database. */
  readonly counts: ReadonlyMap<number, number>;
}

/**
 * Builds an RDB file with SCAN and DUMP from a replica whose link is down, since it refuses PSYNC. It
 * receives no writes, so the file is consistent; the stream fails at its end if the data changed after all.
 * Memory holds one batch of values.
 */
export async function dumpReplica(
  node: Pick<GroupNode, 'direct' | 'bulk'>,
  { runId, signal }: { readonly runId: string; readonly signal: AbortSignal },
): Promise<RdbStream> {
  const keys = new LiveKeys(node, signal);
  try {
    const start = await readState(keys, runId);
    const { replicationId, offset } = start;
    return { replicationId, offset, content: rdbFile(rdbParts(keys, runId, start)) };
  } catch (cause) {
    keys.close();
    throw cause;
  }
}

async function readState(keys: LiveKeys, runId: string): Promise<State> {
  const counts = await keys.open(runId);
  const position = positionOfInfo(parseInfo(String(await query(keys, 'INFO', 'default'))));
  if (position?.role !== 'replica') throw new Error('it is no longer a replica');
  return { replicationId: position.replicationId, offset: position.offset, counts };
}

const fingerprintOf = ({ replicationId, offset, counts }: State): string =>
  [replicationId, offset, ...[...counts].filter(([, count]) => count > 0)].join(' ');

async function* rdbParts(keys: LiveKeys, runId: string, start: State): AsyncGenerator<readonly Buffer[]> {
  try {
    yield await headerAndFunctions(keys);
    for (const [database, count] of start.counts) {
      await keys.select(database);
      yield rdbDatabase(database);
      const written = yield* entriesOf(keys);
      // Redis refuses to load a file that has a key twice.
      if (written !== count)
        throw new Error(
          `database ${database} has ${plural(count, 'key')}, but ${written} ${forCount(written, 'was', 'were')} read`,
        );
    }
    if (fingerprintOf(await readState(keys, runId)) !== fingerprintOf(start))
      throw new Error('its data changed while it was read');
  } finally {
    keys.close();
  }
}

async function headerAndFunctions(keys: LiveKeys): Promise<Buffer[]> {
  const server = version(parseInfo(String(await query(keys, 'INFO', 'server'))));
  const [flavor = 'Redis', writer = ''] = server.version?.split(' ') ?? [];
  if (writer.startsWith('6.')) return rdbHeader(flavor, writer, redis6RdbVersion);
  // FUNCTION DUMP encodes the libraries as an RDB file does, so only its footer has to be cut off.
  const functions = await query(keys, 'FUNCTION', 'DUMP');
  return [...rdbHeader(flavor, writer, fromPayload(functions).version), functions.subarray(0, -footerBytes)];
}

/** Yields the keys of the selected database as RDB entries. Returns how many have no TTL. */
async function* entriesOf(keys: LiveKeys): AsyncGenerator<readonly Buffer[], number> {
  let keysWithoutTtl = 0;
  for await (const names of withoutRepeats(keys.scan())) {
    const { payloads, expiries } = await keys.values(names);
    yield names.flatMap((key, at) => {
      const [payload, expiry = noKey] = [payloads[at], expiries[at]];
      // The key has expired since the scan.
      if (!(payload instanceof Buffer) || expiry === noKey) return [];
      const value = fromPayload(payload);
      if (value.type >= Opcode.lowest) throw new Error(`a value has the unknown format ${value.type}`);
      if (expiry === noExpiry) keysWithoutTtl += 1;
      return rdbEntry({ ...value, key, expiresAt: expiry === noExpiry ? undefined : BigInt(expiry) });
    });
  }
  return keysWithoutTtl;
}

async function* withoutRepeats(batches: AsyncIterable<readonly Buffer[]>): AsyncGenerator<Buffer[]> {
  let [older, recent] = [new Set<string>(), new Set<string>()];
  for await (const batch of batches) {
    if (recent.size >= rememberedKeys) [older, recent] = [recent, new Set()];
    const newKeys = batch.filter((key) => {
      const name = key.toString('latin1');
      const isRepeat = recent.has(name) || older.has(name);
      recent.add(name);
      return !isRepeat;
    });
    if (newKeys.length > 0) yield newKeys;
  }
}

async function query(keys: LiveKeys, command: string, argument: string): Promise<Buffer> {
  const [reply] = await keys.read(command, [Buffer.from(argument)]);
  if (reply instanceof Buffer) return reply;
  throw new Error(`${command} ${argument} gave an unexpected reply`);
}
