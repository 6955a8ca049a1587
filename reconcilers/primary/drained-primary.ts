import { isDrained } from '../facts/drained-nodes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { Reason } from '../reasons.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { whyNotSwitchOver } from './guards.ts';
import { begunRequest, type Request } from './request.ts';

/**
 * The primary's node is to be switched off, or its Redis is about to stop: a switchover to a node that can take over, or to
 * the one that should.
 */
export function requestForDrained(group: GroupFacts, from: NodeFacts): Request | undefined {
  const begun = begunRequest(group.status, from, [Reason.NodeDrained, Reason.NodeStopping]);
  if (begun !== undefined) return begun;
  if (!isDrained(group, from) && !from.isLeaving) return undefined;
  const cause = isDrained(group, from) ? Reason.NodeDrained : Reason.NodeStopping;
  const attempt = group.status.failedAttempt;
  // Where its programs did not stay up, only a person can help.
  const isGivenUp = ({ name }: NodeFacts) => attempt?.to === name && waitsForPerson(attempt);
  const others = othersThan(group.nodes, from).filter(
    (node) => !isDrained(group, node) && !node.isLeaving && !isGivenUp(node),
  );
  const to = others.find((node) => whyNotSwitchOver({ group, from, to: node }) === undefined) ?? others[0];
  return to === undefined ? undefined : { kind: 'Switchover', to: to.name, cause };
}
