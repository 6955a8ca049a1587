import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import { formatBytes } from '../../../reconcilers/report/quantities.ts';
import type { GroupView } from './group-view.ts';

export type MoveKind = 'switchover' | 'failover';

/** A request to move the primary is a switchover only while that primary is known to work. */
export const moveKind = ({ decision }: GroupView): MoveKind =>
  decision.verdict.analysis?.verdict === 'alive' ? 'switchover' : 'failover';

/** Says what it costs to make `to` the primary now, a sentence or two for each cost. */
export function moveCosts(view: GroupView, to: string): string[] {
  const from = view.decision.verdict.current ?? 'the old primary';
  const hasPrograms = view.situation.spec.units.some(({ name }) => !isAddressUnit(name));
  const clients = `Clients have to reconnect, to ${to}.`;
  if (moveKind(view) === 'switchover')
    return [
      `Writes pause until ${to} has caught up with ${from}, so none is lost.`,
      ...(hasPrograms
        ? [`The programs stop on ${from}, and are down until they have started on ${to}.`]
        : []),
      clients,
    ];
  return [
    `This is a failover, because ${from} is not working as the primary. Any writes that ${from} accepted and ${to} has not received will be lost.`,
    ...knownGap(view, to),
    ...(hasPrograms ? [`The programs start on ${to}.`] : []),
    clients,
  ];
}

/** What the last probes of the old primary show to be missing on `to`. */
function knownGap({ situation, decision }: GroupView, to: string): string[] {
  const from = decision.verdict.current;
  if (from === undefined) return [];
  const group = derive(situation);
  const [{ lastSeen }, { replica, recorded }] = [nodeOf(group, from), nodeOf(group, to)];
  const isComparable = lastSeen !== undefined && lastSeen.replicationId === replica?.replicationId;
  const bytes = isComparable ? lastSeen.offset - replica.offset : 0;
  if (bytes > 0) return [`${to} lacks at least ${formatBytes(bytes)} of the replication stream of ${from}.`];
  return recorded?.inSync === true ? [] : [`${to} was not in sync when ${from} was last seen.`];
}
