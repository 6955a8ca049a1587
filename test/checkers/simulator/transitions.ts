import type { Status } from '../../../crd/status.ts';

export const isPlanned = ({ kind }: { readonly kind: string }): boolean =>
  kind === 'Switchover' || kind === 'Failback';

/** Whether the change of primary that is open was asked for, and its old primary is to hand over. */
export function isPlannedChange({ transition }: Status): boolean {
  return transition !== undefined && isPlanned(transition);
}
