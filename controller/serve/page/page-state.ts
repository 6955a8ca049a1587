import type { GroupFeed } from './group-feed.ts';
import { type GroupRow, worstFirst } from './overview.ts';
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
  /** The overview, which stands in place of a group. */
  readonly rows?: readonly GroupRow[];
  readonly hasOtherGroups?: boolean;
}

/** `query` names a `group`, or asks for the `overview`. With neither, it means the only group, or else the overview. */
export function pageState(source: StateSource, query: URLSearchParams): PageState {
  const { feed } = source;
  const keys = [...new Set([...feed.keys(), ...source.storedKeys()])];
  const group = query.get('group') ?? (keys.length === 1 && !query.has('overview') ? keys[0] : undefined);
  if (group === undefined && keys.length > 0)
    return { rows: keys.map((key) => feed.row(key)).sort(worstFirst) };
  const view = group === undefined ? undefined : feed.view(group);
  const content = view === undefined ? { absence: absenceOf(source, keys, group) } : { view };
  return { group, hasOtherGroups: keys.some((key) => key !== group), ...content };
}

function absenceOf({ whyNotReady }: StateSource, keys: readonly string[], group: string | undefined): string {
  if (group !== undefined && keys.includes(group)) return `Waiting for the first probe of ${group}.`;
  const why = whyNotReady();
  if (why !== undefined) return `The controller is not ready: ${why}.`;
  return group === undefined
    ? 'This controller manages no groups.'
    : `This controller has no group named "${group}".`;
}
