import { join } from 'node:path';
import type { HostCopy } from '../../../reconcilers/facts/observation.ts';
import { newestListed, oldestListed } from '../../../reconcilers/facts/replication/kept-copies.ts';

/**
 * Parses a line of a host's index of preserved snapshots. deploy/understudy-node writes the same format:
 * `BYTES EPOCH REPLID OFFSET TIME NAME`. REPLID and TIME are `-` for snapshots that are older than the index.
 */
export function parseIndexLine(line: string, folder = ''): HostCopy | undefined {
  const [, bytes, epoch, history, offset, time, name = ''] =
    /^(\d+) (\d+) (\S+) (\d+) (\S+) (\S.*)$/.exec(line) ?? [];
  if (history === undefined || time === undefined) return undefined;
  return {
    path: join(folder, name),
    bytes: Number(bytes),
    epoch: Number(epoch),
    ...(history === '-' ? {} : { replicationId: history }),
    offset: Number(offset),
    ...(time === '-' ? {} : { time }),
  };
}

/** Shortens a long index to its newest and oldest snapshots for a probe's report, and counts the omitted ones. */
export function listedCopies(index: readonly HostCopy[]): {
  readonly copies: readonly HostCopy[];
  readonly unlistedCopies?: number;
} {
  const unlistedCopies = index.length - newestListed - oldestListed;
  if (unlistedCopies <= 0) return { copies: index };
  return { copies: index.toSpliced(newestListed, unlistedCopies), unlistedCopies };
}

/** Splits snapshots into kept and surplus. The new one replaces only those that it contains. */
export function splitByRetention(
  made: HostCopy,
  older: readonly HostCopy[],
): { kept: HostCopy[]; surplus: HostCopy[] } {
  const isContained = (old: HostCopy): boolean =>
    old.replicationId === made.replicationId && old.offset <= made.offset;
  return { kept: [made, ...older.filter((old) => !isContained(old))], surplus: older.filter(isContained) };
}
