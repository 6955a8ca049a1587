/** The wording of the findings with which candidate.ts rejects a node. */

import { plural } from '../../crd/plural.ts';
import type { ReplicaStart } from '../../crd/status/failover-status.ts';
import { say } from '../facts/advice.ts';
import { failedSave } from '../facts/causes/failed-save.ts';
import { whyNoResync } from '../facts/causes/resync-wait.ts';
import { isClosedSinceStart } from '../facts/closed-to-writes.ts';
import { howToUndrain } from '../facts/drained-nodes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { keepInConfig, redisCommand } from '../facts/redis-command.ts';
import { otherAddresses } from '../facts/replication/node-addresses.ts';
import { addressText } from '../facts/replication/replication-addresses.ts';
import { admittedBy, isGuarded } from '../facts/replication/resync-guard.ts';
import { hostProblem, nodeProblem } from '../facts/why-unusable.ts';
import { worded } from '../facts/wording.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import type { Candidacy } from './candidacy.ts';
import { howToReach, howToStart, standbyAdvice } from './remedy.ts';

type Pair = Pick<Candidacy, 'group' | 'node' | 'from'>;

export const drainedNode = ({ group, node: { name } }: Pair): Finding =>
  worded({
    reason: Reason.NodeDrained,
    fact: `${name} is drained.`,
    why: 'It may be switched off, so it does not take over.',
    step: howToUndrain(group, name),
  });

export const sidelinedNode = ({ group, node, from }: Pair): Finding => ({
  reason:
    group.status.restores?.open === undefined ? Reason.CandidateHistoryUnknown : Reason.RestoreInProgress,
  message: `Because of a restore, ${node.name} has other data than ${from.name}, and cannot take over.`,
});

export const unreachableNode = ({ group, node, from }: Pair): Finding =>
  worded(
    { reason: Reason.CandidateUnreachable, fact: `${node.name} ${nodeProblem(node)}.` },
    from.primary === undefined ? howToStart(node) : (standbyAdvice(group, node) ?? howToReach(node, from)),
  );

export const stoppingNode = ({ name }: NodeFacts): Finding =>
  worded({
    reason: Reason.NodeStopping,
    fact: `${name} is shutting down, or its Redis is about to stop.`,
    why: 'It can take over when it is back.',
  });

export const unusableHost = ({ name, host }: NodeFacts): Finding => ({
  reason: Reason.CandidateHostSilent,
  message: `${hostProblem(name, host)}, so its units can neither be started nor checked.`,
});

export function priorityZero({ group, node }: Pair): Finding {
  return worded({
    reason: Reason.CandidatePriorityZero,
    fact: `${node.name} has replica-priority 0, so it never becomes primary.`,
    step: say`To allow it, run on ${node.name}: ${redisCommand(group.spec, node, ['CONFIG', 'SET', 'replica-priority', '100'])}`,
    more: keepInConfig,
  });
}

export function startsAsReplica({ group, node, from }: Pair, { isUncertain }: ReplicaStart): Finding {
  const { name } = node;
  const isPrimaryDown = from.data === undefined;
  const restart = `Restart ${name} without replicaof, on its command line or in its config file.`;
  const promote = say`To promote it anyway, run: ${understudy(group, 'switchover', name)}`;
  return worded({
    reason: Reason.CandidateStartsAsReplica,
    fact: `Redis on ${name} ${isUncertain ? 'may have been' : 'was'} started with replicaof, and cannot save another role.`,
    why: 'It is not promoted, because its next start would replace its data with an older copy.',
    step: isPrimaryDown ? `Bring Redis on ${from.name} back.` : restart,
    more: isPrimaryDown ? promote : 'The controller then makes it a replica.',
  });
}

export function notReplica({ node, from }: Pair): Finding {
  const reason = Reason.CandidateNotReplica;
  const fact = `${node.name} is not a replica of ${from.name}.`;
  if (node.primary === undefined || !isClosedSinceStart(node.primary)) return { reason, message: fact };
  const why = 'It has restarted as a primary, and refuses all writes because its data may be outdated.';
  return worded({ reason, fact, why, step: 'Do not open it by hand.' });
}

export const lacksLostData = ({ node, from }: Pair): Finding => ({
  reason: Reason.CandidateHistoryUnknown,
  message: `${node.name} has none of the data that ${from.name} lost.`,
});

export const stillSyncing = ({ name }: NodeFacts): Finding =>
  worded({
    reason: Reason.CandidateSyncing,
    fact: `${name} is still copying the data from its primary.`,
    why: 'It can take over when the copy is complete.',
  });

export const neverInSync = ({ node, from }: Pair): Finding => ({
  reason: Reason.CandidateNeverInSync,
  message: `${node.name} has not been in sync with ${from.name} yet.`,
});

/** Why a replica's link is down. */
export function linkDown({ group, node, from }: Pair): Finding {
  const reason = Reason.CandidateLinkDown;
  if (from.primary?.diskFailing === true) {
    const fact = `${node.name} is behind and disconnected.`;
    const why = `${from.name} cannot save its data, and may refuse replicas (MISCONF).`;
    const more = from.primary.isAofFailing
      ? undefined
      : 'To go on without snapshots, set spec.redis.config.stop-writes-on-bgsave-error to "no".';
    return worded({ reason, fact, why, more }, failedSave(group.spec, from));
  }
  if (from.data !== undefined && isGuarded(node) && !admittedBy(from).includes(node.name))
    return worded({
      reason,
      fact: `The resync guard keeps ${node.name} from connecting to ${from.name} until a controller has compared their data.`,
      step: `${node.name} may have data that ${from.name} has lost: do not restart it or change its replication login.`,
    });
  return { reason, ...(whyNoResync(group, node, from) ?? connecting(group, node)) };
}

function connecting(group: GroupFacts, node: NodeFacts): Advice {
  const tried = otherAddresses(group, node)?.map(addressText).join(' or ');
  if (tried !== undefined)
    return worded({
      fact: `${node.name} is connecting to its primary at ${tried}, which it tries in turn.`,
      step: 'If this lasts, give the nodes addresses in spec.nodes at which they reach each other.',
    });
  return worded({
    fact: `${node.name} is connecting to its primary.`,
    why: 'That takes a few seconds after a start.',
    step: 'If it lasts, look at the log of its Redis.',
    more: "masterauth or the address may be wrong, or it may be an older Redis than the primary's.",
  });
}

export function tooSmall(node: NodeFacts, from: NodeFacts, limit: number): Finding {
  const wanted = from.data?.maxMemoryBytes ?? 0;
  const limits = `${plural(limit, 'byte')}; ${from.name} has ${wanted === 0 ? 'no limit' : wanted}`;
  return worded({
    reason: Reason.CandidateTooSmall,
    fact: `${node.name}'s data takes more memory than its maxmemory allows (${limits}).`,
    why: 'A switchover is refused, and a failover would have to raise that limit.',
    step: `If its machine has the memory, set spec.redis.config.maxmemory to ${wanted}.`,
  });
}
