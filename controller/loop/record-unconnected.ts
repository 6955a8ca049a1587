import { afterDeliveries, withNotices } from '../../reconcilers/notices/with-notices.ts';
import type { Finding } from '../../reconcilers/reasons.ts';
import { isWorthWriting } from '../../reconcilers/report/is-worth-writing.ts';
import { unconnectedStatus } from '../../reconcilers/report/unconnected.ts';
import type { Clock } from '../ports/clock.ts';
import type { NotifierPort } from '../ports/notifier.ts';
import type { StoredGroup, StorePort } from '../ports/store.ts';

interface Recording {
  readonly store: StorePort;
  readonly clock: Clock;
  readonly notifier?: NotifierPort;
}

/** Writes into status why the controller makes no pass, since operators look there. Resolves with whether status says so. */
export async function recordUnconnected(
  { store, clock, notifier }: Recording,
  stored: StoredGroup,
  problem: Finding,
): Promise<boolean> {
  const { group, commandOptions } = stored;
  const [generation, now] = [group.metadata.generation ?? 0, clock.now()];
  const { spec } = group;
  const known = afterDeliveries({ spec, status: stored.status, now }, notifier?.take(stored));
  const status = withNotices(
    { spec, status: stored.status, now, ...(commandOptions === undefined ? {} : { commandOptions }) },
    unconnectedStatus(known, problem, { generation, now }),
  );
  if (!isWorthWriting(stored.status, status)) return true;
  return (await store.writeStatus(stored.key, status, stored.version)).kind === 'done';
}
