import { derive, nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isHeld } from '../facts/programs/held-units.ts';
import type { Situation } from '../facts/situation.ts';
import { successorsOf } from '../primary/choose-successor.ts';
import { isFailbackManual, requestOf } from '../primary/request.ts';
import { windowIsOpen } from '../primary/standby-readiness.ts';
import { type Finding, Reason } from '../reasons.ts';
import { type Decision, reconcile } from '../reconcile.ts';

/** A consequence of a proposed edit of the group that its reviewer must know about. */
export interface Disruption {
  /** `primary` and `standby`: that node is removed, or gets another address. */
  readonly kind:
    | 'move'
    | 'stop'
    | 'unmanaged'
    | 'primary'
    | 'standby'
    | 'address'
    | 'memory'
    | 'setting'
    | 'request'
    | 'group'
    | 'rejected';
  /** `later`: once the group is resumed, or an obstacle is gone. */
  readonly when: 'now' | 'later';
  readonly message: string;
  readonly programs?: readonly string[];
  /** Why a move would be refused. */
  readonly reason?: string;
}

export const primaryIn = ({ status, spec }: Pick<Situation, 'status' | 'spec'>): string =>
  status.currentPrimary ?? spec.primary;

/** The units that run on the node. Without a probe or a record, the primary is assumed to run them all. */
export function runningOn(group: GroupFacts, { name, activeUnits, recorded }: NodeFacts): readonly string[] {
  const isRunning = (unit: string): boolean =>
    recorded?.units?.some((one) => one.name === unit && ['running', 'starting'].includes(one.state)) ??
    name === primaryIn(group);
  return activeUnits ?? group.spec.units.map((unit) => unit.name).filter(isRunning);
}

/**
 * Predicts whether the primary would move and which programs would stop. Runs `reconcile` only if nodes were probed.
 */
export function movesAndStops(situation: Situation): Disruption[] {
  if (situation.spec.paused)
    return movesAndStops({ ...situation, spec: { ...situation.spec, paused: false } }).map((one) => ({
      ...one,
      when: 'later',
      message: `Once the group is resumed: ${one.message}`,
    }));
  const group = derive(situation);
  const decision = situation.observation.nodes.length > 0 ? reconcile(situation) : undefined;
  const move = primaryMove(group, decision) ?? automaticFailback(group);
  const stops = group.nodes.flatMap((node): Disruption[] => {
    const losesPrimary = move?.when === 'now' && node.name === primaryIn(group);
    const programs = runningOn(group, node).filter(
      (unit) => losesPrimary || isHeld(group, unit) || isStopPlanned(decision, node.name, unit),
    );
    const names = programs.map((unit) => (isHeld(group, unit) ? `${unit} (held)` : unit)).join(', ');
    const message = `${names} would stop on ${node.name}.`;
    return programs.length === 0 ? [] : [{ kind: 'stop', when: 'now', message, programs }];
  });
  return move === undefined ? stops : [move, ...stops];
}

const isStopPlanned = (decision: Decision | undefined, node: string, unit: string): boolean =>
  decision?.actions.some(
    (action) =>
      ['stopUnits', 'beginStop', 'shutOut', 'kill'].includes(action.kind) &&
      'units' in action &&
      action.node === node &&
      action.units.includes(unit),
  ) === true;

function primaryMove(group: GroupFacts, decision: Decision | undefined): Disruption | undefined {
  const { change, blocked, current: from = primaryIn(group) } = decision?.verdict ?? {};
  const drainTarget = nodeOf(group, from).isDrained ? 'a node that is not drained' : undefined;
  const to = change?.to ?? requestOf(group, from)?.to ?? drainTarget;
  if (to === undefined || to === from) return undefined;
  const wait = decision === undefined ? waitForWindow(group, from) : blocked;
  if (wait?.reason === Reason.WaitingForWindow) {
    const message = `The primary would move from ${from} later. ${wait.message}`;
    return { kind: 'move', when: 'later', message, reason: wait.reason };
  }
  if (decision === undefined || change !== undefined)
    return { kind: 'move', when: 'now', message: `The primary would move from ${from} to ${to}.` };
  const message = `The move from ${from} to ${to} would be refused for now, and made once it is possible. ${blocked?.message ?? 'No node can take over.'}`;
  return { kind: 'move', when: 'later', message, ...(blocked && { reason: blocked.reason }) };
}

/** The window is the one obstacle that needs no probe. */
function waitForWindow(group: GroupFacts, current: string): Finding | undefined {
  const from = nodeOf(group, current);
  const request = requestOf(group, current);
  const to = request === undefined ? successorsOf(group, from)[0] : nodeOf(group, request.to);
  return to && windowIsOpen({ group, from, to, cause: request?.cause ?? Reason.NodeDrained });
}

/** Predicts an automatic failback. One pass cannot show it, because it waits until the node has been stable. */
function automaticFailback(group: GroupFacts): Disruption | undefined {
  const { primary, failback } = group.spec;
  if (failback.policy !== 'Automatic' || primary === primaryIn(group)) return undefined;
  if (isFailbackManual(group, primary) || nodeOf(group, primary).isDrained) return undefined;
  const message = `The primary would fail back to ${primary} as soon as spec.failback allows it.`;
  return { kind: 'move', when: 'later', message };
}
