import type { Fault, Internal } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';

/** The status with these fields of `internal`. Empty ones are left out. */
export function withInternal({ internal: before, ...status }: Status, fields: Internal): Status {
  const kept = Object.entries({ ...before, ...fields }).filter(([, value]) =>
    Array.isArray(value) ? value.length > 0 : value !== undefined,
  );
  return kept.length === 0 ? status : { ...status, internal: Object.fromEntries(kept) };
}

/** What the last pass found on this node. */
export const faultOn = ({ internal }: Status, node: string, reason: Fault['reason']): Fault | undefined =>
  internal?.faults?.find((one) => one.node === node && one.reason === reason);
