/** A reply in the Redis protocol (RESP). https://redis.io/docs/latest/develop/reference/protocol-spec/ */
export type Reply =
  | string
  | number
  | null
  | readonly Reply[]
  | { readonly plain: string }
  /** A string that may be missing. In RESP2 that differs from `null`, which is a missing list. */
  | { readonly optional: string | undefined }
  | { readonly error: string }
  /** A map in RESP3; in RESP2 names and values in turn. */
  | { readonly fields: Readonly<Record<string, Reply>> }
  /** A push message; in RESP2 an ordinary list. */
  | { readonly push: readonly Reply[] };

export type Protocol = 2 | 3;

export function encodeReply(reply: Reply, protocol: Protocol): string {
  if (reply === null) return protocol === 3 ? '_\r\n' : '*-1\r\n';
  if (typeof reply === 'number') return `:${reply}\r\n`;
  if (typeof reply === 'string') return `$${Buffer.byteLength(reply)}\r\n${reply}\r\n`;
  const encode = (replies: readonly Reply[]): string =>
    replies.map((one) => encodeReply(one, protocol)).join('');
  if (isList(reply)) return `*${reply.length}\r\n${encode(reply)}`;
  if ('plain' in reply) return `+${reply.plain}\r\n`;
  if ('optional' in reply)
    return reply.optional === undefined && protocol === 2
      ? '$-1\r\n'
      : encodeReply(reply.optional ?? null, protocol);
  if ('error' in reply) return `-${reply.error.replaceAll(/[\r\n]+/g, ' ')}\r\n`;
  if ('push' in reply) return `${protocol === 3 ? '>' : '*'}${reply.push.length}\r\n${encode(reply.push)}`;
  const fields = Object.entries(reply.fields);
  const head = protocol === 3 ? `%${fields.length}` : `*${fields.length * 2}`;
  return `${head}\r\n${encode(fields.flat())}`;
}

/** Array.isArray does not narrow readonly arrays. */
const isList = (reply: Reply): reply is readonly Reply[] => Array.isArray(reply);
