import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import type { NodeStatus, Status } from '../../../crd/status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import { analysisTable } from '../../../reconcilers/primary/analysis.ts';
import { formatBytes } from '../../../reconcilers/report/quantities.ts';
import type { GroupView } from './group-view.ts';

export type MoveKind = 'switchover' | 'failover';

/** A move is a switchover only while the primary is known to be alive. `reason` is that of its analysis. */
const moveKindFor = (reason: string | undefined): MoveKind =>
  analysisTable.some((row) => row.reason === reason && row.verdict === 'alive') ? 'switchover' : 'failover';

export const moveKind = ({ decision }: GroupView): MoveKind => moveKindFor(decision.verdict.analysis?.reason);

const hasPrograms = ({ units }: FailoverGroupSpec): boolean => units.some(({ name }) => !isAddressUnit(name));
const reconnectCost = (to: string): string => `Clients have to reconnect, to ${to}.`;

/** Says what it costs to make `to` the primary now, a sentence or two for each cost. */
export function moveCosts(view: GroupView, to: string): string[] {
  const { spec } = view.situation;
  const from = view.decision.verdict.current ?? 'the old primary';
  if (moveKind(view) === 'failover') return failoverCosts(spec, from, to, knownGap(view, to));
  return [
    `Writes pause until ${to} has caught up with ${from}, so none is lost.`,
    ...(hasPrograms(spec)
      ? [`The programs stop on ${from}, and are down until they have started on ${to}.`]
      : []),
    reconnectCost(to),
  ];
}

/** Like `moveCosts`, for a command that has no probe. undefined unless status shows that the move is a failover. */
export function recordedFailoverCosts(
  spec: FailoverGroupSpec,
  status: Status,
  to: string,
): string[] | undefined {
  const { currentPrimary: from, nodes = [] } = status;
  const available = conditionOf(status, 'PrimaryAvailable');
  const isFailover = available?.status === 'False' && moveKindFor(available.reason) === 'failover';
  if (from === undefined || from === to || !isFailover) return undefined;
  const recorded = nodes.find(({ name }) => name === to);
  return failoverCosts(spec, from, to, recordedGap(from, to, recorded));
}

function failoverCosts(spec: FailoverGroupSpec, from: string, to: string, gap: readonly string[]): string[] {
  return [
    `This is a failover, because ${from} is not working as the primary. Any writes that ${from} accepted and ${to} has not received will be lost.`,
    ...gap,
    ...(hasPrograms(spec) ? [`The programs start on ${to}.`] : []),
    reconnectCost(to),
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
  return recordedGap(from, to, recorded);
}

const recordedGap = (from: string, to: string, recorded: NodeStatus | undefined): string[] =>
  recorded?.inSync === true ? [] : [`${to} was not in sync when ${from} was last seen.`];
