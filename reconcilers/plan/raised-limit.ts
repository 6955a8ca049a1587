/**
 * Raises the `maxmemory` of a standby before its promotion. A replica ignores that limit, and holds whatever its
 * primary does. As a primary it would at once evict the excess, or refuse writes.
 */
import type { ServerView } from '../facts/observation.ts';
import { isFull, loadOf } from './settings/setting-costs.ts';

/** If the old primary had no limit, the data gets this much room. The standby's machine may be the smaller one. */
const headroom = 1.25;

/** The limit that the server needs in place of a primary with `primaryLimit`, or undefined if its own will do. */
export function raisedLimit(view: ServerView, primaryLimit: number | undefined): number | undefined {
  const { usedBytes, limitBytes } = loadOf(view, undefined);
  if (!isFull(usedBytes, limitBytes)) return undefined;
  // A cache that is full on both nodes keeps its limit, or that would grow with each failover.
  const needed = primaryLimit ?? Math.ceil(usedBytes * headroom);
  return needed > limitBytes ? needed : undefined;
}
