/**
 * Checks for FailoverReady: if a machine were lost, could a power fence or an expired lease prove that it has stopped?
 */

import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import { leaseSecondsOf } from '../../crd/spec/policy-spec.ts';
import type { Check } from '../checklist.ts';
import { runOn, say } from '../facts/advice.ts';
import { closingOf } from '../facts/clients/turned-away.ts';
import { needsStopProof } from '../facts/condition-of.ts';
import { areOthersDrained } from '../facts/drained-nodes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { confirmOff, installNode } from '../facts/operator-command.ts';
import { isDependable } from '../facts/power-fence.ts';
import { paragraph, type Wording, worded } from '../facts/wording.ts';
import { isWriteFenceUseful } from '../fencing/isolated-writes.ts';
import { hasProvenLease, hasWatchdog } from '../fencing/lease.ts';
import { proofOfStop } from '../fencing/proofs.ts';
import { bestEffortMissingNode, missingNode } from '../fencing/replica-contact.ts';
import { provenLease, refusalByLeaseMs } from '../fencing/watchdog-times.ts';
import { fenceFault } from '../findings/power-fences.ts';
import { type Finding, Reason } from '../reasons.ts';

export interface Place {
  readonly group: GroupFacts;
  readonly node: NodeFacts;
}

/**
 * Reports that, if the primary's machine became unreachable, the promotion or the programs would wait for an operator.
 */
export const missingFencing: Check<Place> = ({ group, node }) => {
  const { spec } = node;
  const sameMachine = controllerOnPrimary(group.nodes, node);
  if (spec === undefined || spec.local !== undefined || sameMachine !== undefined) return sameMachine;
  if (isDependable(node.powerFence)) return undefined;
  const findObstacle = group.spec.failover.fencing === 'BestEffort' ? bestEffortObstacle : withoutPowerFence;
  const obstacle = findObstacle(group, node);
  // If the node has a power fence that is faulty, report that instead: a working one would remove the obstacle.
  return obstacle && (fenceFault(group, node) ?? obstacle);
};

/**
 * Even BestEffort waits while an unreachable node may be the primary's replica. With two nodes, no successor is left.
 */
function bestEffortObstacle({ nodes }: GroupFacts, node: NodeFacts): Finding | undefined {
  const unreachable = nodes.length > 2 ? bestEffortMissingNode(othersThan(nodes, node)) : undefined;
  if (unreachable === undefined) return undefined;
  const fact = `If ${node.name}'s machine fell silent, the failover would wait for an operator: ${unreachable} does not answer and might still be its replica.`;
  const step = `Bring ${unreachable} back, or remove it from spec.nodes.`;
  return worded({ reason: Reason.FencingMissing, subject: unreachable, fact, step });
}

/**
 * With `fencing: Required` and no dependable power fence, the proof must come from the lease, which needs a watchdog.
 */
function withoutPowerFence(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { units, failover, paused } = group.spec;
  const { name } = node;
  if (hasProvenLease(node)) return leaseObstacle(group, node);
  // While the group is paused or all other nodes are drained, no node could take over, so the lease is off on purpose.
  if (failover.leaseSeconds > 0 && (paused || areOthersDrained(group.nodes, group.drained, name)))
    return undefined;
  const crash =
    node.host.state === 'none' || node.runsOutsideUnit
      ? 'A crash of Redis fails over only if a probe finds its port closed, and a container may vanish before that.'
      : 'A crash of Redis still fails over.';
  const fact =
    units.length === 0
      ? `${name} has no working fence or lease.`
      : `If ${name}'s machine fails, its units cannot start on another node.`;
  const why =
    units.length === 0
      ? `The failover waits for an operator if its machine fails or is cut off: nothing would prove that ${name} has stopped accepting writes.`
      : `Nothing would prove that they have stopped on ${name}.`;
  const more = units.length === 0 ? crash : undefined;
  return worded({ reason: Reason.FencingMissing, fact, why, more }, worded(howToGetLease(group, node)));
}

function howToGetLease(group: GroupFacts, { name, spec, host }: NodeFacts): Wording {
  const { units, failover } = group.spec;
  const howToAcknowledge = 'To keep it as it is, add FencingMissing to spec.acknowledge.';
  if (spec?.ssh === undefined)
    return {
      step: 'Set spec.nodes[].fence, or use a lease.',
      more: paragraph(
        'A lease needs spec.nodes[].ssh and spec.failover.lease: Always.',
        'Or accept two primaries during a partition with spec.failover.fencing: BestEffort.',
        howToAcknowledge,
      ),
    };
  if (leaseSecondsOf(group.spec) > 0)
    return host.state === 'answers' && host.isUnsupported === true
      ? {
          why: 'Its node script is not one that this controller supports, so no failover relies on its lease.',
          step: say`To update it, run: ${installNode(group, name)}`,
        }
      : {
          why: 'Its watchdog is not running yet; the controller starts it.',
          step: say`If this lasts, run on ${name}: ${runOn(name, 'systemctl', 'status', 'understudy-lease-*')}`,
        };
  if (units.length > 0 || failover.lease === 'Always')
    return { step: 'Give it spec.nodes[].fence, or set spec.failover.leaseSeconds.' };
  const also = failover.leaseSeconds === 0 ? ', and remove leaseSeconds: 0' : '';
  return {
    step: `Add the line "lease: Always" under spec.failover${also}.`,
    more: `The primary then refuses writes while it has neither the controller nor a standby. ${howToAcknowledge}`,
  };
}

/**
 * Returns why the lease may prove nothing. Any replica, even one that the controller cannot reach, can keep it alive.
 */
function leaseObstacle(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name } = node;
  if (node.recorded?.lease?.findsNoRedis === true) return unidentifiedRedis(group, node);
  const unreachable = missingNode(othersThan(group.nodes, node));
  if (unreachable !== undefined) {
    return worded({
      reason: Reason.FencingMissing,
      subject: unreachable,
      fact: `If ${name}'s machine became unreachable, its watchdog might not stop it: ${unreachable} does not answer, and as its replica might keep its lease alive.`,
      step: `Bring ${unreachable} back, or remove it from spec.nodes, or give ${name} a spec.nodes[].fence.`,
    });
  }
  // Even a Redis known to be stopped blocks the programs: `unitsEndedInMs` (fencing/lease.ts) needs every
  // other to answer.
  const stopped = othersThan(group.nodes, node).find(({ data }) => data === undefined)?.name;
  if (stopped !== undefined && group.spec.units.length > 0) {
    const fact = `If ${name}'s machine failed, its programs would wait for an operator.`;
    const why = 'Its lease proves that they have stopped only while Redis answers on every other node.';
    const step = `Start Redis on ${stopped}, or remove ${stopped} from spec.nodes, or give ${name} a spec.nodes[].fence.`;
    return worded({ reason: Reason.FencingMissing, subject: stopped, fact, why, step });
  }
  return undefined;
}

function unidentifiedRedis({ spec }: GroupFacts, node: NodeFacts): Finding {
  const { name } = node;
  return worded({
    reason: Reason.FencingMissing,
    subject: name,
    fact: `The watchdog on ${name} cannot identify a server on Redis's port as that of ${redisUnitOf(spec, name)}.`,
    why: `It closes no other server, so the lease does not prove that ${name} refuses writes. If its machine failed or were cut off, the failover might wait for an operator.`,
    step: 'Run Redis as that unit, and give a Redis in a container a port of its own.',
    more: say`To see what listens there, run on ${name}: ${runOn(name, 'ss', '-ltnp')}`,
  });
}

function rejectionTexts({ redis, data }: NodeFacts): readonly [problem: string, remedy: string] {
  if (data !== undefined)
    return ['turns new connections away', 'Raise maxclients, or close leaked connections.'];
  if (redis.state === 'silent') return ['does not answer, and may admit nobody', 'Check whether it hangs.'];
  return [
    'turns the controller away',
    'Close leaked connections or fix the login: until then, the controller cannot change a setting there.',
  ];
}

/** Finds a primary that rejects new connections. Its watchdog may be unable to close it, so a failover waits longer. */
export const unprovenWriteFence: Check<Place> = ({ group, node }) => {
  const { name, host, recorded } = node;
  const [lease, closing] = [provenLease(recorded), closingOf(node)];
  if (lease === undefined || closing === undefined || host.state !== 'answers') return undefined;
  if (node.lastSeen?.refusesAlone === true || group.spec.failover.fencing === 'BestEffort') return undefined;
  if (isDependable(node.powerFence) || recorded?.lease?.findsNoRedis === true) return undefined;
  const [problem, remedy] = rejectionTexts(node);
  const fact = `Redis on ${name} ${problem}, so a failover cannot rely on its write fence.`;
  const reason = Reason.WriteFenceUnproven;
  if (closing === 'byStop') {
    const seconds = Math.ceil(refusalByLeaseMs({ ...lease, closing }) / 1000);
    const why = `If ${name}'s machine failed or were cut off, writes would wait about ${seconds} s for its lease.`;
    return worded({ reason, subject: name, fact, why, step: remedy });
  }
  const why = `Its watchdog cannot stop that Redis either. If ${name}'s machine failed or were cut off, the failover would wait for an operator.`;
  return worded({ reason, subject: name, fact, why, step: remedy });
};

/**
 * Finds an unreachable standby that would block the programs: they start only once proved stopped on all other nodes.
 */
export const lostStandby: Check<Place> = ({ group, node }) => {
  const { name, data } = node;
  if (data !== undefined || !delaysPrograms(group, node)) return undefined;
  return worded({
    reason: Reason.FencingMissing,
    fact: `After a failover the programs would wait, because nothing proves that they have stopped on ${name}.`,
    step: say`Bring ${name} back, or power it off and run: ${confirmOff(group, name)}`,
  });
};

/** Finds a controller that would die with the primary's machine. Ignored if the whole group is on one machine. */
function controllerOnPrimary(nodes: readonly NodeFacts[], primary: NodeFacts): Finding | undefined {
  if (!primary.hasController || nodes.every(({ hasController }) => hasController)) return undefined;
  return worded({
    reason: Reason.ControllerBesidePrimary,
    fact: `The controller runs on ${primary.name}'s own machine.`,
    why: 'It can switch over and handle a crash of Redis, but when that machine dies, nothing fails over.',
    step: 'Run it on a third machine, or one on each node with a database.',
  });
}

/** Finds a controller on the standbys' machine. If that dies, no replica acknowledges, and nothing renews the lease. */
export const controllerOnStandby: Check<Place> = ({ group, node }) => {
  const { name } = node;
  const standbys = othersThan(group.nodes, node);
  if (standbys.length === 0 || node.hasController) return undefined;
  if (!standbys.every(({ hasController }) => hasController) || !isWriteFenceUseful(node, group.spec))
    return undefined;
  const stopsPrograms = hasWatchdog(node) && group.spec.units.length > 0;
  const units = stopsPrograms ? ` and its programs stop after ${group.spec.failover.leaseSeconds} s` : '';
  const names = standbys.map((standby) => standby.name).join(', ');
  const fact = `The controller runs on the machine of the standby ${names}.`;
  const why = `When that machine dies, ${name} refuses writes${units}, though ${name} is healthy.`;
  const step = 'Run the controller on a third machine, or one on each node with a database.';
  return worded({ reason: Reason.ControllerBesideStandby, fact, why, step });
};

/** Whether the programs would wait for this standby after a failover, since nothing proves that they have stopped there. */
export const delaysPrograms = (group: GroupFacts, node: NodeFacts): boolean =>
  needsStopProof(group.spec) && proofOfStop(node, group) === undefined;
