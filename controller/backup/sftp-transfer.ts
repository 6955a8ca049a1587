import { promisify } from 'node:util';
import type { SFTPWrapper } from 'ssh2';
import { inBlocks } from './chunks.ts';

/** For servers other than OpenSSH, ssh2 splits a larger request and sends the parts one by one. */
const blockBytes = 31_744;
const mostRequests = 128;
/** A request that takes longer, in ms, is queueing on the link, where it would delay the session's keepalives. */
const congestedMs = 500;

/** Keeps many requests in flight, since ssh2's own streams wait a round trip for each block. Results come in order. */
async function* pipelined<T, R>(
  items: AsyncIterable<T> | Iterable<T>,
  request: (item: T) => Promise<R>,
): AsyncGenerator<R> {
  const pending: Promise<R>[] = [];
  let window = 1;
  for await (const item of items) {
    const sentAt = performance.now();
    const reply = request(item);
    reply.then(
      () => {
        const step = Math.floor(Math.log2(congestedMs / (performance.now() - sentAt)));
        window = Math.max(1, Math.min(mostRequests, window + step));
      },
      // It is thrown below, in its turn.
      () => undefined,
    );
    pending.push(reply);
    while (pending.length >= window) yield await (pending.shift() as Promise<R>);
  }
  for (const reply of pending) yield await reply;
}

const silenceMs = 60_000;

/** ssh2 never answers a request that is made after the connection has closed. */
export function answered<T>(request: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`no reply for ${silenceMs / 1000} s`)), silenceMs);
    void request.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Creates a read-only file. */
export async function upload(
  files: SFTPWrapper,
  path: string,
  content: AsyncIterable<Buffer>,
): Promise<void> {
  const file = await open(files, path, 'w');
  const write = promisify(files.write.bind(files));
  let position = 0;
  const send = (block: Buffer): Promise<void> => {
    position += block.length;
    return answered(write(file, block, 0, block.length, position - block.length));
  };
  for await (const _written of pipelined(inBlocks(content, blockBytes), send));
  await answered(
    Promise.all([promisify(files.fchmod.bind(files))(file, 0o400), promisify(files.close.bind(files))(file)]),
  );
}

export async function* download(files: SFTPWrapper, path: string): AsyncGenerator<Buffer> {
  const [file, { size }] = await Promise.all([
    open(files, path, 'r'),
    answered(promisify(files.stat.bind(files))(path)),
  ]);
  const read = promisify(files.read.bind(files));
  const blockAt = async (position: number): Promise<Buffer> => {
    const block = Buffer.allocUnsafe(Math.min(blockBytes, size - position));
    // A server may return less than was requested.
    for (let filled = 0; filled < block.length; ) {
      const count = await answered(read(file, block, filled, block.length - filled, position + filled));
      if (count === 0) throw new Error('the file was truncated during the download');
      filled += count;
    }
    return block;
  };
  try {
    yield* pipelined(
      Array.from({ length: Math.ceil(size / blockBytes) }, (_, index) => index * blockBytes),
      blockAt,
    );
  } finally {
    files.close(file, () => undefined);
  }
}

const open = (files: SFTPWrapper, path: string, flag: 'r' | 'w'): Promise<Buffer> =>
  answered(
    new Promise((resolve, reject) =>
      files.open(path, flag, { mode: 0o600 }, (cause, file) => (cause ? reject(cause) : resolve(file))),
    ),
  );
