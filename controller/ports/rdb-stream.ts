/** The whole data set of a Redis at one moment, in the format of its snapshots. */
export interface RdbStream {
  /** The replication ID and offset of the data. */
  readonly replicationId: string;
  readonly offset: number;
  /** Read it to its end, or break out of the loop: either closes the connection. */
  readonly content: AsyncIterable<Buffer>;
  /** Closes the connection, for a reader that fails before it has begun to read `content`. */
  readonly close?: () => void;
}

/** So many bytes of a replication stream, after this position. */
export interface StreamRange extends Pick<RdbStream, 'replicationId' | 'offset'> {
  readonly bytes: number;
}
