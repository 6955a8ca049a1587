import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { hasMoved, Reason } from '../../../reconcilers/reasons.ts';
import { isChangeInProgress } from '../../../reconcilers/report/primary-as-requested.ts';
import type { GroupHealth } from './conditions.ts';

type Test = (finding: ReportedFinding, health: GroupHealth) => boolean;

function lacksStandby(health: GroupHealth): boolean {
  const inSync = conditionOf(health, 'ReplicaInSync');
  return inSync?.status === 'Unknown' || inSync?.reason === Reason.NoReplica;
}

/** The findings that ask nothing of an operator now. */
const quietFindings: readonly Test[] = [
  ({ acknowledged }) => acknowledged === true,
  // A snapshot that holds lost writes is a warning.
  ({ reason, severity }) => reason === Reason.DataPreserved && severity === 'info',
  // A cooldown has a condition only while it delays something.
  ({ reason, condition }) => reason === Reason.CoolingDown && condition === undefined,
  // The standby has to be back before a failback, and it has a finding of its own until then.
  ({ reason }, health) => hasMoved(reason) && lacksStandby(health),
  // The open change has its own section.
  isChangeInProgress,
];

/** The findings that `status` lists without --verbose. */
export const openFindings = (health: GroupHealth): ReportedFinding[] =>
  health.findings.filter((finding) => !quietFindings.some((isQuiet) => isQuiet(finding, health)));
