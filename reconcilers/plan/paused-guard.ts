/** Keeps the resync guard working in a paused group: a replica is admitted only if a resync would lose no data. */

import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { cannotAdmit, isGuarded } from '../facts/replication/resync-guard.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { admissibleNodes, guardActions, releaseGuard, whyNotAdmitted } from './admission.ts';
import type { Plan } from './plan.ts';

/**
 * Plans the guard for the actual roles, which a person may have changed. A group paused from the start is left alone.
 */
export function guardWhilePaused(group: GroupFacts): Plan {
  const { nodes, status } = group;
  if (status.currentPrimary === undefined) return { actions: [] };
  const findings = nodes.flatMap((node) => notAdmittedFinding(group, node) ?? []);
  const notFollowing = Object.fromEntries(findings.map((finding) => [finding.subject, finding]));
  // safeguard: guard-while-paused
  const actions = nodes.some(cannotAdmit)
    ? releaseGuard(group, 'paused')
    : [...admissions(group), ...nodes.flatMap((node) => guardSwitch(group, node))];
  return findings[0] === undefined ? { actions } : { actions, notFollowing, blocked: findings[0] };
}

/** Each primary decides whom it and its own replicas admit. If there is only one primary, it decides for every node. */
function admissions(group: GroupFacts): Effect[] {
  const primaries = group.nodes.filter(({ primary }) => primary !== undefined);
  return primaries.flatMap((primary) => {
    const ownNodes = group.nodes
      .filter(({ name, follows }) => primaries.length === 1 || [name, follows].includes(primary.name))
      .map(({ name }) => name);
    return guardActions(group, primary).filter(
      (action) => action.kind === 'admitReplicas' && ownNodes.includes(action.node),
    );
  });
}

/** Turns a node's guard on or off. A replica is guarded even while its primary is down, which may come back empty. */
function guardSwitch(group: GroupFacts, node: NodeFacts): Effect[] {
  const { name, data, replica, follows } = node;
  if (data === undefined) return [];
  const switchTo = (on: boolean): Effect[] => [{ kind: 'setGuard', node: name, on }];
  // Unguard a replica of a server outside the group, because that server lacks the guard's ACL users.
  if (replica !== undefined && follows === undefined)
    return isGuarded(node) && isSafeToRelease(group, node) ? switchTo(false) : [];
  // Guarding a node again rewrites its config file. An old file could make the primary copy older data at a restart.
  if (isGuarded(node))
    return data.guard?.needsSave === true || mayHaveOldFile(group, node) ? switchTo(true) : [];
  // setGuard rewrites the config file, which must not record the role of a second primary.
  return replica !== undefined || name === group.status.currentPrimary ? switchTo(true) : [];
}

/** True for the primary if another node has just come up as an unguarded primary, a sign that old files are back. */
const mayHaveOldFile = ({ nodes, status, now }: GroupFacts, { name }: NodeFacts): boolean =>
  name === status.currentPrimary &&
  nodes.some((other) => other.primary !== undefined && !isGuarded(other) && other.memory.run?.since === now);

/** True if all nodes answer and every primary would admit this replica, as its source may be an alias of any one. */
const isSafeToRelease = (group: GroupFacts, node: NodeFacts): boolean =>
  group.nodes.every(
    (other) =>
      other.data !== undefined &&
      (other.primary === undefined || admissibleNodes(group, other).includes(node)),
  );

function notAdmittedFinding(group: GroupFacts, node: NodeFacts): (Finding & { subject: string }) | undefined {
  const source = group.nodes.find(({ name }) => name === node.follows);
  if (source?.primary === undefined) return undefined;
  const finding = whyNotAdmitted(group, node, source)?.finding;
  if (finding === undefined) return undefined;
  // The comparison may still show that there is nothing to lose.
  if (finding.reason === Reason.ComparingData) return { ...finding, subject: node.name };
  return worded({
    reason: Reason.ResyncHeldBack,
    subject: node.name,
    fact: `${node.name} has data that ${source.name} may lack, so the resync guard keeps it from replicating.`,
    why: 'One of the two data sets can stay, and the other moves to a snapshot.',
    step: say`To have the controller do that, run: ${understudy(group, 'resume')}`,
  });
}
