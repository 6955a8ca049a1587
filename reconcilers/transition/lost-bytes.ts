import type { LastSeen } from '../../crd/status.ts';
import { compare, extraBytesOf } from '../lineage/compare.ts';
import { missingBytes } from '../lineage/estimate.ts';
import type { History } from '../lineage/history.ts';
import { type Ledger, noLedger } from '../lineage/ledger.ts';

/** The part of an old primary's stream that the new primary never got. */
export interface LostBytes {
  readonly bytes: number;
  /** False: the old process died with its count, so there may be more. */
  readonly exact: boolean;
}

type WithFile = History & Pick<LastSeen, 'aofBytes' | 'idleFrom'>;

/**
 * Bytes that the old primary accepted and the new one never got. Exact if the old process is still alive. Otherwise counted
 * from the position where it was last seen, plus the growth of its append-only file since. The file contains no PINGs, but
 * the stream does, so that result is a lower bound.
 */
export function lostBytes(
  ledger: Ledger,
  lastSeen: WithFile,
  current: History,
  returned?: WithFile,
): LostBytes {
  const sameProcess = returned?.replicationId === lastSeen.replicationId;
  // Includes the previous history: the new primary may have branched off there, before the old one became primary.
  const offset = grownOffset(lastSeen, returned);
  const idleFrom = offset === lastSeen.offset ? lastSeen.idleFrom : undefined;
  const seen = missingBytes(ledger, { ...lastSeen, offset, idleFrom }, current) ?? 0;
  const own = returned === undefined ? undefined : compare(noLedger, returned, current);
  const bytes = Math.max(seen, own === undefined ? 0 : extraBytesOf(own));
  return { bytes, exact: sameProcess && own !== undefined && own.kind !== 'unknown' };
}

function grownOffset({ offset, aofBytes: before }: WithFile, returned: WithFile | undefined): number {
  const after = returned?.aofBytes;
  // A smaller file was rewritten meanwhile: its size says nothing.
  return before === undefined || after === undefined || after < before ? offset : offset + after - before;
}
