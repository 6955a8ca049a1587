import type { TransitionRecord } from '../../../crd/status.ts';
import type { ChaosLedger } from '../excuses/ledger.ts';
import type { History, PastFault } from './history.ts';
import type { WriteRecord } from './write-log.ts';

/** How long (ms) after a fault its node may still be catching up. */
const recoveryMs = 3_000;
const requests: readonly PastFault['kind'][] = ['switchover', 'failback'];

/**
 * Lost writes that WAIT 1 had confirmed, though at most one fault was in effect. `lostBy` is the change of primary that lost
 * them; without one, the time of the write counts.
 */
export function lostToSingleFailure(
  lost: readonly WriteRecord[],
  { faults, wallOffsetMs }: History,
  ledger: ChaosLedger,
  lostBy?: TransitionRecord,
): WriteRecord[] {
  return lost.filter(({ confirmed, sent, answered }) => {
    if (confirmed !== true) return false;
    const end = lostBy === undefined ? answered : Date.parse(lostBy.completionTime) - wallOffsetMs;
    const active = faults.filter(
      ({ kind, from, to }) => !requests.includes(kind) && from <= end && to + recoveryMs >= sent,
    );
    if (active.length <= 1) return true;
    // With two faults in effect, the guarantee does not apply. One that has just ended is only excused.
    const ended = active.filter(({ to }) => to < sent);
    if (active.length - ended.length <= 1) ledger.excuse('failure-during-recovery', String(ended[0]?.to));
    return false;
  });
}
