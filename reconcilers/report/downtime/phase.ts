/** The named states of an outage. They are derived from its stored times, so that the two cannot disagree. */
import type { Outage } from '../../../crd/status/outage-status.ts';

export type Phase =
  /** No primary is known to accept writes. The programs may be down too. */
  | 'writesStopped'
  /** Writes work, but a program has yet to start or to write its heartbeat. */
  | 'programsDown'
  | 'ended';

export function phaseOf({ writesStopTime, writesResumeTime, endTime }: Outage): Phase {
  if (writesStopTime !== undefined && writesResumeTime === undefined) return 'writesStopped';
  return endTime === undefined ? 'programsDown' : 'ended';
}
