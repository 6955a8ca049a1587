/**
 * A node on which a program has failed is not ready for a day, unless something shows it fixed. No checker accepts that
 * as the end: each lets the day pass, once, and then demands a group that is ready for a failover.
 */
import type { Status } from '../../../crd/status.ts';

const dayMs = 86_400_000;

/** Whether a program has failed on a node, and nothing shows either that fault or its end. */
export const hasUnprovenProgram = ({ internal }: Status): boolean =>
  internal?.leftFaults?.some(({ unit, isShown }) => unit !== undefined && isShown !== true) === true;

/** Makes the programs' faults a day older. Simulating that day would take as long as a whole run. */
export function aDayLater(status: Status): Status {
  const leftFaults = (status.internal?.leftFaults ?? []).map((fault) =>
    fault.unit === undefined
      ? fault
      : { ...fault, time: new Date(Date.parse(fault.time) - dayMs).toISOString() },
  );
  return { ...status, internal: { ...status.internal, leftFaults } };
}
