import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { serversOf } from '../../adapters/stores/file/state-dir.ts';

/** Returns a function that finds the first of these groups that has a Redis in common with another group. */
export function firstSharingRedis(
  groups: readonly FailoverGroup[],
): (group: FailoverGroup) => FailoverGroup | undefined {
  const uses = groups.flatMap((group, at) => serversOf(group).map((server) => ({ server, group, at })));
  const usesOf = Map.groupBy(uses, ({ server }) => server);
  return (group) =>
    serversOf(group)
      .flatMap((server) => usesOf.get(server)?.find((use) => use.group !== group) ?? [])
      .sort((one, other) => one.at - other.at)[0]?.group;
}
