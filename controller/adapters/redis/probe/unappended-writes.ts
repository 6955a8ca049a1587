import type { RedisView, ServerView } from '../../../../reconcilers/facts/observation.ts';
import { isRedis6, mayBeOverhead } from '../../../../reconcilers/lineage/history.ts';
import type { InfoFields } from './info.ts';

/**
 * Adds unappended writes to the AOF size of Redis 6.2, as later versions do, so that a restart from the old file shows as a
 * loss. While 6.2 writes its first AOF, as after a full resync, it silently appends nothing to the old one.
 */
export class UnappendedWrites {
  #before: ServerView | undefined;
  #bytes = 0;

  countedIn(view: RedisView, info: InfoFields): RedisView {
    if (view.state !== 'answers' || !isRedis6(view)) return view;
    const before = this.#before;
    this.#before = view;
    const isSame = before?.runId === view.runId && before.replicationId === view.replicationId;
    const isRewriting = info.get('aof_rewrite_in_progress') === '1';
    this.#bytes = isSame && isRewriting ? this.#bytes + unappended(before, view) : 0;
    const { aofBytes } = view;
    return aofBytes === undefined || this.#bytes === 0 ? view : { ...view, aofBytes: aofBytes + this.#bytes };
  }
}

/** By how much more the replication stream has grown than the file. */
function unappended(before: ServerView, after: ServerView): number {
  if (before.aofBytes === undefined || after.aofBytes === undefined) return 0;
  const appended = after.aofBytes - before.aofBytes;
  const rest = after.offset - before.offset - appended;
  if (appended < 0 || rest <= 0) return 0;
  if (appended > 0) return mayBeOverhead(rest) ? 0 : rest;
  return after.unsavedChanges === before.unsavedChanges ? 0 : rest;
}
