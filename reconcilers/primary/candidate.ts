/** Decides whether a node is eligible for promotion. `whyNotTakeOver` runs the list of `checks`. */

import { type Check, firstFinding } from '../checklist.ts';
import { failedRewrite, failedSave } from '../facts/causes/failed-save.ts';
import { sharedName } from '../facts/causes/shared-name.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { faultOn } from '../facts/internal.ts';
import { lastSeenOf, pastOf } from '../facts/last-seen.ts';
import type { ServerView } from '../facts/observation.ts';
import { missingUnit } from '../facts/programs/missing-unit.ts';
import { listedUnits } from '../facts/programs/removed-units.ts';
import { lastingReplicaStart } from '../facts/replication/replica-start.ts';
import { isSidelined } from '../facts/replication/restoring.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { pendingPowerOff } from '../fencing/fence-commands.ts';
import { whyNotSetUp } from '../fencing/units-set-up.ts';
import { historyOf } from '../lineage/history.ts';
import { canRescue, hasLostLeast } from '../lineage/ranking.ts';
import { verdictOn } from '../lineage/verdict.ts';
import { type Finding, Reason } from '../reasons.ts';
import { positionHandedTo, promotionOf } from '../transition/progress.ts';
import type { Candidacy, Succession } from './candidacy.ts';
import {
  drainedNode,
  lacksLostData,
  linkDown,
  neverInSync,
  notReplica,
  priorityZero,
  sidelinedNode,
  startsAsReplica,
  stillSyncing,
  stoppingNode,
  tooSmall,
  unreachableNode,
  unusableHost,
} from './candidate-wording.ts';
import { hasSavedWrites } from './clean-stop.ts';
import {
  appliedEveryWrite,
  hadRecentContact,
  isCloseBehind,
  wasNotEmptied,
  withGiveUpAdvice,
} from './enough-data.ts';
import { requestedPrimary } from './request.ts';
import { branchedOff, followsOlderData, isStale } from './stale-primary.ts';

const mayBePromoted: Check<Candidacy> = (candidacy) =>
  candidacy.node.isNeverPromoted ? priorityZero(candidacy) : undefined;

/** Rejects a node that would copy the old primary at its next start, and so lose every write since its promotion. */
const keepsRoleAtStart: Check<Candidacy> = (candidacy) => {
  const { group, node, from, planned, accepted, isStale, data } = candidacy;
  // With BestEffort, the operator has accepted that the old primary may do harm when it returns.
  if (group.spec.failover.fencing === 'BestEffort') return undefined;
  const { transition, failedAttempt } = group.status;
  // A refusal helps only before the node has accepted writes, and while the old primary may still have the data.
  const isDecided = [from.name, transition?.to, failedAttempt?.back].includes(node.name);
  if (isDecided || data.role === 'primary' || (isStale && !planned)) return undefined;
  // An operator may take the risk to end an outage.
  const isChosen = accepted || requestedPrimary(group, from.name) === node.name;
  if (isChosen && !planned && from.primary === undefined) return undefined;
  const start = lastingReplicaStart(group, node);
  return start && startsAsReplica(candidacy, start);
};

/** Clients find the primary by its host name, so they would write to both. */
const hasNoPrimaryTwin: Check<Candidacy> = ({ node, data }) =>
  data.twins?.some(({ isPrimary }) => isPrimary) ? sharedName(node) : undefined;

/** Refuses a switchover to a node that cannot save. In a failover, such a node takes over if it has the most data. */
// safeguard: data-before-disk
const diskWorks: Check<Candidacy> = ({ group, node, planned, data }) =>
  planned && data.diskFailing
    ? { reason: Reason.CandidateDiskFailing, ...failedSave(group.spec, node) }
    : undefined;

const aofWorks: Check<Candidacy> = ({ group, node, from, planned }) =>
  planned && from.data?.isAofRewriteFailing !== true ? failedRewrite(group.spec, node) : undefined;

const hasEnoughMemory: Check<Candidacy> = ({ group, node, from, planned }) =>
  planned ? tooSmallFor(node, from, group) : undefined;

/** Refuses a switchover to a node with a pending power-off. In a failover, such a node is better than none. */
const noPowerOffPending: Check<Candidacy> = ({ group, node, planned }) =>
  planned ? pendingPowerOff(group, node) : undefined;

/**
 * Rejects a node that is not a replica of the old primary. `accepted`: the operator has run `accept-data-of` for it.
 */
const followsPrimary: Check<Candidacy> = (candidacy) => {
  const { group, node, from, accepted, planned, data } = candidacy;
  // A switchover needs a replica, even if an operator has accepted the node's data.
  if ((accepted && !planned) || node.name === from.name || node.follows === from.name) return undefined;
  if (!planned && continuesFrom(group, data, from)) return undefined;
  const finding = notReplica(candidacy);
  // If the old primary is known to be off, offer `accept-data-of` to continue with this node's data.
  return !planned && from.off !== undefined && data.keys > 0 ? withGiveUpAdvice(candidacy, finding) : finding;
};

/** True if the node's replication stream continues the old primary's, as after a manual promotion when that died. */
function continuesFrom(group: GroupFacts, data: ServerView, { name, lastSeen }: NodeFacts): boolean {
  if (branchedOff(group.status, data, name)) return true;
  // If the old primary died right after its own promotion, only the position at which it was promoted is known.
  return [lastSeen, positionHandedTo(group, name), promotionOf(group, name)].some(
    (position) => position !== undefined && verdictOn(ledgerOf(group), data, position).by === 'history',
  );
}

/** If the primary has lost data in a restart, rejects a node that does not have that data either. */
const holdsWhatWasLost: Check<Candidacy> = (candidacy) => {
  const { planned, isStale: lost, rescues } = candidacy;
  return planned || !lost || rescues ? undefined : lacksLostData(candidacy);
};

const isNotSyncing: Check<Candidacy> = ({ node, data, rescues }) =>
  data.role === 'replica' && data.link === 'syncing' && !rescues ? stillSyncing(node) : undefined;

/** Rejects a replica that was never in sync, because it may have half a data set. A primary always has a whole one. */
const wasInSync: Check<Candidacy> = (candidacy) => {
  const { group, node, from, accepted, planned, data, rescues } = candidacy;
  const wasPrimary = node.name === group.status.currentPrimary;
  if (accepted || node.name === from.name || wasPrimary || data.role === 'primary') return undefined;
  if (node.recorded?.inSync !== undefined || rescues) return undefined;
  // A replica takes its primary's replication ID only after a complete sync.
  if (data.replicationId === lastSeenOf(group.status, from)?.replicationId) return undefined;
  const finding = neverInSync(candidacy);
  return planned || data.keys === 0 ? finding : withGiveUpAdvice(candidacy, finding);
};

const linkIsUp: Check<Candidacy> = (candidacy) => {
  const { group, from, planned, data } = candidacy;
  if (!planned || data.role !== 'replica' || data.link !== 'down') return undefined;
  // A primary that cannot save answers MISCONF to writes, and to the PING of a replica that reconnects.
  const lacksNothing =
    from.primary?.diskFailing === true &&
    verdictOn(ledgerOf(group), data, historyOf(from.primary)).kind === 'whole';
  return lacksNothing ? undefined : linkDown(candidacy);
};

/** The conditions for a promotion. Each returns a finding if it is not met, and the first finding is reported. */
const checks: readonly Check<Candidacy>[] = [
  followsPrimary,
  holdsWhatWasLost,
  isNotSyncing /* safeguard: not-syncing */,
  wasNotEmptied /* safeguard: not-emptied */,
  appliedEveryWrite /* safeguard: applied-every-write */,
  linkIsUp,
  wasInSync,
  hasSavedWrites,
  isCloseBehind,
  hadRecentContact /* safeguard: heard-enough */,
  noPowerOffPending,
  diskWorks,
  aofWorks,
  hasEnoughMemory /* safeguard: has-room */,
  mayBePromoted,
  keepsRoleAtStart,
  hasNoPrimaryTwin,
];

/** Returns why `node` may not replace the primary `from`, or undefined if it may. `planned` means a switchover. */
export function whyNotTakeOver(succession: Succession): Finding | undefined {
  const { group, node, from, planned } = succession;
  const { name, data } = node;
  // A rollback may return to a drained node: if programs fail on the new primary, the previous one is better than none.
  const isFallback = name === from.name || group.status.failedAttempt?.back === name;
  if (node.isDrained && !isFallback && succession.despiteDrain !== true) return drainedNode(succession);
  if (isSidelined(group.status, name) && ['answers', 'loading'].includes(node.redis.state))
    return sidelinedNode(succession);
  if (data === undefined) return unreachableNode(succession);
  if (node.isLeaving && name !== from.name) return stoppingNode(node);
  const accepted = isDataAccepted(group, name);
  const lost = isStale(group, from) ? from.primary : undefined;
  const holdsLostWrites = lost !== undefined && canRescue(pastOf(group), node, lost);
  // A node "rescues" if it has the best data left after a restart lost some. Several checks are then waived.
  const rescues =
    !planned &&
    (holdsLostWrites ||
      hasLostLeast(pastOf(group), data, group.nodes) ||
      (name === from.name && followsOlderData(group, node)));
  const candidacy = { ...succession, data, accepted, isStale: lost !== undefined, rescues };
  return firstFinding(checks, candidacy) ?? (planned ? whyNotRunUnits(group, node) : undefined);
}

/** Returns why the primary `node` could not take over again from the standby `from`, as a drill or rollout needs. */
export function whyNotMoveBack(group: GroupFacts, node: NodeFacts, from: NodeFacts): Finding | undefined {
  const finding = node.isNeverPromoted ? priorityZero({ group, node, from }) : tooSmallFor(node, from, group);
  return finding ?? whyNotRunUnits(group, node);
}

/** Returns why units cannot run on `node`. That blocks a switchover. A failover only reports it: writes come first. */
export function whyNotRunUnits(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { host, data } = node;
  const units = listedUnits(group.spec).map((unit) => unit.name);
  if (units.length === 0 || data === undefined) return undefined;
  if (host.state !== 'answers') return unusableHost(node);
  return whyNotSetUp(group, node) ?? missingUnit(units, node);
}

/**
 * A node that was found too small counts as large enough again only below this part of its limit: memory use varies.
 */
const recoveryShare = 0.95;

/**
 * Reports a node whose data exceeds its `maxmemory`. A replica ignores the limit, but evicts or refuses once promoted.
 */
export function tooSmallFor(node: NodeFacts, from: NodeFacts, group: GroupFacts): Finding | undefined {
  const [{ name, data }, { data: present }] = [node, from];
  const limit = data?.maxMemoryBytes;
  if (limit === undefined || present === undefined) return undefined;
  // A cache that is full on both nodes, with equal limits, loses nothing by the change.
  if (limit >= (present.maxMemoryBytes ?? Number.POSITIVE_INFINITY)) return undefined;
  const wasTooSmall = faultOn(group.status, name, Reason.CandidateTooSmall) !== undefined;
  if ((data?.usedMemoryBytes ?? 0) <= limit * (wasTooSmall ? recoveryShare : 1)) return undefined;
  return tooSmall(node, from, limit);
}
