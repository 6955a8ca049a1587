import type { Status } from '../../../crd/status.ts';
import type { Data } from '../../support/node/history.ts';
import { missingFrom } from '../../support/node/history.ts';
import type { Server } from '../../support/node/server.ts';
import { isThere } from '../../support/node/server.ts';

/** Its history is the recorded one, or continues it. */
export function isLinked({ data, former }: Server, { primaryReplicationId: recorded }: Status): boolean {
  return data.segment.id === recorded || former?.id === recorded;
}

/**
 * Whether the primary came back with less data than the other node has, which then has the only rest of the lost data. After
 * two restarts between probes, nothing in Redis shows whether the primary has less. Then it counts as having less,
 * and all its data is copied first.
 */
export function isRescue(old: Server, held: Data, status: Status): boolean {
  if (!isThere(old)) return false;
  return missingFrom(old.data, held) > 0 || (old.role === 'primary' && !isLinked(old, status));
}
