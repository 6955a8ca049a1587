import type { Status } from '../../../crd/status.ts';

/** Whether the change of primary that is open was asked for, and its old primary is to hand over. */
export function isPlannedChange({ transition }: Status): boolean {
  return transition?.kind === 'Switchover' || transition?.kind === 'Failback';
}
