/** How the data of a simulated replica differs from what its offset claims, and the counters that Redis shows of that. */
export interface SimIntegrity {
  /** It lacks the command that clients write with. */
  readonly rejectsWrites: boolean;
  /** Absent where versions play no part. */
  readonly version?: string;
  /** The truth, which no controller sees. It lasts until a full resync. */
  readonly damage: 'none' | 'droppedWrites' | 'emptied';
  readonly errorReplies: number;
  readonly fullResyncs: number;
  readonly backlogStart: number;
}

export const intact: SimIntegrity = {
  rejectsWrites: false,
  damage: 'none',
  errorReplies: 0,
  fullResyncs: 0,
  backlogStart: 1,
};

interface Holder {
  integrity: SimIntegrity;
}

export function changeIntegrity(server: Holder, change: Partial<SimIntegrity>): void {
  server.integrity = { ...server.integrity, ...change };
}

/** The replica's offset has advanced over new writes. */
export function receivedWrites(replica: Holder): void {
  const { rejectsWrites, errorReplies } = replica.integrity;
  if (rejectsWrites) changeIntegrity(replica, { damage: 'droppedWrites', errorReplies: errorReplies + 1 });
}

export function resynced(replica: Holder, source: Holder, offset: number): void {
  changeIntegrity(replica, { damage: 'none', backlogStart: offset + 1 });
  changeIntegrity(source, { fullResyncs: source.integrity.fullResyncs + 1 });
}

export const resetCounters = (server: Holder): void =>
  changeIntegrity(server, { errorReplies: 0, fullResyncs: 0 });

/** The fields of a probe. Dropped writes change existing keys, so key counts do not show them. */
export function integrityView({
  integrity: { errorReplies, fullResyncs, backlogStart, damage, version },
}: Holder): object {
  return {
    errorReplies,
    fullResyncs,
    backlogStart,
    ...(version !== undefined && { version }),
    ...(damage === 'emptied' && { keys: 0, resyncFailed: true }),
  };
}
