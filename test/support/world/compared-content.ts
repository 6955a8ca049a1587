import { pairOf } from '../../../controller/loop/pass/pollers/content-poller.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { Observation } from '../../../reconcilers/facts/observation.ts';
import type { ContentComparison } from '../../../reconcilers/lineage/content.ts';

/** The comparisons of a world whose data sets are so small that each is done within the probe. */
export function comparedContent(
  contentOf: (name: string) => { readonly log: readonly number[]; readonly offset: number },
  nodes: ReadonlyMap<string, GroupNode>,
  seen: Observation,
): Pick<Observation, 'comparisons'> {
  const comparisons = seen.nodes.flatMap((node): ContentComparison[] => {
    const pair = pairOf(node, { seen, nodes, ledger: [] });
    if (pair === undefined) return [];
    const { replica, primary, isPromoted } = pair;
    const [own, theirs] = [contentOf(replica), contentOf(primary)];
    if (!isPromoted && own.log.join() === theirs.log.join()) return [{ replica, primary, state: 'equal' }];
    return [{ replica, primary, state: 'different', isPrimaryUnchanged: theirs.offset === 0 }];
  });
  return comparisons.length === 0 ? {} : { comparisons };
}
