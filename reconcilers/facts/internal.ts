import type { Fault, Internal, LeftFault } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';
import { withFields } from '../fields.ts';

/** Returns status with these fields set in `status.internal`. Empty ones are left out. */
export function withInternal(status: Status, fields: Internal): Status {
  const internal = withFields(status.internal ?? {}, fields);
  return withFields(status, { internal: Object.keys(internal).length === 0 ? undefined : internal });
}

export const faultOn = ({ internal }: Status, node: string, reason: Fault['reason']): Fault | undefined =>
  internal?.faults?.find((one) => one.node === node && one.reason === reason);

/** The faults for which the primary has left the node, and that are not known to be fixed. */
export const leftFaultsOn = ({ status }: { readonly status: Status }, node: string): LeftFault[] =>
  (status.internal?.leftFaults ?? []).filter((fault) => fault.node === node);
