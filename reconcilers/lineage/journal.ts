import type { History } from './history.ts';

type Position = Pick<History, 'replicationId' | 'offset'>;

/** Its position is that of the process once it had loaded its files. */
interface Start extends Position {
  readonly event: 'start';
  readonly runId: string;
  /** It has loaded the very files that the entry before this one, a clean stop, left. */
  readonly isClean: boolean;
  /** The position in the header of the RDB that it has loaded. */
  readonly header?: Position;
}

/** Its position was read just before the stop, so the files may have more of that history. */
interface Stop extends Position {
  readonly event: 'stop';
  readonly role: 'primary' | 'replica';
  /** Redis saved everything, and exited in order. */
  readonly isClean: boolean;
}

/** Its position is the new replication ID, and the last offset that this shares with the previous one. */
interface Promotion extends Position {
  readonly event: 'promotion';
  readonly previousReplicationId: string;
}

/** What a node has noted of its own Redis, oldest first (docs/design/start-hook.md#the-journal). */
export type Journal = readonly (Start | Stop | Promotion)[];
