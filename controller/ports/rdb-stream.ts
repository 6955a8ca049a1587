/** A Redis server's whole data set, streamed in RDB format. */
export interface RdbStream {
  readonly replicationId: string;
  readonly offset: number;
  /** Read it to its end, or break out of the loop: either closes the connection. */
  readonly content: AsyncIterable<Buffer>;
  /** Closes the connection, for a reader that fails before it has begun to read `content`. */
  readonly close?: () => void;
}

/** A part of the replication stream: `bytes` bytes after `offset`. */
export interface StreamRange extends Pick<RdbStream, 'replicationId' | 'offset'> {
  readonly bytes: number;
}
