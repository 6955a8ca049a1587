import { join } from 'node:path';
import type { HostCopy } from '../../reconcilers/facts/observation.ts';
import { newestListed, oldestListed } from '../../reconcilers/facts/replication/kept-copies.ts';

/**
 * Reads a line of the index that a host keeps beside its copies. deploy/understudy-node writes the same format:
 * `BYTES EPOCH HISTORY OFFSET TIME NAME`. HISTORY and TIME are `-` for copies that are older than the index.
 */
export function copyOfLine(line: string, folder = ''): HostCopy | undefined {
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

/** The snapshots that a probe reports, of all in an index. Only those are checked with `exists`. */
export function listedCopies(
  index: readonly HostCopy[],
  exists: (copy: HostCopy) => boolean = () => true,
): { readonly copies: readonly HostCopy[]; readonly unlistedCopies?: number } {
  const newest: HostCopy[] = [];
  const rest: HostCopy[] = [];
  for (const copy of index)
    if (newest.length === newestListed) rest.push(copy);
    else if (exists(copy)) newest.push(copy);
  const copies = [...newest, ...rest.slice(-oldestListed).filter(exists)];
  return rest.length > oldestListed ? { copies, unlistedCopies: rest.length - oldestListed } : { copies };
}
