/** A binary-safe client that reads and writes any key. */
export interface DirectClient {
  /** Rejects with the server's refusal. */
  callBuffer(command: string, ...args: (string | Buffer | number)[]): Promise<unknown>;
  disconnect(): void;
}

/** Credentials of another user, since the controller's own may lack access to keys. */
export interface OtherLogin {
  readonly username: string;
  readonly password: string;
}

/** An argument whose `length` bytes are produced only when it is sent. */
export interface LazyArgument {
  readonly length: number;
  writeTo(target: Buffer, start: number): void;
}

/** A string argument has one byte for each character, as in latin1. */
export type BulkCommand = readonly (string | Buffer | LazyArgument)[];

/** A bulk string, null, or the reply's line with its type character, such as `+OK`, `:1` or `-ERR …`. */
export type BulkReply = Buffer | string | null;

/**
 * Pipelines commands. An array reply is its line, such as `*2`, and then its elements. It never reconnects or resends.
 */
export interface BulkClient {
  /** One call at a time. Rejects if the connection fails, which leaves the outcome unknown. */
  send(commands: Iterable<BulkCommand>): Promise<BulkReply[]>;
  close(): void;
}
