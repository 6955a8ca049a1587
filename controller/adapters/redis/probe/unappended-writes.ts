import type { RedisView, ServerView } from '../../../../reconcilers/facts/observation.ts';
import { isRedis6, mayBeOverhead } from '../../../../reconcilers/lineage/history.ts';
import type { InfoFields } from './info.ts';

/**
 * Redis 6.2 appends nothing to its old AOF while it writes a first one, as after a full resync. This adds those writes
 * to `aofBytes`, as later versions do. After a restart from the old file the size is then lower, which shows the loss.
 */
export class UnappendedWrites {
  #previousView: ServerView | undefined;
  #bytes = 0;

  countedIn(view: RedisView, info: InfoFields): RedisView {
    if (view.state !== 'answers' || !isRedis6(view)) return view;
    const before = this.#previousView;
    this.#previousView = view;
    const isSameStream = before?.runId === view.runId && before.replicationId === view.replicationId;
    const isRewriting = info.get('aof_rewrite_in_progress') === '1';
    this.#bytes = isSameStream && isRewriting ? this.#bytes + unappendedBytes(before, view) : 0;
    const { aofBytes } = view;
    return aofBytes === undefined || this.#bytes === 0 ? view : { ...view, aofBytes: aofBytes + this.#bytes };
  }
}

/** Returns how many bytes of writes entered the replication stream between two probes, but not the AOF. */
function unappendedBytes(before: ServerView, after: ServerView): number {
  if (before.aofBytes === undefined || after.aofBytes === undefined) return 0;
  const appended = after.aofBytes - before.aofBytes;
  const missingBytes = after.offset - before.offset - appended;
  if (appended < 0 || missingBytes <= 0) return 0;
  // The AOF has grown. The stream also carries PING and REPLCONF GETACK, so a gap that fits their sizes is no write.
  if (appended > 0) return mayBeOverhead(missingBytes) ? 0 : missingBytes;
  // The AOF has not grown, so the gap counts as writes if the data has changed.
  return after.unsavedChanges === before.unsavedChanges ? 0 : missingBytes;
}
