import { drillAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import type { Drill, DrillKind, DrillStep } from '../../../crd/spec/drill-spec.ts';
import type { Status } from '../../../crd/status.ts';
import { whyNoDrill } from '../../../reconcilers/drill/due-drill.ts';
import { usualStartupSeconds } from '../../../reconcilers/plan/programs/warm-standby.ts';
import { drillDowntime } from '../../../reconcilers/report/change-lines.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { confirmed } from '../confirmed.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import { printOutcome } from '../outcome.ts';
import { recordedAfterBackup, refused, submitAndFollow, whyNobodyActs } from '../submit-request.ts';
import type { Terminal } from '../terminal.ts';
import { reportOf, reportText, writeReport } from './drill-report.ts';

interface DrillOptions extends OutputOptions {
  readonly kind: DrillKind;
  /** Do not ask before it begins. */
  readonly yes?: boolean | undefined;
  /** How long clients and programs may stand still (s). */
  readonly targetSeconds: number;
  /** Where the report is written, as Markdown. */
  readonly output?: string | undefined;
}

/** How long (s) to wait after the end for what the drill's client saw. */
const clientSeconds = 10;

const notConfirmed = { reason: 'NotConfirmed', message: 'It was not confirmed, so nothing was done.' };

/** Tries a failure or a switchover on purpose, puts everything back, and reports what clients saw. */
export async function drillCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: DrillOptions,
): Promise<ExitCode> {
  const { kind } = options;
  const { group, commandOptions } = access;
  const obstacle = (status: Status) =>
    whyNoDrill({ spec: group.spec, commandOptions, status, now: Date.now() }, kind);
  const why = (await whyNobodyActs(access)) ?? obstacle((await recordedAfterBackup(terminal, access)).status);
  if (why !== undefined) return printOutcome(terminal, options, refused('drill', why));
  const plan = planText(kind, (await access.record()).status);
  if (options.yes !== true) {
    if (!terminal.isInteractive)
      throw new UnderstudyError('BadUsage', `${plan}\nTo hold it without a question, add --yes.`);
    if (!(await confirmed(terminal, plan)))
      return printOutcome(terminal, options, refused('drill', notConfirmed));
  }
  const request = formatDrillRequest({ kind, at: Date.now() });
  let endedAt: number | undefined;
  let report: ReturnType<typeof reportOf> | undefined;
  const outcome = await submitAndFollow(terminal, access, {
    kind: 'drill',
    annotation: drillAnnotation,
    request,
    seconds: Number.POSITIVE_INFINITY,
    obstacle,
    follow: (status, step) => {
      const { open, last } = status.drills ?? {};
      if (open?.request === request) step(words[open.step](open));
      if (last?.request !== request) return undefined;
      endedAt ??= performance.now();
      const isKnown = last.writes !== undefined || last.clientProblem !== undefined;
      const waited = (performance.now() - endedAt) / 1000;
      if (!isKnown && waited <= clientSeconds) return undefined;
      const programs = drillDowntime(status, last);
      if (programs.isOpen && last.outcome === 'Passed' && waited <= usualStartupSeconds) {
        step("waiting for the programs' first heartbeat");
        return undefined;
      }
      report = reportOf(last, options.targetSeconds, programs);
      const code = report.ok ? ExitCode.done : ExitCode.failed;
      return { code, text: reportText(report), document: { ...report } };
    },
  });
  if (report !== undefined && options.output !== undefined) await writeReport(options.output, report);
  return printOutcome(terminal, options, outcome);
}

function planText(kind: DrillKind, { currentPrimary: from = 'the primary', nodes = [] }: Status): string {
  const to = nodes.find(({ name, inSync }) => name !== from && inSync === true)?.name ?? 'a standby';
  const back = `Then ${from} becomes primary again.`;
  const mayLose = 'Writes of the last moment before that may be lost.';
  switch (kind) {
    case 'switchover':
      return `The primary moves from ${from} to ${to} and back, with the programs. No write is lost.`;
    case 'kill-redis':
      return `Redis on ${from} is killed, and ${to} takes over. ${mayLose} ${back}`;
    case 'kill-programs':
      return `The programs on ${from} are killed. They must run again soon.`;
    case 'power-off':
      return `${from} is switched off without warning, and ${to} takes over. ${mayLose} It is switched on again. ${back}`;
  }
}

const words: Readonly<Record<DrillStep, (drill: Drill) => string>> = {
  Watch: () => 'a client of the group begins to write',
  Strike: ({ from }) => `ending it on ${from}`,
  TakeOver: ({ to }) => `waiting until ${to} is primary`,
  Restore: ({ from }) => `waiting until all is whole again on ${from}`,
  Return: ({ from }) => `moving the primary back to ${from}`,
};
