import type { RestartFirst } from '../../crd/status/failover-status.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isRemoved } from '../facts/members.ts';
import { awaitsPowerOff } from '../facts/power-fence.ts';
import { worded, wordingOf } from '../facts/wording.ts';
import { withFields } from '../fields.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import { blocker } from '../requests/exclusions.ts';
import { type Change, isPlanned } from '../transition/change.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import { type Analysis, analyse } from './analysis.ts';
import { analysisWording } from './analysis-wording.ts';
import { requestForRefusedWrites } from './blocked-writes.ts';
import { chooseSuccessor, successorsOf } from './choose-successor.ts';
import { evidenceOf } from './evidence.ts';
import { expectedPrimary } from './expected-primary.ts';
import { standbyIsReady, whyNotFailOver, whyNotSwitchOver } from './guards.ts';
import { requestForPrograms } from './hung-programs.ts';
import {
  closingRemedy,
  firstStart,
  isStoppedByHost,
  maxclientsRemedy,
  type Remedy,
  redisToStart,
  scriptToEnd,
  startAdvice,
} from './remedy.ts';
import {
  begunRequest,
  type Request,
  requestedPrimary,
  requestForDrill,
  requestForRollout,
  requestOf,
} from './request.ts';
import { countedFromFailure, waitForRestart } from './restart-first.ts';
import { waitForSnapshot } from './snapshot-wait.ts';
import { whyUnverified } from './stale-primary.ts';
import {
  adviceIfExited,
  busyScriptFinding,
  isolatedPrimary,
  noCandidate,
  unreachableAdvice,
  watchedBySentinel,
} from './verdict-wording.ts';

/** Which node is primary, which should be, and what stands in the way. */
export interface PrimaryVerdict {
  /** The node that should be primary now (expected-primary.ts), alive or not. undefined: none can be determined. */
  readonly current?: string;
  /** True if `current` is alive and answers as the primary, so programs and replicas can be pointed at it. */
  readonly settled: boolean;
  readonly analysis?: Analysis & Advice;
  readonly change?: Change;
  /** Why a needed or requested change is not made now. */
  readonly blocked?: Finding;
  /** Set if `current` was found on the nodes, not in status. `byHand`: it was promoted without the controller. */
  readonly adopted?: 'first' | 'byHand';
  /** An action that may bring Redis back without a change of primary. */
  readonly remedy?: Remedy;
  /** Set while the failover waits for a restart of the primary. */
  readonly restartFirst?: RestartFirst;
  /** The time (ms from now) after which a timeout may change this verdict. */
  readonly decidesInMs?: number;
}

/** True if the primary is alive, and stays where it is. */
export const isServing = ({ settled, change }: PrimaryVerdict): boolean => settled && change === undefined;

/** Finds the primary, judges whether it is alive, and decides on a switchover or failover. */
export function decidePrimary(group: GroupFacts): PrimaryVerdict {
  const { status, spec } = group;
  const sentinelNode = group.nodes.find(({ data }) => data?.otherAgent === true);
  if (sentinelNode !== undefined) {
    const known = status.currentPrimary === undefined ? {} : { current: status.currentPrimary };
    return { ...known, settled: false, blocked: watchedBySentinel(sentinelNode) };
  }
  const expected = expectedPrimary(group);
  if (expected.kind === 'none')
    return withFields<PrimaryVerdict>(
      { settled: false, blocked: expected.finding },
      { remedy: firstStart(group) },
    );
  const current = nodeOf(group, expected.node);
  // A primary that is loading its data gets another timeout if an operator has requested its successor.
  const isAsked = wouldFailOverToRequestedNode(group, current);
  const evidence = countedFromFailure(group, current, evidenceOf(group, current));
  const { says, ...result } = analyse(evidence, spec.failover, isAsked);
  const analysis = { ...result, ...analysisWording(says, current, group) };
  const base = withFields<PrimaryVerdict>(
    { current: current.name, analysis, settled: false },
    { adopted: expected.adopted },
  );
  if (analysis.verdict === 'alive') return { ...base, settled: true, ...decideSwitchover(group, current) };
  if (analysis.verdict === 'wait')
    return withFields(base, { ...explainWait(group, current, analysis), decidesInMs: analysis.decidesInMs });
  return { ...base, ...(blockIfIsolated(current, group.now) ?? decideFailover(group, current, analysis)) };
}

type VerdictPart = Pick<PrimaryVerdict, 'change' | 'blocked' | 'decidesInMs' | 'remedy' | 'restartFirst'>;

const blockedBy = ({ retryInMs, ...blocked }: Finding): VerdictPart =>
  withFields<VerdictPart>({ blocked }, { decidesInMs: retryInMs });

/** How long (ms) to trust a host's report that Redis answers locally. After that the host is asked again. */
const localAnswerMs = 5_000;

/** Blocks the failover if the primary's host has just found that Redis still answers locally. */
function blockIfIsolated({ name, memory }: NodeFacts, now: number): VerdictPart | undefined {
  const remainingMs = (memory.aliveThereAt ?? Number.NEGATIVE_INFINITY) + localAnswerMs - now;
  if (remainingMs <= 0) return undefined;
  return { blocked: isolatedPrimary(name), decidesInMs: remainingMs };
}

/** For a primary that is neither usable nor proved dead: says what the controller waits for, and picks a remedy. */
function explainWait(group: GroupFacts, current: NodeFacts, analysis: Analysis & Advice): VerdictPart {
  const { reason } = analysis;
  const blockedWith = (advice?: Advice): Finding => worded({ reason, ...wordingOf(analysis) }, advice);
  const unverified = whyUnverified(group, current);
  if (unverified !== undefined) return { blocked: blockedWith(unverified) };
  // A Redis that its own host stopped comes back with all its writes, so it is started below without a
  // grace period.
  if (reason !== Reason.PrimaryUnreachable && !isStoppedByHost(current)) {
    const advice = reason === Reason.PrimaryUnusable ? adviceIfExited(group, current) : undefined;
    return withFields<VerdictPart>(
      { blocked: blockedWith(advice) },
      { remedy: maxclientsRemedy(group, current) },
    );
  }
  const remedy = redisToStart(group, current);
  const advice =
    startAdvice(group, current, remedy) ??
    (isStoppedByHost(current) ? undefined : unreachableAdvice(group, current));
  return withFields<VerdictPart>({ blocked: blockedWith(advice) }, { remedy });
}

/** For a live primary: picks the most urgent switchover request, and returns that change or what blocks it. */
function decideSwitchover(group: GroupFacts, current: NodeFacts): VerdictPart {
  const asked = requestOf(group, current.name);
  const first =
    requestForRefusedWrites(group, current, asked) ??
    (asked !== undefined && wouldDelayDrain(group, current, asked) ? undefined : asked) ??
    requestToVacate(group, current) ??
    requestForDrill(group, current) ??
    requestForRollout(group, current) ??
    requestForPrograms(group, current) ??
    asked;
  if (first === undefined) return {};
  const request = urgentInstead(group, current, first) ?? first;
  const { kind, to, cause } = request;
  const isByOperator = switchoverCause(cause).origin === 'operator';
  const conflict =
    isByOperator && group.status.transition === undefined ? blocker(group, 'switchover') : undefined;
  const finding =
    conflict ??
    whyNotSwitchOver({ group, from: current, to: nodeOf(group, to), cause }) ??
    waitForSnapshot(group, current, request);
  if (finding !== undefined) return blockedBy(finding);
  return { change: { kind, from: current.name, to, cause, how: 'handOver' } };
}

/** A request that waits for its standby must not hold up a switchover that ends an outage. Returns that one. */
function urgentInstead(group: GroupFacts, from: NodeFacts, { to, cause }: Request): Request | undefined {
  if (standbyIsReady({ group, from, to: nodeOf(group, to), cause }) === undefined) return undefined;
  return requestForRefusedWrites(group, from, undefined) ?? requestForPrograms(group, from);
}

/** True if the primary must leave its node, but the target of `asked` is drained or unready. `asked` then goes last. */
function wouldDelayDrain(group: GroupFacts, from: NodeFacts, asked: Request): boolean {
  if (from.isDrained && nodeOf(group, asked.to).isDrained) return true;
  // A node that has left the spec may stop at any moment, so it does not wait for the target while another is ready.
  if (!isRemoved(from.spec) || group.status.transition !== undefined) return false;
  const isReady = (to: NodeFacts): boolean =>
    whyNotSwitchOver({ group, from, to, cause: asked.cause }) === undefined;
  return !isReady(nodeOf(group, asked.to)) && successorsOf(group, from).some(isReady);
}

/** For a primary that is dead, demoted or has lost data in a restart: returns the promotion, or what blocks it. */
function decideFailover(group: GroupFacts, from: NodeFacts, analysis: Analysis & Advice): VerdictPart {
  const script = scriptToEnd(from);
  if (script !== undefined) return { blocked: busyScriptFinding(group, from.name), remedy: script };
  const best = successor(group, from);
  if ('refusals' in best) {
    const remedy = redisToStart(group, from);
    const blocked = noCandidate(analysis, best.refusals, startAdvice(group, from, remedy));
    return withFields<VerdictPart>({ blocked }, { remedy });
  }
  const open = group.status.transition;
  const continues = open !== undefined && open.to === best.name;
  // If the old primary dies during a planned change, before it was demoted, the change is a failover: data may be lost.
  // safeguard: becomes-failover
  const becomesFailover = continues && isPlanned(open) && analysis.reason !== Reason.PrimaryDemoted;
  // If the demoted primary is itself the best candidate, nothing moves, so its promotion is recorded as an adoption.
  const kind = continues && !becomesFailover ? open.kind : best.name === from.name ? 'Adoption' : 'Failover';
  const change: Change = {
    kind,
    from: continues ? (open.from ?? from.name) : from.name,
    to: best.name,
    cause: analysis.reason,
    how: 'promote',
  };
  if (kind !== 'Failover' || continues) return { change };
  const to = nodeOf(group, best.name);
  const finding = whyNotFailOver({ group, from, to });
  const restart = waitForRestart({ group, from, to, analysis, mayFailOver: finding === undefined });
  if (restart !== undefined)
    return withFields(blockedBy(restart.blocked), {
      remedy: restart.remedy,
      restartFirst: restart.restartFirst,
    });
  return finding === undefined ? { change } : withFields(blockedBy(finding), { remedy: closingRemedy(from) });
}

/**
 * Chooses the successor. If the primary is dead, not just demoted, the node that an operator has requested wins a tie.
 */
function successor(group: GroupFacts, from: NodeFacts): ReturnType<typeof chooseSuccessor> {
  const asked = from.replica === undefined ? requestedPrimary(group, from.name) : undefined;
  return chooseSuccessor(group, from, asked);
}

function wouldFailOverToRequestedNode(group: GroupFacts, from: NodeFacts): boolean {
  const asked = requestedPrimary(group, from.name);
  if (asked === undefined) return false;
  const best = successor(group, from);
  return 'name' in best && best.name === asked;
}

export function extraPrimaries(nodes: readonly NodeFacts[], current: string): NodeFacts[] {
  return nodes.filter(({ name, primary }) => name !== current && primary !== undefined);
}

function departureCause(group: GroupFacts, node: NodeFacts): Request['cause'] | undefined {
  if (node.isDrained) return Reason.NodeDrained;
  if (node.isLeaving) return Reason.NodeStopping;
  return awaitsPowerOff(group, node) ? Reason.PowerOffPending : undefined;
}

/**
 * Requests a switchover away from a node that is drained, stopping or to be powered off. Prefers a target
 * that is ready.
 */
function requestToVacate(group: GroupFacts, from: NodeFacts): Request | undefined {
  const begun = begunRequest(group.status, from, 'departure');
  if (begun !== undefined) return begun;
  const cause = departureCause(group, from);
  if (cause === undefined) return undefined;
  const attempt = group.status.failedAttempt;
  const successors = successorsOf(group, from);
  // Skip a target whose failed attempt needs an operator. A drain tries targets in order, so it skips earlier ones too.
  const failedTarget = attempt !== undefined && waitsForPerson(attempt) ? attempt.to : undefined;
  const failedIndex = successors.findIndex(({ name }) => name === failedTarget);
  const untried = successors.filter((_, at) =>
    cause === Reason.NodeDrained ? at > failedIndex : at !== failedIndex,
  );
  const others = untried.filter((node) => departureCause(group, node) === undefined);
  const to =
    others.find((node) => whyNotSwitchOver({ group, from, to: node, cause }) === undefined) ?? others[0];
  return to === undefined ? undefined : { kind: 'Switchover', to: to.name, cause };
}
