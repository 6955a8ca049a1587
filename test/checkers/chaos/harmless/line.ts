import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';

export type Reply = string | null | Error | readonly Reply[];

/** A command has failed. The message is Redis's error code, or what became of the connection. */
export class Failure extends Error {}

export const disconnected = 'disconnected';
/** Longer (ms) than any annoyance holds a reply. */
const patienceMs = 30_000;

/** One RESP2 value and the position after it, or undefined while it is incomplete. */
function parse(text: string, at: number): readonly [Reply, number] | undefined {
  const end = text.indexOf('\r\n', at);
  if (end < 0) return undefined;
  const [type, head] = [text[at], text.slice(at + 1, end)];
  let next = end + 2;
  if (type === '-') return [new Failure(head.split(' ')[0]), next];
  if (type !== '$' && type !== '*') return [head, next];
  const length = Number(head);
  if (length < 0) return [null, next];
  if (type === '$')
    return text.length < next + length + 2 ? undefined : [text.slice(next, next + length), next + length + 2];
  const items: Reply[] = [];
  while (items.length < length) {
    const item = parse(text, next);
    if (item === undefined) return undefined;
    items.push(item[0]);
    next = item[1];
  }
  return [items, next];
}

/**
 * A bare connection to Redis, for one command at a time. Unlike a library it hides nothing: it neither retries nor sends
 * keepalives. Thousands of them are cheap.
 */
export class Line {
  /** Pub/Sub messages so far. */
  messages = 0;
  /** False as long as nobody has accepted the connection. */
  wasOpen = false;
  readonly #hear: ((message: Reply) => void) | undefined;
  readonly #socket: Socket;
  #unread = '';
  #answer: ((reply: Reply) => void) | undefined;

  constructor(options: TcpNetConnectOpts, hear?: (message: Reply) => void) {
    this.#hear = hear;
    this.#socket = connect({ ...options, noDelay: true }).setEncoding('latin1');
    this.#socket.on('connect', () => {
      this.wasOpen = true;
    });
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => this.#answer?.(new Failure(disconnected)));
    this.#socket.on('data', (text: string) => this.#read(text));
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  async call(...args: readonly string[]): Promise<Reply> {
    if (this.isClosed) throw new Failure(disconnected);
    const { promise, resolve } = Promise.withResolvers<Reply>();
    this.#answer = resolve;
    const timer = setTimeout(() => {
      resolve(new Failure('no reply'));
      this.close();
    }, patienceMs);
    this.#socket.write(`*${args.length}\r\n${args.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
    const reply = await promise;
    clearTimeout(timer);
    if (reply instanceof Error) throw reply;
    return reply;
  }

  close(): void {
    this.#socket.destroy();
  }

  #read(text: string): void {
    this.#unread += text;
    for (let found = parse(this.#unread, 0); found !== undefined; found = parse(this.#unread, 0)) {
      const [reply, next] = found;
      this.#unread = this.#unread.slice(next);
      if (Array.isArray(reply) && reply[0] === 'message') {
        this.messages += 1;
        this.#hear?.(reply[2]);
      } else this.#answer?.(reply);
    }
  }
}
