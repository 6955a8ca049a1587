import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import { closingOf } from '../facts/clients/turned-away.ts';
import { fenceDelayMs } from '../facts/closed-to-writes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { confirmOff } from '../facts/operator-command.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { stampSecond } from '../facts/time/wall-clock.ts';
import { paragraph, worded } from '../facts/wording.ts';
import {
  cannotBeClosed,
  hasProvenLease,
  hasWatchdog,
  isFencedInIsolation,
  refusesWritesInMs,
} from '../fencing/lease.ts';
import { proofOfFence } from '../fencing/proofs.ts';
import { bestEffortMissingNode, lastReplicaContact, missingNode } from '../fencing/replica-contact.ts';
import type { Analysis } from '../primary/analysis.ts';
import { type Finding, Reason } from '../reasons.ts';
import { powerRecheck, powerSteps } from './power-off.ts';

/** How the old primary is kept from accepting writes. A power-off runs in parallel, and the first proof counts. */
export interface Fencing {
  readonly actions: readonly Effect[];
  /** The power-off or power query to send meanwhile. Nothing in the same plan depends on it. */
  readonly power: readonly Effect[];
  /** The old primary may still run, but refuses writes until a replica connects to it. */
  readonly byRefusal: boolean;
  /** What to wait for before another node may accept writes. */
  readonly waitsFor?: Finding;
}

/** Plans how to fence the failed primary `from`, and says what the promotion must still wait for. */
export function fenceOldPrimary(group: GroupFacts, from: NodeFacts, analysis: Analysis | undefined): Fencing {
  // Redis may have restarted outside its unit. Guarded replicas could not connect to show that, so the host stops it.
  const mayHaveRestarted =
    analysis?.reason === Reason.PrimaryStopped &&
    from.redis.state === 'silent' &&
    group.nodes.some(isGuarded);
  // safeguard: fence
  const need = mayHaveRestarted ? 'stopRedis' : (analysis?.fence ?? 'none');
  // `need` is what may still run: `everything` (Redis and programs), `units` (programs), or a Redis to stop
  // (`stopRedis`).
  const byRefusal = need === 'everything' && from.off === undefined;
  const noActions = { actions: [], power: [], byRefusal };
  if (need === 'none') return noActions;
  const refusalInMs = msUntilRefusal(group, from);
  const power = powerSteps(group, from, refusalInMs !== undefined);
  if (need === 'stopRedis') {
    const isStuck = (group.progress?.failedFences ?? 0) >= maxFailedStops;
    const stop: Effect = { kind: 'fence', node: from.name, method: 'stopRedis' };
    return { actions: [stop], power: isStuck ? power : [], byRefusal };
  }
  if (isFenced(group, from, need)) return { ...noActions, actions: powerRecheck(group, from) };
  // If its Redis is dead, writes may move at once. The units wait for its lease to expire.
  const isOnlyUnits = need === 'units' && hasProvenLease(from);
  // An expired lease proves that the units have stopped. It covers writes only if the watchdog can close Redis at once:
  // not if Redis turns connections away (`closingOf`).
  const isClosedInTime = closingOf(from) === undefined;
  const hasExpired = proofOfFence(from, group.now) === 'LeaseExpired' && isClosedInTime;
  // BestEffort counts on `min-replicas-to-write`, which a replica on the far side of a partition would still satisfy.
  const isAssumedFenced =
    group.spec.failover.fencing === 'BestEffort' &&
    (need === 'units' || bestEffortMissingNode(othersThan(group.nodes, from)) === undefined);
  const mayPromote = isAssumedFenced || isOnlyUnits || hasExpired || refusalInMs === 0;
  if (mayPromote) return { ...noActions, power };
  const waitsFor =
    refusalInMs === undefined ? noProofFinding(group, from) : waitsForLease(group, from, refusalInMs);
  return { ...noActions, power, waitsFor };
}

/** If this many commands to stop Redis have failed, its machine is switched off, if there is a fence. */
const maxFailedStops = 2;

/** True if no fence is needed any more: the machine is proved off, or only units matter and those can be stopped. */
function isFenced({ spec }: GroupFacts, from: NodeFacts, need: 'units' | 'everything'): boolean {
  // A host that answers stops the units itself: the plan has them stopped before any start.
  if (need === 'units' && (spec.units.length === 0 || from.activeUnits !== undefined)) return true;
  return from.off !== undefined;
}

function noProofFinding(group: GroupFacts, from: NodeFacts): Finding {
  const { name } = from;
  const cost = `After a long wait, you may also have to give up the writes that ${name} may have accepted meanwhile.`;
  return worded({
    reason: Reason.FencingMissing,
    fact: `${name} may still be running.`,
    step: say`Power it off, then run: ${confirmOff(group, name)}`,
    more: paragraph(`The failover waits for ${name}, because ${whyUnproved(group, from)}.`, cost),
  });
}

function whyUnproved({ nodes, spec }: GroupFacts, from: NodeFacts): string {
  if (spec.failover.fencing === 'BestEffort')
    return `it may still take writes: ${bestEffortMissingNode(othersThan(nodes, from))} does not answer either and may still be its replica`;
  if (!hasWatchdog(from)) return 'nothing proves that it is off';
  if (!hasProvenLease(from)) return 'its lease proves nothing: its node script was not a supported one';
  const missing = missingNode(othersThan(nodes, from));
  if (missing !== undefined)
    return `its watchdog may not have stopped it: ${missing} does not answer either, and as its replica may keep its lease alive`;
  if (from.recorded?.lease?.findsNoRedis === true)
    return 'it may still accept writes: its watchdog could not identify its Redis';
  if (cannotBeClosed(from))
    return 'it may still accept writes: its Redis turned new connections away, and its watchdog cannot stop that Redis';
  return 'nothing proves that it is off';
}

/**
 * Time (ms) until an unreachable primary must refuse writes, or undefined if it may never. Its units may run longer.
 */
function msUntilRefusal({ nodes, now }: GroupFacts, from: NodeFacts): number | undefined {
  const byWatchdog = refusesWritesInMs(from, now);
  // Another unreachable node may still be its replica, and keep it accepting writes forever.
  if (!isFencedInIsolation(from) || missingNode(othersThan(nodes, from)) !== undefined) return undefined;
  const { redisDownSince } = from.memory;
  // safeguard: refuses-alone
  if (from.lastSeen?.refusesAlone !== true || redisDownSince === undefined) return byWatchdog;
  // Its replicas may have acknowledged writes until a little after they last heard it.
  const unheardMs = now - Math.max(redisDownSince, lastReplicaContact(from, now));
  return Math.min(byWatchdog ?? fenceDelayMs, Math.max(0, fenceDelayMs - unheardMs));
}

function waitsForLease(group: GroupFacts, from: NodeFacts, retryInMs: number): Finding {
  const { name } = from;
  const end = stampSecond(group.wall, group.now + retryInMs);
  return worded({
    reason: Reason.WaitingForLease,
    fact: `The failover goes on at about ${end}, when ${name} can no longer take writes.`,
    step: say`To fail over sooner, power ${name} off and run: ${confirmOff(group, name)}`,
    retryInMs,
  });
}
