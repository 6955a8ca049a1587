import { reconcile } from '../../../reconcilers/reconcile.ts';
import { withGroup } from '../../access/open-group.ts';
import { reliableLook } from '../../operations/reliable-look.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import type { Look } from '../../render/look.ts';
import { planText } from '../../render/plan-text.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { actionDocument } from './action-document.ts';

/** Prints what the controller would do now, or after `resume`, and why. Changes nothing. */
export async function planCommand(
  terminal: Terminal,
  options: GroupChoice & OutputOptions,
): Promise<ExitCode> {
  const look = asResumed(await withGroup(options, reliableLook));
  if (options.json === true) terminal.out(`${JSON.stringify(planDocument(look))}\n`);
  else terminal.out(planText(look, terminal));
  return ExitCode.done;
}

/** A paused group has no plan; this gives the plan that starts when it is resumed. */
export function asResumed(look: Look): Look {
  const { situation } = look;
  if (!situation.spec.paused) return look;
  return { ...look, decision: reconcile({ ...situation, spec: { ...situation.spec, paused: false } }) };
}

function planDocument({ document, controllerRunning, situation, decision }: Look): object {
  const { verdict, epoch, plan, actions, lookAgainInMs } = decision;
  return {
    group: document.group.metadata.name,
    controllerRunning,
    paused: situation.spec.paused,
    lead: verdict,
    epoch,
    actions: actions.map((action) => actionDocument(action, epoch)),
    blocked: plan.blocked,
    unitsBlocked: plan.unitsBlocked,
    lookAgainInMs,
  };
}
