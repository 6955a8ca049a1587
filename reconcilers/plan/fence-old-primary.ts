import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import { maxLagSeconds } from '../facts/closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { othersThan } from '../facts/group-facts.ts';
import { wholeSecond } from '../facts/iso-time.ts';
import { confirmOff } from '../facts/operator-command.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { isKeptWriting, isWatched, refusesWritesInMs } from '../fencing/lease.ts';
import { proofOfFence, proofOfStop } from '../fencing/proofs.ts';
import { lastReplicaContact, missingNode } from '../fencing/replica-contact.ts';
import type { Analysis } from '../primary/analysis.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';
import { mayAskWhetherOff } from './switched-off.ts';

/** How long (ms) a machine may take to restart. */
const restartMs = 120_000;

/**
 * Whether a silent machine may be booting: it will come back by itself, unless a fence switches it off. Signs are that its
 * Redis was stopped cleanly just before the silence, that Redis refused connections while sshd did not answer, or that this
 * controller has never heard from it.
 */
function mayBeBooting({ memory }: NodeFacts, now: number): boolean {
  const { restartingAt, redisProcess, hostSilentSince, redisHeardAt, hostHeardAt } = memory;
  const { says } = redisProcess ?? {};
  const shutDownAt = says === 'stoppedCleanly' || says === 'stopping' ? hostSilentSince : undefined;
  const wentDownAt = restartingAt ?? shutDownAt;
  if (wentDownAt !== undefined) return now - wentDownAt < restartMs;
  return redisHeardAt === undefined && hostHeardAt === undefined;
}

/** If this many orders to stop Redis have failed, its machine is switched off, if there is a fence. */
const toleratedFailures = 2;

export interface Fencing {
  readonly actions: readonly Effect[];
  /** The old primary may still run, but refuses writes until a replica connects to it. */
  readonly byRefusal: boolean;
}

/** The actions that fence the old primary before the new one may take writes, or a finding that says what to wait for. */
export function fenceOldPrimary(
  group: GroupFacts,
  from: NodeFacts,
  analysis: Analysis | undefined,
): Fencing | Finding {
  // Guarded replicas cannot connect to a Redis that was restarted outside its unit, so only its host would notice one.
  const mayBeBack =
    analysis?.reason === Reason.PrimaryStopped &&
    from.redis.state === 'silent' &&
    group.nodes.some(isGuarded);
  // safeguard: fence
  const need = mayBeBack ? 'stopRedis' : (analysis?.fence ?? 'none');
  const steps = need === 'none' ? [] : fenceSteps(group, from, need);
  if ('reason' in steps) return steps;
  return { actions: steps, byRefusal: need === 'everything' && steps.length === 0 && from.off === undefined };
}

function fenceSteps(
  group: GroupFacts,
  from: NodeFacts,
  need: Exclude<Analysis['fence'], 'none'>,
): readonly Effect[] | Finding {
  const { spec, now, progress } = group;
  const node = from.name;
  const byLease = refusalByLease(group, from);
  const hasFence = from.spec?.fence !== undefined;
  // A booting machine is spared only if the end of its lease will prove the same as the fence.
  const mayReturn = hasFence && isWatched(from) && byLease !== undefined && mayBeBooting(from, now);
  const outOfBand = hasFence && !mayReturn;
  const failures = progress?.failedFences ?? 0;
  if (need === 'stopRedis') {
    const method = outOfBand && failures >= toleratedFailures ? 'outOfBand' : 'stopRedis';
    return [{ kind: 'fence', node, method }];
  }
  // A host that answers stops the units itself: the plan has them stopped before any start.
  const unitsInReach = spec.units.length === 0 || from.activeUnits !== undefined;
  if (need === 'units' && unitsInReach) return [];
  const proof = proofOfFence(from, now);
  // The end of its lease proves that its units have ended; its Redis may still take writes.
  if (proof !== undefined && !(proof === 'LeaseExpired' && isKeptWriting(from))) return [];
  // If the machine is already off, this proves it at once. If it is booting, nothing happens to it.
  if (mayReturn && mayAskWhetherOff(from, now)) return [{ kind: 'askWhetherOff', node }];
  // If the fence cannot be reached either, the node's own watch proves the same, only later.
  if (outOfBand) return failures > 0 && byLease === 0 ? [] : [{ kind: 'fence', node, method: 'outOfBand' }];
  if (spec.failover.fencing === 'BestEffort') return [];
  // Its Redis is dead, so writes may move at once. The units wait for the end of its lease.
  if (need === 'units' && isWatched(from)) return [];
  if (byLease === 0) return [];
  return byLease === undefined ? unproved(group, from) : waitsForLease(group, from, byLease);
}

/**
 * Repeats a fence whose proof was lost: the previous controller fenced the old primary and died before it recorded that. The
 * new node is primary already, but its units still wait for the proof. Fencing twice does no harm.
 */
export function fencesAgain(group: GroupFacts, primary: NodeFacts): Effect[] {
  const { status, nodes, progress } = group;
  const { transition } = status;
  if (transition?.kind !== 'Failover' || transition.step !== 'Fence') return [];
  const from = nodes.find(({ name }) => name === transition.from);
  if (from === undefined || from.name === primary.name || from.spec?.fence === undefined) return [];
  if ((progress?.failedFences ?? 0) > 0 || from.data !== undefined) return [];
  return proofOfStop(from, group) !== undefined || from.activeUnits !== undefined
    ? []
    : [{ kind: 'fence', node: from.name, method: 'outOfBand' }];
}

function unproved(group: GroupFacts, from: NodeFacts): Finding {
  const why = whyUnproved(group.nodes, from);
  const advice = say`${from.name} may still be running, and ${why}. Power it off, then run: ${confirmOff(group, from.name)}`;
  return { reason: Reason.FencingMissing, ...advice };
}

function whyUnproved(nodes: readonly NodeFacts[], from: NodeFacts): string {
  if (!isWatched(from)) return 'nothing proves that it is off';
  const missing = missingNode(othersThan(nodes, from));
  if (missing !== undefined)
    return `its own watch proves nothing: ${missing} does not answer either and may still be its replica`;
  return isKeptWriting(from)
    ? 'it may still take writes: it had a replica that is not in spec.nodes, and the understudy-node installed there is too old to refuse writes in that case'
    : 'nothing proves that it is off';
}

/** How long (ms) an isolated primary can still accept writes, if it is set to refuse them without a replica. */
const refusalMs = (maxLagSeconds + 2) * 1000;

/**
 * Time (ms) until a silent, watched primary certainly refuses writes, by its own min-replicas-to-write or by its watch. At 0
 * another node may accept them. This says nothing about its units, which wait for the lease.
 */
function refusalByLease(
  { nodes, now }: Pick<GroupFacts, 'nodes' | 'now'>,
  from: NodeFacts,
): number | undefined {
  const byWatch = refusesWritesInMs(from, now);
  // Another silent node may still be its replica, and keep it accepting writes forever.
  if (byWatch === undefined || missingNode(othersThan(nodes, from)) !== undefined) return undefined;
  const { redisDownSince } = from.memory;
  // safeguard: refuses-alone
  if (from.lastSeen?.refusesAlone !== true || redisDownSince === undefined) return byWatch;
  // Its replicas may have acknowledged writes until a little after they last heard it.
  const silent = now - Math.max(redisDownSince, lastReplicaContact(from, now));
  return Math.min(byWatch, Math.max(0, refusalMs - silent));
}

function waitsForLease(group: GroupFacts, from: NodeFacts, retryInMs: number): Finding {
  const { name } = from;
  const end = wholeSecond(group.now + retryInMs);
  const advice = say`${name} may still take writes. The failover goes on at about ${end}, when it no longer can. To fail over sooner, power ${name} off and run: ${confirmOff(group, name)}`;
  return { reason: Reason.WaitingForLease, ...advice, retryInMs };
}
