import { type Drill, type DrillKind, type Drills, lackForDrill } from '../../crd/spec/drill-spec.ts';
import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import type { UnitSpec } from '../../crd/spec/unit-spec.ts';
import type { Status } from '../../crd/status.ts';
import { conditionOf, isBlockedOnlyBy, isStandbyReady, isTrue } from '../facts/condition-of.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { fenceFaults } from '../facts/power-fence.ts';
import { programsOf } from '../facts/programs/rolling-out.ts';
import { latestRun } from '../facts/schedule-in-force.ts';
import { onWall, stamp } from '../facts/time/wall-clock.ts';
import { hostProblem } from '../facts/why-unusable.ts';
import { whyNotMoveBack } from '../primary/candidate.ts';
import { preferredStandby } from '../primary/choose-successor.ts';
import { cooldownEnd } from '../primary/cooldown.ts';
import { isPrimaryRequested } from '../primary/request.ts';
import { whyNotReady, windowIsOpen } from '../primary/standby-readiness.ts';
import { type Finding, Reason } from '../reasons.ts';
import { withAnswer } from '../requests/accept.ts';
import { blocker, mayStart, type Recorded } from '../requests/exclusions.ts';
import { stepsOf } from '../transition/drill.ts';

/** How late (ms) a scheduled drill may begin. After that it is skipped, so that it never runs at an unexpected time. */
const maxDelayMs = 600_000;

type DrillOptions = Pick<Drill, 'kind' | 'maxSeconds' | 'request'>;

/**
 * Starts or refuses a requested drill (a failover test), or starts a scheduled one. Returns the new `status.drills`.
 */
export function withDueDrill(group: GroupFacts, known: Drills | undefined): Drills | undefined {
  const { drill: asked } = group.overrides;
  // A server may take minutes to boot.
  const maxSeconds = group.spec.drill?.maxSeconds ?? (asked?.kind === 'power-off' ? 600 : 120);
  const begin = (request: string) => asked && openDrill(group, { kind: asked.kind, request, maxSeconds });
  const answered = withAnswer(group, { kind: 'drill', asked, known, begin });
  const due = answered === known ? dueBySchedule(group) : undefined;
  const open = due && openDrill(group, due);
  return open === undefined || 'reason' in open ? answered : { ...known, open };
}

/** The record of a new drill, or the finding that refuses it. undefined: the group is not ready, so the drill waits. */
function openDrill(group: GroupFacts, wanted: DrillOptions): Drill | Finding | undefined {
  const from = group.status.currentPrimary;
  if (from === undefined || whyNoDrill(group, wanted.kind) !== undefined)
    return whyImpossible(group, wanted.kind);
  if (isPrimaryRequested(group)) return undefined;
  const to = preferredStandby(group, nodeOf(group, from));
  const [step] = stepsOf[wanted.kind];
  if (to === undefined || step === undefined) return undefined;
  const move = { group, from: nodeOf(group, from), to, cause: Reason.Drill };
  const obstacle =
    (wanted.kind === 'kill-redis' ? cannotKillRedis(group, move.from) : undefined) ??
    (wanted.kind === 'kill-programs'
      ? windowIsOpen(move)
      : (whyNotMoveBack(group, move.from, to) ?? whyNotReady(move)));
  if (obstacle !== undefined) return obstacle;
  const startTime = stamp(group.wall, group.now);
  return { ...wanted, from, to: to.name, startTime, steps: [], step, stepTime: startTime };
}

/** The scheduled drill that is due. A failure needs a diagnosis, so none is due while the last drill has failed. */
function dueBySchedule(group: GroupFacts): DrillOptions | undefined {
  const { spec, status, now, wall } = group;
  const due = group.reports.drillDue;
  const { since, last } = status.drills ?? {};
  if (spec.drill === undefined || due === undefined || since === undefined) return undefined;
  const isNew =
    due.at > Math.max(latestRun(group, since, due), latestRun(group, last?.startTime ?? since, due));
  if (!isNew || onWall(wall, now) - due.at > maxDelayMs || last?.outcome === 'Failed') return undefined;
  if (cooldownEnd(group) !== undefined || !mayStart(group, 'scheduledDrill')) return undefined;
  // Only an operator knows whether a fence that hit the wrong node has been corrected.
  if (spec.drill.kind === 'power-off' && status.powerFences?.some(({ hit }) => hit !== undefined))
    return undefined;
  return { kind: spec.drill.kind, maxSeconds: spec.drill.maxSeconds };
}

/** Why no drill may begin now, as far as status shows. */
export function whyNoDrill(group: Recorded & Pick<GroupFacts, 'spec'>, kind: DrillKind): Finding | undefined {
  const { spec, status } = group;
  const refusal = blocker(group, 'drill') ?? whyImpossible(group, kind);
  if (refusal !== undefined) return refusal;
  // Allow a power-off drill despite `FenceMisdirected`, because only a drill can show that the fence has been
  // corrected.
  const isTolerated =
    kind === 'power-off' ? isBlockedOnlyBy(status, [Reason.FenceMisdirected]) : isStandbyReady(spec, status);
  for (const type of ['Ready', 'FailoverReady'] as const) {
    const { reason = Reason.NoPrimaryKnown, message = 'The controller has not observed the group yet.' } =
      conditionOf(status, type) ?? {};
    if (!(isTrue(status, type) || (type === 'FailoverReady' && isTolerated)))
      return { reason: reason as Reason, message };
  }
  if (spec.primary !== (status.lastRequestedPrimary ?? spec.primary))
    return { reason: Reason.SwitchoverInProgress, message: `${spec.primary} was requested as the primary.` };
  return kind === 'power-off' ? faultyFence(status) : undefined;
}

/** Why the drill cannot run on this primary, however healthy the group is. */
function whyImpossible(
  { spec, status }: Pick<GroupFacts, 'spec' | 'status'>,
  kind: DrillKind,
): Finding | undefined {
  const primary = spec.nodes.find(({ name }) => name === status.currentPrimary);
  const lack = primary && lackForDrill(spec, kind, primary);
  if (lack !== undefined) return { reason: lackReasons[kind] ?? Reason.NoUnits, message: `${lack}.` };
  const isKillable = ({ name, hold }: UnitSpec): boolean =>
    hold !== true && !status.heldUnits?.some((one) => one.name === name);
  if (kind !== 'kill-programs' || primary === undefined || programsOf(spec).some(isKillable))
    return undefined;
  return { reason: Reason.UnitHeld, message: 'No program runs that is not held, so there is none to kill.' };
}

const lackReasons: Partial<Record<DrillKind, Reason>> = {
  'kill-redis': Reason.HostUnusable,
  'power-off': Reason.FencingMissing,
};

/** A group without programs may be healthy although its host cannot kill Redis. */
function cannotKillRedis({ spec }: GroupFacts, { name, host }: NodeFacts): Finding | undefined {
  if (host.state !== 'answers')
    return {
      reason: Reason.HostUnusable,
      message: `${hostProblem(name, host)}, so nothing could kill its Redis.`,
    };
  if (host.redisUnit?.state === 'running') return undefined;
  const message = `Redis on ${name} does not run as ${redisUnitOf(spec, name)}, so nothing could kill it.`;
  return { reason: Reason.RedisOutsideUnit, message };
}

function faultyFence(status: Status): Finding | undefined {
  const primary = status.currentPrimary;
  const { state = 'Unchecked' } = status.powerFences?.find(({ node }) => node === primary) ?? {};
  const reason = state === 'Misdirected' ? undefined : fenceFaults[state];
  const finding = status.findings?.find((one) => one.reason === reason && one.subject === primary);
  return reason && { reason, message: finding?.message ?? `The fence of ${primary} does not work.` };
}
