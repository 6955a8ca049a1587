/** The whole data set of a Redis at one moment, in the format of its snapshots. */
export interface RdbStream {
  /** The replication history of the data, and how far it had come. */
  readonly replicationId: string;
  readonly offset: number;
  /** Must be read to its end, or left: either closes the connection. */
  readonly content: AsyncIterable<Buffer>;
  /** For a reader that may fail before it has begun. */
  readonly close?: () => void;
}

/** So many bytes of a replication stream, after this position. */
export interface StreamRange extends Pick<RdbStream, 'replicationId' | 'offset'> {
  readonly bytes: number;
}
