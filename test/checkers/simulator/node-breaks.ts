import type { Undone } from './undone.ts';

interface NodeBreak extends Undone {
  readonly name: string;
  /** The rule that the scenario must then break. */
  readonly foundAs: string;
}

/** Breaks of production code that the scenarios with controllers on the nodes must find. */
export const nodeBreaks: readonly NodeBreak[] = [
  {
    name: "programs start before an isolated primary's lease has expired",
    scenario: 'the primary is cut off from everything, and the standby takes over (leader on the standby)',
    mutation: { 'units-end': '0' },
    foundAs: 'S1',
  },
  {
    name: "the lease stays on the standby's side of a partition",
    scenario:
      'the nodes are partitioned from each other, and the primary keeps running (leader on the standby)',
    mutation: { 'follow-primary': '60_000' },
    foundAs: 'moved',
  },
  {
    name: "a leader leaves the standby's machine too",
    scenario: 'the database is down, and nothing stops or moves (leader on the standby)',
    mutation: { 'leave-primary-only': 'true' },
    foundAs: 'flapping',
  },
  {
    name: 'the election takes as long as in Kubernetes',
    scenario: "the standby's machine loses power, and no program stops (leader on the standby)",
    mutation: { 'election-lease': '15_000' },
    foundAs: 'stall',
  },
  {
    name: 'a lease lasts for a minute',
    scenario: 'the database is restored, and nothing stops or moves (leader on the standby)',
    mutation: { 'election-lease': '60_000' },
    foundAs: 'leaderless',
  },
  {
    name: "a node's watchdog ignores its replica",
    scenario: 'the database is down, and nothing stops or moves (leader on the primary)',
    mutation: { 'replica-patience': '-Infinity' },
    foundAs: 'downtime',
  },
];
