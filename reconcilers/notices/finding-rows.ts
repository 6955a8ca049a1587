import type { ReportedFinding } from '../../crd/finding-status.ts';
import type { Trouble } from '../../crd/notice-status.ts';
import type { NoticeKind } from '../../crd/spec/notify-spec.ts';
import type { Status } from '../../crd/status.ts';
import { isTrue } from '../facts/condition-of.ts';
import { wholeGroup } from '../findings/reported.ts';
import { Reason, traitsOf } from '../reasons.ts';
import { judgeRow, type Row, troubleTable } from './troubles.ts';

const byCondition: Readonly<Record<string, readonly [NoticeKind, string]>> = {
  FailoverReady: ['ProtectionLost', 'A failover is at risk'],
  ReplicaInSync: ['ProtectionLost', 'A standby is not in sync'],
  UnitsPlaced: ['ProgramTrouble', 'A program needs attention'],
  ProgramsAlive: ['ProgramTrouble', 'A program needs attention'],
};

/** change-notices.ts reports these when they happen, and split brain has its own row. */
const sentElsewhere: readonly string[] = [
  Reason.SwitchoverFailed,
  Reason.RetryingLater,
  Reason.DrillFailed,
  Reason.SplitBrain,
];

/** Conditions whose message has only the first of their findings. */
const firstOnly: readonly (string | undefined)[] = ['FailoverReady', 'ProgramsAlive', 'UnitsPlaced'];

/** Whether a row of the table sends this finding, under the subject that receivers already know. */
function isInTable({ reason, condition, message }: ReportedFinding, status: Status): boolean {
  const isFirst = status.conditions?.some((one) => one.type === condition && one.message === message);
  if (firstOnly.includes(condition) && isFirst !== true) return false;
  return troubleTable.some((row) => {
    const judged = judgeRow(row, status);
    return typeof judged === 'object' && judged.reason === reason;
  });
}

/** Without a primary most findings are consequences, and others cannot be checked. */
const isUnclear = (status: Status): boolean =>
  !isTrue(status, 'PrimaryAvailable') || status.transition !== undefined;

function rowOf(finding: ReportedFinding): Row {
  const { reason, subject, severity, condition = '', message: text } = finding;
  const [kind, general] = byCondition[condition] ?? ['ActionNeeded', 'The group needs attention'];
  const title = `${traitsOf(reason).title ?? general}${subject === wholeGroup ? '' : ` (${subject})`}`;
  const row: Row = {
    subject: `${reason}/${subject}`,
    ...(severity === 'critical' ? { graceMs: 30_000 } : {}),
    over: `Resolved: ${title}`,
    // The severity is part of the reason, so that a warning that turns critical is sent again.
    toldAgain: true,
    judge: (_conditions, status) =>
      isUnclear(status) || isInTable(finding, status)
        ? 'unclear'
        : { reason: `${reason} ${severity}`, kind, severity, title, text },
  };
  return finding.acknowledged === true ? silenced(row) : row;
}

const silenced = (row: Row): Row => ({ ...row, over: 'A warning was acknowledged', judge: () => 'well' });

/** The table, a row for each other warning or critical finding, and one for each such trouble that has ended. */
export function rowsFor(status: Status, known: readonly Trouble[]): readonly Row[] {
  const { findings = [] } = status;
  if (findings.length === 0 && known.length === 0) return troubleTable;
  const rows = [
    ...troubleTable.map((row) => {
      const own = findings.filter(({ condition }) => condition !== undefined && condition === row.condition);
      return own.length > 0 && own.every(({ acknowledged }) => acknowledged) ? silenced(row) : row;
    }),
    ...findings
      .filter(({ severity, reason }) => severity !== 'info' && !sentElsewhere.includes(reason))
      .map(rowOf),
  ];
  const ended = known
    .filter(({ subject }) => !rows.some((row) => row.subject === subject))
    .map(
      ({ subject, as }): Row => ({
        subject,
        over: `Resolved: ${as?.title ?? subject}`,
        judge: () => (isUnclear(status) ? 'unclear' : 'well'),
      }),
    );
  return [...rows, ...ended];
}
