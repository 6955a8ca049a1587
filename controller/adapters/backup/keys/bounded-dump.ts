import type { BulkCommand, BulkReply } from '../../../ports/direct-client.ts';

/** Redis answers nobody while it serializes or loads a value. A key with this much memory takes it about 0.1 s. */
export const maxKeyBytes = 32_000_000;
/** One request reads no further key once its keys have this much memory. */
const requestBytes = 4_000_000;

/** Takes the place of a payload: the key exists, but is too large to read, or its size is unknown. */
export const unread = Symbol('unread');
/** A payload, null for a missing key, or an error reply. */
export type Dump = BulkReply | typeof unread;

export const isRefusal = (reply: Dump | undefined): reply is `-${string}` =>
  typeof reply === 'string' && reply[0] === '-';

export interface Server {
  send(commands: readonly BulkCommand[]): Promise<BulkReply[]>;
  /** The memory of all its keys together. */
  datasetBytes(): Promise<number>;
}

/**
 * Measures and dumps each key in one step, so that none can grow in between. The default of MEMORY USAGE samples five
 * elements, and may miss a huge one. It only shows that the key has few enough elements to measure them all.
 */
const script = `
local limit, budget, replies = ${maxKeyBytes}, ${requestBytes}, {}
for index, key in ipairs(KEYS) do
  local bytes = redis.call('MEMORY', 'USAGE', key) or 0
  if bytes > 0 and bytes <= limit then bytes = redis.call('MEMORY', 'USAGE', key, 'SAMPLES', '0') end
  replies[index] = bytes > limit and bytes or redis.call('DUMP', key)
  budget = budget - bytes
  if budget <= 0 then break end
end
return replies`;

/** Reads the first of the keys, at least one. Returns undefined if the server refuses this method. */
type Method = (server: Server, keys: readonly Buffer[]) => Promise<Dump[] | undefined>;

const byScript =
  (command: string): Method =>
  async (server, keys) => {
    const [header, ...replies] = await server.send([[command, script, String(keys.length), ...keys]]);
    return isRefusal(header)
      ? undefined
      : replies.map((reply) => (typeof reply === 'string' ? unread : reply));
  };

/** Parses an integer reply. That for a missing key counts as 0. */
export const integerOf = (reply: BulkReply | undefined): number => Number(reply?.slice(1) ?? 0);

/** For a user who may not run scripts. It takes the script's steps in separate requests. */
const byMeasuring: Method = async (server, keys) => {
  const estimates = await server.send(keys.map((key) => ['MEMORY', 'USAGE', key]));
  if (estimates.some(isRefusal)) return undefined;
  const askAboutSmall = async (sizes: readonly number[], command: (key: Buffer) => BulkCommand) => {
    const isSmall = withinBudget(sizes).map((bytes) => bytes <= maxKeyBytes);
    const replies = (await server.send(keys.filter((_, at) => isSmall[at]).map(command))).values();
    return isSmall.map((small): Dump => (small ? (replies.next().value ?? null) : unread));
  };
  const sizes = await askAboutSmall(estimates.map(integerOf), (key) => [
    'MEMORY',
    'USAGE',
    key,
    'SAMPLES',
    '0',
  ]);
  return askAboutSmall(
    sizes.map((size) => (size === unread ? Number.POSITIVE_INFINITY : integerOf(size))),
    (key) => ['DUMP', key],
  );
};

function withinBudget(sizes: readonly number[]): readonly number[] {
  let total = 0;
  const last = sizes.findIndex((bytes) => {
    total += bytes;
    return total >= requestBytes;
  });
  return last < 0 ? sizes : sizes.slice(0, last + 1);
}

/** For a user who may not measure a key. No key is too large if all of them together are not. */
async function unmeasured(server: Server, keys: readonly Buffer[]): Promise<Dump[]> {
  if ((await server.datasetBytes()) <= maxKeyBytes) return server.send(keys.map((key) => ['DUMP', key]));
  const replies = await server.send(keys.map((key) => ['EXISTS', key]));
  return replies.map((reply) => (isRefusal(reply) ? reply : reply === ':0' ? null : unread));
}

/** Runs DUMP on a server that has clients, without stalling it, by the best method that the user is allowed. */
export class BoundedDump {
  /** Redis 6.2 has no EVAL_RO. */
  readonly #methods = [byScript('EVAL_RO'), byScript('EVAL'), byMeasuring];

  /** False once the server has refused to tell the size of a key. */
  get canMeasure(): boolean {
    return this.#methods.length > 0;
  }

  /** Reads as many of the keys as one request may, from the first on. Call it again for the others. */
  async first(server: Server, keys: readonly Buffer[]): Promise<Dump[]> {
    const [method] = this.#methods;
    if (method === undefined) return unmeasured(server, keys);
    const dumps = await method(server, keys);
    if (dumps !== undefined) return dumps;
    this.#methods.shift();
    return this.first(server, keys);
  }
}
