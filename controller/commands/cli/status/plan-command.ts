import type { Action } from '../../../../reconcilers/action.ts';
import { derive } from '../../../../reconcilers/facts/derive.ts';
import { pendingEditCosts } from '../../../../reconcilers/plan/settings/costly-settings.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import type { GroupView } from '../../../serve/render/group-view.ts';
import { planText } from '../../../serve/render/plan-text.ts';
import { stepOf } from '../../operations/decisions/postponed-steps.ts';
import { reliableProbe } from '../../operations/probe.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import { askForDecisions } from '../run-task.ts';
import type { Terminal } from '../terminal.ts';

/** Prints what the controller would do now, or after `resume`, and why. Changes nothing. */
export async function planCommand(
  terminal: Terminal,
  access: GroupAccess,
  { json }: OutputOptions,
): Promise<ExitCode> {
  const view = asResumed(await reliableProbe(access));
  const postponed = await postponedActions(terminal, access, view);
  if (json === true) terminal.out(`${JSON.stringify(planDocument(view, postponed))}\n`);
  else terminal.out(planText(view, terminal, postponed));
  return ExitCode.done;
}

/** Returns the indexes of the planned actions that the running controller does not take for now. */
async function postponedActions(terminal: Terminal, access: GroupAccess, view: GroupView): Promise<number[]> {
  const { actions } = view.decision;
  const isIdle = view.situation.spec.paused || actions.every(({ kind }) => kind === 'record');
  if (isIdle || !view.controllerRunning) return [];
  const answer = await askForDecisions(terminal, access);
  if (typeof answer !== 'string')
    return actions.flatMap((action, index) => (answer.postponed?.includes(stepOf(action)) ? index : []));
  terminal.err(`It is unknown whether the controller is holding an action back. ${answer}\n`);
  return [];
}

/** Returns the view with the plan that would run after `resume`, since a paused group has no plan. */
export function asResumed(view: GroupView): GroupView {
  const { situation } = view;
  if (!situation.spec.paused) return view;
  return { ...view, decision: reconcile({ ...situation, spec: { ...situation.spec, paused: false } }) };
}

function planDocument(
  { document, controllerRunning, situation, decision }: GroupView,
  postponed: readonly number[],
): object {
  const { verdict, epoch, plan, actions, lookAgainInMs } = decision;
  const costs = pendingEditCosts(derive(situation));
  return {
    group: document.group.metadata.name,
    controllerRunning,
    paused: situation.spec.paused,
    lead: verdict,
    epoch,
    actions: actions.map(actionDocument),
    ...(postponed.length > 0 && { heldBack: postponed }),
    ...(costs.length > 0 && { costs }),
    blocked: plan.blocked,
    unitsBlocked: plan.unitsBlocked,
    lookAgainInMs,
  };
}

export function actionDocument(action: Action): object {
  if (action.kind === 'record') return { ...action, status: { ...action.status, events: undefined } };
  // Names only: the value of a setting may be a secret.
  if (action.kind === 'applyConfig') return { ...action, settings: Object.keys(action.settings) };
  return action;
}
