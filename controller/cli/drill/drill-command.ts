import { drillAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import type { Drill, DrillKind, DrillRecord, DrillStep } from '../../../crd/spec/drill-spec.ts';
import type { Status } from '../../../crd/status.ts';
import { whyNoDrill } from '../../../reconcilers/drill/due-drill.ts';
import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';
import { followStatus, type Unfinished, untilTrue } from '../../operations/follow-status.ts';
import { whyNotNow } from '../../operations/who-acts.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { confirmed } from '../confirmed.ts';
import type { ExitCode as Code } from '../exit-code.ts';
import { ExitCode } from '../exit-code.ts';
import { LiveProgress } from '../live-progress.ts';
import type { OutputOptions } from '../outcome.ts';
import { printOutcome } from '../outcome.ts';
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

/** How long (s) the controller may take to begin, and what its client saw may take after the end. */
const beginSeconds = 10;
const clientSeconds = 10;

/** Tries a failure or a switchover on purpose, puts everything back, and reports what clients saw. */
export async function drillCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: DrillOptions,
): Promise<Code> {
  const { kind } = options;
  const status = (await access.record()).status;
  const nobody = await whyNotNow(access);
  const why =
    nobody === undefined ? whyNoDrill({ ...access, spec: access.group.spec, status }, kind) : undefined;
  if (nobody !== undefined || why !== undefined)
    return refused(terminal, options, {
      reason: why?.reason ?? 'NoController',
      message: why?.message ?? nobody ?? '',
    });
  const plan = planText(kind, status);
  if (options.yes !== true) {
    if (!terminal.isInteractive)
      throw new UnderstudyError('BadUsage', `${plan}\nTo hold it without a question, add --yes.`);
    if (!(await confirmed(terminal, plan)))
      return refused(terminal, options, { reason: 'NotConfirmed', message: 'nothing was done.' });
  }
  const request = formatDrillRequest({ kind, at: Date.now() });
  await access.request(drillAnnotation, () => request);
  const isOurs = ({ drills }: Status) =>
    drills?.open?.request === request || drills?.last?.request === request;
  if (!(await untilTrue(access, beginSeconds, isOurs))) {
    await access.request(drillAnnotation, (value) => (value === request ? '' : value));
    const now = whyNoDrill(
      { ...access, spec: access.group.spec, status: (await access.record()).status },
      kind,
    );
    const message = now?.message ?? `The controller did not begin it within ${beginSeconds} s. See its log.`;
    return refused(terminal, options, { reason: now?.reason ?? 'NotBegun', message });
  }
  const record = await followed(terminal, access, request);
  if (typeof record === 'string') {
    const text = `The drill continues without this command. To watch it, run: ${operatorCommand(access, 'status', '--watch')}`;
    return printOutcome(terminal, options, { code: ExitCode.timeout, text, document: { outcome: record } });
  }
  const report = reportOf(record, options.targetSeconds);
  if (options.output !== undefined) await writeReport(options.output, report);
  const code = report.ok ? ExitCode.done : ExitCode.failed;
  return printOutcome(terminal, options, {
    code,
    text: reportText(report),
    document: { ...report },
  });
}

function refused(
  terminal: Terminal,
  options: DrillOptions,
  { reason, message }: { readonly reason: string; readonly message: string },
): Code {
  const document = { outcome: 'refused', reason, message };
  return printOutcome(terminal, options, {
    code: ExitCode.refused,
    text: `No drill now: ${message}`,
    document,
  });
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

/** Follows it to its end, and waits a moment for what its client saw. */
async function followed(
  terminal: Terminal,
  access: GroupAccess,
  request: string,
): Promise<DrillRecord | Unfinished> {
  const progress = new LiveProgress(terminal);
  let endedAt: number | undefined;
  return followStatus(access, Number.POSITIVE_INFINITY, ({ drills }) => {
    const { open, last } = drills ?? {};
    if (open?.request === request) progress.step(words[open.step](open));
    if (last?.request !== request) return undefined;
    endedAt ??= performance.now();
    const isKnown = last.writes !== undefined || last.clientProblem !== undefined;
    return isKnown || performance.now() - endedAt > clientSeconds * 1000 ? last : undefined;
  }).finally(() => progress.end());
}
