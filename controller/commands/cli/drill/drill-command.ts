import { writeFile } from 'node:fs/promises';
import { drillAnnotation } from '../../../../crd/annotations.ts';
import { plural } from '../../../../crd/plural.ts';
import { formatDrillRequest } from '../../../../crd/requests/drill-request.ts';
import type { Drill, DrillKind, DrillRecord, DrillStep } from '../../../../crd/spec/drill-spec.ts';
import type { Status } from '../../../../crd/status.ts';
import { whyNoDrill } from '../../../../reconcilers/drill/due-drill.ts';
import { defaultStartupSeconds, loadSeconds } from '../../../../reconcilers/facts/programs/loading.ts';
import {
  type DrillDowntime,
  drillDowntime,
  drillDowntimeLines,
} from '../../../../reconcilers/report/change-lines.ts';
import { formatSeconds, formatTime } from '../../../../reconcilers/report/quantities.ts';
import { drillNames } from '../../../../reconcilers/transition/drill.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { agreed } from '../confirmed.ts';
import { ExitCode } from '../exit-code.ts';
import type { CommandOutcome } from '../outcome.ts';
import type { ForceFlag } from '../program-frame.ts';
import {
  recordedAfterBackup,
  recordedNow,
  refusedRequest,
  submitAndFollow,
  whyNobodyActs,
} from '../submit-request.ts';
import type { Terminal } from '../terminal.ts';
import { untilLoaded } from '../unready-standby.ts';

export interface DrillOptions extends ForceFlag {
  readonly kind: DrillKind;
  readonly yes?: boolean | undefined;
  /** Maximum acceptable client downtime (s). */
  readonly targetSeconds: number;
  /** Where the report is written, as Markdown. */
  readonly output?: string | undefined;
}

/** How long (s) to wait for the test client's measurements after the drill ends. */
const clientSeconds = 10;

const notConfirmed = { reason: 'NotConfirmed', message: 'It was not confirmed, so nothing was done.' };

export const drillObstacle = (access: GroupAccess, status: Status, kind: DrillKind) =>
  whyNoDrill({ ...recordedNow(access, status), spec: access.group.spec }, kind);

/**
 * Runs `understudy drill`: has the controller cause a failure or switchover and undo it, and reports what clients saw.
 */
export async function drillCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: DrillOptions,
): Promise<CommandOutcome> {
  const { kind } = options;
  const obstacle = (status: Status) => drillObstacle(access, status, kind);
  const why = (await whyNobodyActs(access)) ?? obstacle((await recordedAfterBackup(terminal, access)).status);
  if (why !== undefined) return refusedRequest('drill', why);
  const plan = planText(kind, (await access.record()).status);
  if (options.yes !== true && !(await agreed(terminal, plan, 'run the drill')))
    return refusedRequest('drill', notConfirmed);
  if (options.force !== true && kind !== 'kill-programs')
    await untilLoaded(terminal, access, loadSeconds(access.group.spec));
  const request = formatDrillRequest({ kind, at: Date.now() });
  let endedAt: number | undefined;
  let markdown: string | undefined;
  const outcome = await submitAndFollow(terminal, access, {
    kind: 'drill',
    annotation: drillAnnotation,
    request,
    seconds: Number.POSITIVE_INFINITY,
    obstacle,
    follow: (status, step) => {
      const { open, last } = status.drills ?? {};
      if (open?.request === request) step(progressTexts[open.step](open));
      if (last?.request !== request) return undefined;
      endedAt ??= performance.now();
      const hasClientResult = last.writes !== undefined || last.clientProblem !== undefined;
      const waited = (performance.now() - endedAt) / 1000;
      if (!hasClientResult && waited <= clientSeconds) return undefined;
      const programs = drillDowntime(status, last);
      if (programs.isOpen && last.outcome === 'Passed' && waited <= defaultStartupSeconds) {
        step("waiting for the programs' first heartbeat");
        return undefined;
      }
      const report = reportOf(last, options.targetSeconds, programs);
      markdown = markdownOf(report, status);
      const code = report.ok ? ExitCode.done : ExitCode.failed;
      return { code, text: reportText(report, status), document: { ...report } };
    },
  });
  if (markdown !== undefined && options.output !== undefined) await writeFile(options.output, markdown);
  return outcome;
}

function planText(kind: DrillKind, { currentPrimary: from = 'the primary', nodes = [] }: Status): string {
  const [first, second] = nodes.filter(({ name, inSync }) => name !== from && inSync === true);
  const to = first === undefined || second !== undefined ? 'a standby' : first.name;
  const back = `Then ${from} becomes primary again.`;
  const mayLose = 'Writes of the last moment before that may be lost.';
  return {
    switchover: `The primary moves from ${from} to ${to} and back, with the programs. No write is lost.`,
    'kill-redis': `Redis on ${from} is killed, and ${to} takes over. ${mayLose} ${back}`,
    'kill-programs': `The programs on ${from} are killed. They must run again soon.`,
    'power-off': `${from} is switched off without warning, and ${to} takes over. ${mayLose} It is switched on again. ${back}`,
  }[kind];
}

const progressTexts: Readonly<Record<DrillStep, (drill: Drill) => string>> = {
  Watch: () => 'starting a test client that writes',
  Strike: ({ kind, from }) => {
    if (kind === 'power-off') return `powering ${from} off`;
    return `killing ${kind === 'kill-programs' ? 'the programs' : 'Redis'} on ${from}`;
  },
  TakeOver: ({ to }) => `waiting until ${to} is primary`,
  Restore: ({ kind, from }) =>
    kind === 'kill-programs'
      ? `waiting until the programs run again on ${from}`
      : `waiting until ${from} is back as a standby and in sync`,
  Return: ({ from }) => `moving the primary back to ${from}`,
};

interface DrillReport {
  /** The drill passed, and client downtime was within the target. */
  readonly ok: boolean;
  readonly outcome: string;
  readonly drill: DrillRecord;
  readonly targetSeconds: number;
  /** The programs' downtime. It is only reported: the target does not apply to it. */
  readonly programs: DrillDowntime;
}

function reportOf(drill: DrillRecord, targetSeconds: number, programs: DrillDowntime): DrillReport {
  const isInTime = (drill.clientGapSeconds ?? 0) <= targetSeconds;
  const outcome = drill.outcome === 'Passed' && !isInTime ? 'TooSlow' : drill.outcome;
  return { ok: outcome === 'Passed', outcome, drill, targetSeconds, programs };
}

const stepNames: Readonly<Record<DrillStep, (drill: DrillRecord) => string>> = {
  Watch: ({ clientProblem }) => `a test client ${clientProblem === undefined ? 'began' : 'tried'} to write`,
  Strike: ({ kind, from }) => {
    if (kind === 'power-off') return `${from} was powered off`;
    return `${kind === 'kill-programs' ? 'the programs were' : 'Redis was'} killed on ${from}`;
  },
  TakeOver: () => 'another node had taken over',
  Restore: ({ kind, from }) =>
    kind === 'kill-programs' ? 'the programs ran again' : `${from} was a standby again`,
  Return: ({ from }) => `${from} was primary again`,
};

function clientLines({ drill, targetSeconds }: DrillReport): string[] {
  const { writes, lostWrites, clientGapSeconds, clientProblem } = drill;
  if (clientProblem !== undefined) return [`What clients saw was not measured. ${clientProblem}`];
  if (writes === undefined) return ['What clients saw is not known: the controller was replaced meanwhile.'];
  const lost =
    lostWrites === undefined
      ? 'which of them were lost is not known'
      : lostWrites === 0
        ? 'none lost'
        : `${lostWrites} lost`;
  return [
    `A client wrote ${plural(writes, 'time')}: ${lost}.`,
    `It stood still for ${formatSeconds(clientGapSeconds ?? 0)}; the target is ${formatSeconds(targetSeconds)}.`,
  ];
}

const verdicts: Readonly<Record<string, string>> = {
  Passed: 'has passed',
  TooSlow: 'went well, but clients stood still for too long',
  Failed: 'has failed',
  Stopped: 'was stopped',
};

const headline = ({ drill, outcome }: DrillReport): string =>
  `${drillNames[drill.kind]} ${verdicts[outcome] ?? outcome}. ${drill.message}`;

const bodyLines = (report: DrillReport, status: Status): string[] => [
  ...report.drill.steps.map(
    ({ step, seconds }) => `${formatSeconds(seconds)}: ${stepNames[step](report.drill)}`,
  ),
  ...clientLines(report),
  ...drillDowntimeLines(report.programs, status),
];

const reportText = (report: DrillReport, status: Status): string =>
  [headline(report), ...bodyLines(report, status).map((line) => `  ${line}`)].join('\n');

function markdownOf(report: DrillReport, status: Status): string {
  const { startTime, kind } = report.drill;
  const items = bodyLines(report, status).map((line) => `- ${line}\n`);
  return `# Drill of ${formatTime(startTime)}: ${kind}\n\n${headline(report)}\n\n${items.join('')}`;
}
