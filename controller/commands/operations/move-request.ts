import { failbackAnnotation } from '../../../crd/annotations.ts';
import type { Status } from '../../../crd/status.ts';
import { joined, say } from '../../../reconcilers/facts/advice.ts';
import { understudy } from '../../../reconcilers/facts/operator-command.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { nodeProblem } from '../../../reconcilers/facts/why-unusable.ts';
import { switchoverWaits } from '../../../reconcilers/primary/guards.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { controllerFindings } from '../../serve/render/conditions.ts';
import type { GroupDocument, GroupView } from '../../serve/render/group-view.ts';

export interface RequestRefusal {
  readonly reason: string;
  readonly message: string;
}

/** An operator's request for a switchover or failback. */
export interface MoveRequest {
  readonly to: string;
  /**
   * Set if the primary has left `to` since it was last requested. Only a failback request for this epoch moves it back.
   */
  readonly failbackEpoch?: number;
}

/** Builds the request that moves the primary to `to`. `current`: the primary as just probed, if known. */
export function moveRequest(recorded: Status, to: string, current: string | undefined): MoveRequest {
  const needsFailback = recorded.lastRequestedPrimary === to && current !== to;
  return needsFailback ? { to, failbackEpoch: recorded.epoch ?? 0 } : { to };
}

/**
 * Stores the request, and returns true if it is new. Edits `spec.primary` first, or a failback could go to
 * another node.
 */
export async function submitMove(access: GroupAccess, { to, failbackEpoch }: MoveRequest): Promise<boolean> {
  let isNew = await access.editSpec({ primary: to });
  if (failbackEpoch !== undefined)
    await access.request(failbackAnnotation, (value) => {
      isNew ||= value !== String(failbackEpoch);
      return String(failbackEpoch);
    });
  return isNew;
}

/** Returns a refusal if no controller is running or the group is paused. Needs no probe. */
export function whyInactive(document: GroupDocument, controllerRunning: boolean): RequestRefusal | undefined {
  const { absent, start } = document.controllerAdvice;
  if (!controllerRunning)
    return { reason: 'NoController', ...say`${absent}, so nothing would happen. ${start}` };
  if (!document.group.spec.paused) return undefined;
  return {
    reason: Reason.Paused,
    ...say`The group is paused. To resume it, run: ${understudy(document, 'resume')}`,
  };
}

export function isPrimaryAlready({ recorded, decision }: GroupView, node: string): boolean {
  const { current, analysis } = decision.verdict;
  return current === node && analysis?.verdict === 'alive' && recorded.transition === undefined;
}

/** Asks the controller's own planner why the request would be refused now. undefined if it would not be. */
export function whyRefused(view: GroupView, request: MoveRequest): RequestRefusal | undefined {
  if (!view.controllerRunning && view.controllers.length > 0)
    return { reason: 'NoController', message: joined(controllerFindings(view)).message };
  if (view.situation.problem?.reason === Reason.OtherController) return view.situation.problem;
  const inactive = whyInactive(view.document, view.controllerRunning);
  if (inactive !== undefined) return inactive;
  // If the primary is failing, check only that the target answers. Only the controller knows the primary's last state.
  if (view.decision.verdict.analysis !== undefined && view.decision.verdict.analysis.verdict !== 'alive')
    return refusalIfUnreachable(view.situation, request.to);
  return plannersRefusal(withRequest(view.situation, request), request.to);
}

function refusalIfUnreachable(situation: Situation, to: string): RequestRefusal | undefined {
  const node = situation.observation.nodes.find(({ name }) => name === to);
  if (node?.redis.state === 'answers') return undefined;
  const problem = node === undefined ? 'does not answer' : nodeProblem(node);
  return { reason: Reason.CandidateUnreachable, message: `${to} ${problem}.` };
}

function withRequest(situation: Situation, { to, failbackEpoch }: MoveRequest): Situation {
  const failback = failbackEpoch === undefined ? {} : { failbackEpoch };
  return {
    ...situation,
    spec: { ...situation.spec, primary: to },
    overrides: { ...situation.overrides, ...failback },
  };
}

/** Returns what blocks the move to `to`. A verdict that only waits for a snapshot or a catch-up is no refusal. */
function plannersRefusal(situation: Situation, to: string): Finding | undefined {
  const { verdict, plan } = reconcile(situation);
  if (verdict.change?.to === to) return plan.blocked;
  if (switchoverWaits.includes(verdict.blocked?.reason)) return undefined;
  if (verdict.current === to && verdict.analysis?.verdict === 'alive') return undefined;
  return (
    verdict.blocked ??
    plan.blocked ?? {
      reason: 'NoEligibleCandidate',
      message: `The controller would make ${verdict.change?.to ?? verdict.current} the primary instead.`,
    }
  );
}
