import { rolloutAnnotation } from '../../../../crd/annotations.ts';
import { formatRolloutRequest, type RolloutRecord } from '../../../../crd/requests/rollout-request.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { stepText } from '../../../serve/render/sections.ts';
import { ExitCode } from '../exit-code.ts';
import { type CommandOutcome, done } from '../outcome.ts';
import type { TimeoutFlags } from '../program-frame.ts';
import { submitAndFollow } from '../submit-request.ts';
import type { Terminal } from '../terminal.ts';

/** Requests a rollout, which restarts the programs on one node at a time, and waits for its result. */
export async function rolloutCommand(
  terminal: Terminal,
  access: GroupAccess,
  flags: TimeoutFlags,
): Promise<CommandOutcome> {
  const request = formatRolloutRequest(Date.now());
  return submitAndFollow(terminal, access, {
    kind: 'rollout',
    annotation: rolloutAnnotation,
    request,
    seconds: flags.timeout,
    follow: ({ rollouts: { open, last } = {}, currentPrimary, failedAttempt }, step) => {
      if (open?.request === request) step(stepText(open));
      if (last?.request !== request) return undefined;
      if (failedAttempt?.back === undefined) return outcomeOf(access, last, currentPrimary);
      step(`the rollout has failed; moving the primary back to ${failedAttempt.back}`);
      return undefined;
    },
  });
}

function outcomeOf(access: GroupAccess, rollout: RolloutRecord, primary: string | undefined): CommandOutcome {
  const { outcome, message } = rollout;
  const details = { message, primary, rollout };
  if (outcome === 'Completed') return done(message, details);
  const [word, verb] = outcome === 'Failed' ? ['failed', 'failed'] : ['stopped', 'was stopped'];
  const text = `The rollout ${verb} while ${stepText(rollout)}: ${message}\nThe primary is ${primary ?? 'unknown'}. Once the cause is fixed, run: ${operatorCommand(access, 'rollout')}`;
  return { code: ExitCode.failed, text, document: { outcome: word, ...details } };
}
