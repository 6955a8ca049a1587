import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { leaseSecondsOf } from '../../crd/spec/policy-spec.ts';
import type { Condition, Status } from '../../crd/status.ts';
import { type ConditionType, Reason } from '../reasons.ts';
import { fenceFaults } from './power-fence.ts';

type WithConditions = Pick<Status, 'conditions'>;
type Report = Pick<Status, 'conditions' | 'findings'>;

export const conditionOf = ({ conditions }: WithConditions, wanted: ConditionType): Condition | undefined =>
  conditions?.find(({ type }) => type === wanted);

export const isTrue = (status: WithConditions, wanted: ConditionType): boolean =>
  conditionOf(status, wanted)?.status === 'True';

type Policy = Pick<FailoverGroupSpec, 'units' | 'failover'>;

/** Whether the group has programs that start only with proof that they have stopped elsewhere. */
export const needsStopProof = ({ units, failover }: Policy): boolean =>
  units.length > 0 && failover.fencing === 'Required';

/**
 * Whether only these reasons keep `FailoverReady` False. An unwritten config file prevents no failover, so it
 * does not count once it is acknowledged.
 */
export function isBlockedOnlyBy(status: Report, reasons: readonly string[]): boolean {
  const obstacles = (status.findings ?? []).filter(({ condition }) => condition === 'FailoverReady');
  const unwritten = obstacles.filter(({ reason }) => reason === Reason.ConfigFileNotWritten);
  const isAccepted = unwritten.length > 0 && unwritten.every(({ acknowledged }) => acknowledged === true);
  const excused = isAccepted ? [...reasons, Reason.ConfigFileNotWritten] : reasons;
  return [conditionOf(status, 'FailoverReady'), ...obstacles].every((one) =>
    excused.includes(one?.reason ?? ''),
  );
}

/**
 * The reasons that matter only if a whole machine is lost. A missing watchdog is not excused if the spec requires one.
 */
const machineLossReasons = (spec: Policy): readonly string[] => [
  ...(leaseSecondsOf(spec) > 0 && spec.failover.fencing === 'Required' ? [] : [Reason.FencingMissing]),
  Reason.ControllerBesidePrimary,
  ...Object.values(fenceFaults),
];

/**
 * True if planned work may begin, which normally needs `FailoverReady`. A group without `needsStopProof` may
 * be set up to survive a Redis crash but not a lost machine. It would never be `FailoverReady`, so
 * `machineLossReasons` are ignored.
 */
export const isStandbyReady = (spec: Policy, status: Report): boolean =>
  isTrue(status, 'FailoverReady') ||
  isBlockedOnlyBy(status, needsStopProof(spec) ? [] : machineLossReasons(spec));
