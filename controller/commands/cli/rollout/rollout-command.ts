import { rolloutAnnotation } from '../../../../crd/annotations.ts';
import {
  formatRolloutRequest,
  type RolloutRecord,
  rolloutArgs,
} from '../../../../crd/requests/rollout-request.ts';
import type { Status } from '../../../../crd/status.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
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
  flags: TimeoutFlags & { readonly stay?: boolean },
): Promise<CommandOutcome> {
  const request = formatRolloutRequest(Date.now(), { stays: flags.stay === true });
  const trialMs = access.group.spec.switchover.trialSeconds * 1000;
  let backAt: number | undefined;
  return submitAndFollow(terminal, access, {
    kind: 'rollout',
    annotation: rolloutAnnotation,
    request,
    seconds: flags.timeout,
    follow: (status, step) => {
      const { rollouts: { open, last } = {}, currentPrimary, failedAttempt, lastTransition } = status;
      if (open?.request === request) step(stepText(open));
      if (last?.request !== request) return undefined;
      if (failedAttempt?.back !== undefined) {
        step(`the rollout has failed; moving the primary back to ${failedAttempt.back}`);
        return undefined;
      }
      const hasMovedBack =
        lastTransition?.cause === Reason.PutBack && lastTransition.startTime >= last.startTime;
      if (!hasMovedBack || programOutage(status) !== undefined) return outcomeOf(access, last, status);
      // The programs get a trial there too, since that node may have the same code.
      backAt ??= performance.now();
      step(`checking that the programs keep running on ${currentPrimary}`);
      return performance.now() - backAt < trialMs ? undefined : outcomeOf(access, last, status);
    },
  });
}

/** The message of the finding that says that a program works nowhere. */
const programOutage = ({ findings = [] }: Status): string | undefined =>
  findings.find(({ condition, severity }) => condition === 'UnitsPlaced' && severity === 'critical')?.message;

function outcomeOf(access: GroupAccess, rollout: RolloutRecord, status: Status): CommandOutcome {
  const { outcome, message, request } = rollout;
  const { currentPrimary: primary } = status;
  const details = { message, primary, rollout };
  if (outcome === 'Completed') return done(message, details);
  const [word, verb] = outcome === 'Failed' ? ['failed', 'failed'] : ['stopped', 'was stopped'];
  const outage = programOutage(status);
  const text = [
    `The rollout ${verb} while ${stepText(rollout)}: ${message}`,
    ...(outage === undefined ? [] : [outage]),
    `The primary is ${primary ?? 'unknown'}. Once the cause is fixed, run: ${operatorCommand(access, ...rolloutArgs(request))}`,
  ].join('\n');
  return { code: ExitCode.failed, text, document: { outcome: word, ...details, outage } };
}
