import type { GroupFeed, ListedGroup } from './group-feed.ts';
import type { PageView } from './page-view.ts';

export interface StateSource {
  readonly feed: GroupFeed;
  /** The keys of the stored groups, including those that have not been probed yet. */
  readonly storedKeys: () => readonly string[];
  readonly whyNotReady: () => string | undefined;
}

/** What a browser shows at one address. */
export interface PageState {
  /** The group that the address stands for. The browser stays with it from then on. */
  readonly group?: string | undefined;
  readonly view?: PageView | undefined;
  /** Why there is nothing to show. */
  readonly absence?: string;
  readonly groups: readonly ListedGroup[];
}

/** `asked`: the group that the address names, if any. */
export function pageState(source: StateSource, asked: string | undefined): PageState {
  const groups = source.feed.list();
  const keys = [...new Set([...groups.map(({ key }) => key), ...source.storedKeys()])];
  const group = asked ?? keys[0];
  const view = group === undefined ? undefined : source.feed.view(group);
  return { group, groups, ...(view === undefined ? { absence: absenceOf(source, keys, group) } : { view }) };
}

function absenceOf({ whyNotReady }: StateSource, keys: readonly string[], group: string | undefined): string {
  if (group !== undefined && keys.includes(group)) return `Waiting for the first probe of ${group}.`;
  const why = whyNotReady();
  if (why !== undefined) return `The controller is not ready: ${why}.`;
  return group === undefined
    ? 'This controller manages no groups.'
    : `This controller has no group named "${group}".`;
}
