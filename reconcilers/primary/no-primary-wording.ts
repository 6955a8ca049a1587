/** The wording for the cases in which expected-primary.ts can name no primary. */

import { say } from '../facts/advice.ts';
import { isClosedToWrites } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { ReplicaView } from '../facts/observation.ts';
import { acceptDataOf, understudy } from '../facts/operator-command.ts';
import { podNamedBy } from '../facts/pods.ts';
import { markOfMovedNodes } from '../facts/replication/group-id.ts';
import { nodeProblem, redisFix } from '../facts/why-unusable.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

export const promotedMeanwhile = (node: string, recorded: string): Finding =>
  worded({
    reason: Reason.PrimaryUnverified,
    fact: `${node} was promoted while ${recorded} was away.`,
    why: `The controller checks whether ${recorded} has accepted writes since.`,
  });

/** A promotion here would cut the group off from the server outside it. */
export function followsUnknownServer(group: GroupFacts, name: string, replica: ReplicaView): Finding {
  const { host, port } = replica.of;
  return worded({
    reason: Reason.FollowsUnknownServer,
    fact: `${name} replicates from ${host}:${port}, which is not in spec.nodes, so no node here is promoted.`,
    more: say`${detachAdvice(nodeOf(group, name), replica)}: ${acceptDataOf(group, name)}`,
    asksForData: true,
  });
}

/**
 * The operator's choices. A copy of another group's disk replicates from that group's primary, which must be spared.
 */
function detachAdvice({ name, spec }: NodeFacts, { of, link }: ReplicaView): string {
  const detach = `leave that server alone. To detach ${name} and continue with the data that it has, run`;
  const [own, other] = [podNamedBy(spec?.redis.host ?? ''), podNamedBy(of.host)];
  if (
    own !== undefined &&
    other !== undefined &&
    (own.namespace !== other.namespace || own.service !== other.service)
  )
    return `That is a pod of another group, from which the volume of ${name} was probably copied, so ${detach}`;
  const move = "If it is this group's primary, add it to spec.nodes, switch over, then remove it.";
  if (link !== 'up') return `${move} If it is gone for good, give up what only it had, and run`;
  if (own !== undefined) return `${move} If it belongs to another group, ${detach}`;
  // The programs of a node that was taken out of the spec still run there, and nobody here can stop them.
  const foreign = `If that server belongs to another group, leave it alone: the command below only detaches ${name}.`;
  return `${foreign} ${move} To give it up instead, first stop the programs and Redis there, then run`;
}

export function waitForAll(group: GroupFacts, unreachable: readonly NodeFacts[]): Finding {
  const reason = Reason.NoPrimaryKnown;
  const mark = markOfMovedNodes(group);
  if (mark !== undefined)
    return worded({
      reason,
      fact: 'No primary is recorded yet.',
      why: 'All nodes carry the mark of one group, which knew them under other addresses.',
      step: say`If they are this group's servers, and no other controller manages them, run: ${understudy(group, 'accept-mark', mark)}`,
    });
  const problems = unreachable.map((node) =>
    worded({ why: `${node.name} ${nodeProblem(node)}.`, step: redisFix(node) }),
  );
  return worded({ reason, fact: 'No primary can be chosen until every node answers.' }, ...problems);
}

export function undecidedSplit(group: GroupFacts): Finding {
  const choices = group.nodes.map(
    ({ name }) => say`To keep the data of ${name}, run: ${acceptDataOf(group, name)}`,
  );
  const closed = group.nodes
    .filter(({ primary }) => primary !== undefined && isClosedToWrites(primary))
    .map(({ name }) => `${name} refuses writes until you decide.`);
  const fate =
    group.spec.divergedData?.policy === 'Discard' ? 'discarded (divergedData.policy)' : 'copied aside first';
  return worded({
    reason: Reason.SplitBrainUndecided,
    fact: 'Several nodes have data, and none has all of it.',
    why: paragraph(...closed),
    step: `Choose the node whose data to keep, with accept-data-of; the data of the others is ${fate}.`,
    more: paragraph(...choices),
    asksForData: true,
  });
}
