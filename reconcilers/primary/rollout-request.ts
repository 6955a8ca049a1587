import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isLoaded, programsExcept } from '../facts/programs/rolling-out.ts';
import { Reason } from '../reasons.ts';
import type { Request } from './request.ts';

/** The switchover that the open rollout needs next. Running programs are stopped only while their successors wait, loaded. */
export function requestForRollout(group: GroupFacts, current: NodeFacts): Request | undefined {
  const { transition, rollouts } = group.status;
  const cause = Reason.Rollout;
  // The old programs may have stopped already, so a recorded switchover continues even if the rollout has ended.
  if (transition?.cause === cause && transition.from === current.name)
    return { kind: 'Switchover', to: transition.to, cause };
  const open = rollouts?.open;
  if (open?.step !== 'Switchover' || open.node === current.name) return undefined;
  const isReady = programsExcept(group, nodeOf(group, open.node), isLoaded).length === 0;
  return isReady ? { kind: 'Switchover', to: open.node, cause } : undefined;
}
