/** Dates the alert about programs that are down (docs/design/status.md#notifications). */

import type { Status } from '../../crd/status.ts';
import { openOutage } from '../facts/situation.ts';
import { Reason } from '../reasons.ts';
import { lacksWrites } from '../report/downtime/figures.ts';
import { programOutage } from '../report/programs-down.ts';
import type { Context } from './alert-record.ts';

const hasCriticalAlert = ({ notices }: Status): boolean =>
  notices?.troubles?.some(
    ({ subject, as }) => (subject === 'primary' || subject === 'programs') && as?.severity === 'critical',
  ) === true;

/** Lets the programs' alert count from the start of an outage in which Redis accepts writes, unless it is reported. */
export function withProgramOutage(context: Context): Context {
  const { status } = context;
  const outage = openOutage(status);
  if (outage === undefined || lacksWrites(outage)) return context;
  const isWaitingForStop = status.findings?.some(({ reason }) => reason === Reason.UnitsStopping) === true;
  const isReported = programOutage(status) === undefined || hasCriticalAlert(status);
  return isReported && !isWaitingForStop ? context : { ...context, programsDownSince: outage.startTime };
}
