import { writeFile } from 'node:fs/promises';
import type { DrillRecord, DrillStep } from '../../../crd/spec/drill-spec.ts';
import { drillNames } from '../../../reconcilers/drill/drill.ts';
import { type DrillDowntime, drillDowntimeLines } from '../../../reconcilers/report/change-lines.ts';
import { formatSeconds, formatTime } from '../../../reconcilers/report/quantities.ts';

export interface DrillReport {
  /** It passed, and clients stood still no longer than they may. */
  readonly ok: boolean;
  readonly outcome: string;
  readonly drill: DrillRecord;
  readonly targetSeconds: number;
  /** Only reported: the target does not apply to it. */
  readonly programs: DrillDowntime;
}

export function reportOf(drill: DrillRecord, targetSeconds: number, programs: DrillDowntime): DrillReport {
  const isInTime = (drill.clientGapSeconds ?? 0) <= targetSeconds;
  const outcome = drill.outcome === 'Passed' && !isInTime ? 'TooSlow' : drill.outcome;
  return { ok: outcome === 'Passed', outcome, drill, targetSeconds, programs };
}

const stepNames: Readonly<Record<DrillStep, (drill: DrillRecord) => string>> = {
  Watch: () => 'a client wrote while all was well',
  Strike: ({ from }) => `ended without warning on ${from}`,
  TakeOver: () => 'another node was primary, with the programs',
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
    `A client wrote ${writes} times: ${lost}.`,
    `It stood still for ${formatSeconds(clientGapSeconds ?? 0)}; the target is ${formatSeconds(targetSeconds)}.`,
  ];
}

const verdicts: Readonly<Record<string, string>> = {
  Passed: 'has passed',
  TooSlow: 'went well, but clients stood still for too long',
  Failed: 'has failed',
  Stopped: 'was stopped',
};

const headOf = ({ drill, outcome }: DrillReport): string =>
  `${drillNames[drill.kind]} ${verdicts[outcome] ?? outcome}. ${drill.message}`;

const bodyLines = (report: DrillReport): string[] => [
  ...report.drill.steps.map(
    ({ step, seconds }) => `${formatSeconds(seconds)}: ${stepNames[step](report.drill)}`,
  ),
  ...clientLines(report),
  ...drillDowntimeLines(report.programs),
];

export const reportText = (report: DrillReport): string =>
  [headOf(report), ...bodyLines(report).map((line) => `  ${line}`)].join('\n');

/** The same for the file of an audit. */
export async function writeReport(path: string, report: DrillReport): Promise<void> {
  const { drill } = report;
  const lines = [
    `# Drill of ${formatTime(drill.startTime)}: ${drill.kind}`,
    '',
    headOf(report),
    '',
    ...bodyLines(report).map((line) => `- ${line}`),
    '',
  ];
  await writeFile(path, lines.join('\n'));
}
