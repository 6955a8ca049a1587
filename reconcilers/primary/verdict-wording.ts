/** The wording of what decide-primary.ts and guards.ts find. */

import type { Remedy } from '../../crd/status/finding-status.ts';
import type { Status } from '../../crd/status.ts';
import { joined, say } from '../facts/advice.ts';
import { dropsConnections } from '../facts/clients/open-port.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { redisUnitOn } from '../facts/observation.ts';
import { confirmOff, understudy } from '../facts/operator-command.ts';
import { instantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { hostProblem } from '../facts/why-unusable.ts';
import { worded } from '../facts/wording.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import { busyScript } from './analysis-wording.ts';
import { whyRunningIsUnreachable } from './remedy.ts';

export const watchedBySentinel = ({ name }: NodeFacts): Finding =>
  worded({
    reason: Reason.OtherFailoverAgent,
    fact: `A Sentinel watches ${name}, too, so Understudy changes nothing.`,
    why: "The two would undo each other's work. Understudy continues by itself once no Sentinel does.",
    step: 'Its clients and other groups may depend on it, so stop it as docs/migrating-from-sentinel.md says.',
  });

export const isolatedPrimary = (name: string): Finding =>
  worded({
    reason: Reason.PrimaryIsolated,
    fact: `Redis on ${name} runs, but neither the controller nor a replica can reach it.`,
    step: `Check the firewall and the network of ${name}.`,
  });

/** For a primary that drops connections. Only an operator can tell an exited Redis from one at maxclients. */
export function adviceIfExited(
  group: GroupFacts,
  { name, redis, host, memory }: NodeFacts,
): Advice | undefined {
  return dropsConnections(redis) && host.state !== 'answers' && memory.lostSince !== undefined
    ? say`If its Redis has exited, start it, or power ${name} off and run: ${confirmOff(group, name)}`
    : undefined;
}

/** Names no command, since only an operator can tell a hang from a firewall, and weigh the loss. */
function hangAdvice({ nodes }: GroupFacts, name: string): string {
  const away = othersThan(nodes, { name }).find(({ data }) => data === undefined);
  return away === undefined
    ? 'The controller does not kill Redis, because that would lose its unsaved writes. If it hangs and you accept that, kill its process.'
    : `Bring ${away.name} back too: it may be able to take over.`;
}

export function unreachableAdvice(group: GroupFacts, { name, redis, host }: NodeFacts): Advice {
  const unit = redisUnitOn(host);
  if (unit?.state === 'running')
    return worded({
      why: whyRunningIsUnreachable(redis, unit),
      step:
        unit.isUntracked === true
          ? `Check on ${name} whether Redis has ended or hangs, and the network in front of its port.`
          : 'Check the network and the firewall in front of its port, and whether Redis hangs.',
      more: redis.state === 'silent' ? hangAdvice(group, name) : undefined,
    });
  // Another node may have data without being a replica, as when a new primary dies at once and the old one is back.
  const other = othersThan(group.nodes, { name }).find(({ data }) => data !== undefined && data.keys > 0);
  if (other === undefined || host.state !== 'silent')
    return say`Start ${name} or its replica, or repair the network.`;
  const more = say`To continue with the data of ${other.name} instead, power ${name} off and run: ${confirmOff(group, name)}`;
  return worded({ step: `Start ${name}.`, more });
}

export const busyScriptFinding = ({ whyIdle }: GroupFacts, from: string): Finding =>
  worded({
    reason: Reason.PrimaryBlocked,
    ...busyScript(from),
    step:
      whyIdle === undefined
        ? 'The controller ends the script (SCRIPT KILL).'
        : `Nobody ends the script: ${whyIdle}.`,
  });

/** The whole story, for a condition or a command. `status.findings` lists the refusals on their own. */
export const noCandidate = (analysis: Advice, refusals: readonly Finding[], start?: Advice): Finding => ({
  reason: Reason.NoEligibleCandidate,
  ...joined([analysis, 'No node can take over.', ...refusals, ...(start ? [start] : [])], '\n'),
});

export const manualMode: Finding = {
  reason: Reason.FailoverIsManual,
  message: 'failover.mode is Manual, so a failover waits until a person asks for it.',
};

/** Continues the reason why a failover waits, if the standby was behind when the primary failed. */
export const lossyFailover = (from: NodeFacts, to: NodeFacts, command: Remedy): Advice =>
  worded({
    why: `${to.name} was not in sync, so it may lack writes.`,
    step: `Bring Redis on ${from.name} back.`,
    more: say`To give up those writes and fail over now, run: ${command}`,
  });

export const retryingLater = ({ wall }: GroupFacts, failed: NonNullable<Status['failedAttempt']>): Finding =>
  worded({
    reason: Reason.RetryingLater,
    fact: `The controller tries again at ${stampSecond(wall, instantOf(wall, failed.retryTime))}.`,
    why: say`The last attempt was rolled back: ${failed}`,
  });

export const unprovedStop = ({ name, host }: NodeFacts): Finding => ({
  reason: Reason.OldPrimaryHostSilent,
  subject: name,
  message: `${hostProblem(name, host)}, so nothing proves that its units are stopped.`,
});

export const writableReplica = (name: string): Finding =>
  worded({
    reason: Reason.ReplicaWritable,
    fact: `${name} has replica-read-only no.`,
    why: 'As a replica it would accept writes and then drop them. The controller sets it to yes first.',
    step: `If this lasts, allow the controller's Redis user CONFIG SET on ${name}.`,
  });

export const checksFailed = (group: GroupFacts, failed: readonly string[], to: NodeFacts): Finding =>
  worded({
    reason: Reason.CheckFailed,
    fact: `${failed.join(', ')} failed on ${to.name}, so the programs would not run there.`,
    step: say`Fix the cause, then run: ${understudy(group, 'rehearse')}`,
  });

export const waitingForReplica = ({ name }: NodeFacts, seconds: number): Finding =>
  worded({
    reason: Reason.WaitingForReplica,
    fact: `${name} is unreachable and may have writes that the other replicas lack.`,
    why: `The failover waits up to ${seconds} s for it (failover.waitForReplicaSeconds).`,
  });

export const waitingForHost = ({ name }: NodeFacts): Finding => ({
  reason: Reason.OldPrimaryHostSilent,
  message: `The switchover waits for the host of ${name}, which has just stopped answering.`,
});
