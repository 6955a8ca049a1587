import type { Drill, DrillKind } from '../../crd/spec/drill-spec.ts';
import { isTimer } from '../../crd/spec/unit-spec.ts';
import type { Status } from '../../crd/status.ts';
import { conditionOf, isStandbyReady, isTrue } from '../facts/condition-of.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { othersThan } from '../facts/group-facts.ts';
import { isoTime } from '../facts/iso-time.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';
import { stepsOf } from './drill.ts';

/** A request is carried out within this time (ms), or not at all: it may stay in the file for years. */
const requestMs = 60_000;
/** How late (ms) a drill of the schedule may begin. After that it waits for the next time: nobody expects it at noon. */
const lateMs = 600_000;

interface Wanted {
  readonly kind: DrillKind;
  readonly maxSeconds: number;
  readonly request?: string;
}

/** The drill that begins now, if one is due and nothing speaks against it. */
export function dueDrill(group: GroupFacts): Drill | undefined {
  const wanted = asked(group) ?? scheduled(group);
  const from = group.status.currentPrimary;
  if (wanted === undefined || from === undefined || whyNoDrill(group, wanted.kind) !== undefined)
    return undefined;
  const to = othersThan(group.nodes, { name: from }).find(({ inSyncWith }) => inSyncWith === from);
  const [step] = stepsOf[wanted.kind];
  if (to === undefined || step === undefined) return undefined;
  const startTime = isoTime(group.now);
  return { ...wanted, from, to: to.name, startTime, steps: [], step, stepTime: startTime };
}

function asked({ overrides: { drill }, status: { drills }, spec, now }: GroupFacts): Wanted | undefined {
  if (drill === undefined || Math.abs(now - drill.at) > requestMs || drill.request === drills?.last?.request)
    return undefined;
  const { kind, request } = drill;
  return { kind, request, maxSeconds: spec.drill?.maxSeconds ?? 120 };
}

/** One that failed has to be understood first: the schedule goes on when a drill that somebody asks for has passed. */
function scheduled({
  spec,
  status: { drills, findings },
  drillDue: due,
  now,
}: GroupFacts): Wanted | undefined {
  const { since, last } = drills ?? {};
  if (spec.drill === undefined || due === undefined || since === undefined) return undefined;
  const isNew = due.at > Math.max(Date.parse(since), Date.parse(last?.startTime ?? since));
  if (!isNew || now - due.at > lateMs || last?.outcome === 'Failed') return undefined;
  if (findings?.some(({ reason }) => reason === Reason.CoolingDown)) return undefined;
  return { kind: spec.drill.kind, maxSeconds: spec.drill.maxSeconds };
}

/** Why no drill may begin now. */
export function whyNoDrill(
  {
    spec,
    status,
  }: {
    readonly spec: Pick<GroupFacts['spec'], 'primary' | 'nodes' | 'units' | 'failover'>;
    readonly status: Status;
  },
  kind: DrillKind,
): Finding | undefined {
  for (const type of ['Ready', 'FailoverReady'] as const)
    if (!(type === 'Ready' || kind === 'power-off' ? isTrue(status, type) : isStandbyReady(spec, status))) {
      const { reason = Reason.NoPrimaryKnown, message = 'The controller has not looked at the group yet.' } =
        conditionOf(status, type) ?? {};
      return { reason: reason as Reason, message };
    }
  if (status.transition !== undefined || spec.primary !== (status.lastRequestedPrimary ?? spec.primary))
    return { reason: Reason.SwitchoverInProgress, message: 'A change of primary is under way.' };
  if (status.drills?.open !== undefined)
    return { reason: Reason.DrillInProgress, message: 'Another drill is under way.' };
  if (status.rollouts?.open !== undefined)
    return { reason: Reason.RolloutInProgress, message: 'A rollout is in progress.' };
  if (kind === 'kill-programs' && spec.units.length === 0)
    return { reason: Reason.NoUnits, message: 'The group has no programs (spec.units).' };
  if (kind === 'kill-programs' && spec.units.every(({ name }) => isTimer(name)))
    return {
      reason: Reason.NoUnits,
      message: 'The group has only timers, whose jobs a drill does not kill.',
    };
  const primary = spec.nodes.find(({ name }) => name === status.currentPrimary);
  if (kind === 'power-off' && primary?.fence?.powerOn === undefined)
    return {
      reason: Reason.FencingMissing,
      message: `Nothing could switch ${primary?.name ?? 'the primary'} on again. Give it a fence with powerOn in spec.nodes.`,
    };
  return undefined;
}
