import { z } from 'zod';
import { bytes, seconds, wholeSeconds } from '../field-formats.ts';
import { checkAcross } from '../partial-check.ts';
import { windowSpec } from './window-spec.ts';

// Above 0, the lease must outlive a few probes (1 s) and one slow round trip.
const minLeaseSeconds = 5;

const leaseSeconds = checkAcross(wholeSeconds, (value) =>
  typeof value === 'number' && value > 0 && value < minLeaseSeconds
    ? [{ path: [], message: `is ${value}, but must be 0 (off) or at least ${minLeaseSeconds}` }]
    : [],
).meta({
  'x-kubernetes-validations': [
    {
      rule: `self == 0 || self >= ${minLeaseSeconds}`,
      message: `leaseSeconds must be 0 (off) or at least ${minLeaseSeconds}`,
    },
  ],
});

// Long enough for a replica that stalls in a fork or a live migration.
const defaultReplicaWaitSeconds = 10;

export const failoverSpec = z.strictObject({
  mode: z
    .enum(['Automatic', 'Manual'])
    .default('Automatic')
    .describe(
      'Automatic: the controller fails over once it has proof that the primary is down. Manual: it reports that, and fails over when you ask for it, or when the primary has restarted with less data than its replica.',
    ),
  unreachableAfterSeconds: seconds
    .default(5)
    .describe(
      'How long a node must fail to respond before it counts as unreachable. A timeout alone never proves that its units have stopped.',
    ),
  blockedAfterSeconds: seconds
    .default(30)
    .describe(
      'How long one command may block Redis before the controller fails over. Half of that while Redis answers BUSY (a script) or LOADING.',
    ),
  stoppedGraceSeconds: seconds
    .default(3)
    .describe(
      'How long to wait before a failover when Redis was stopped cleanly, since it may be restarting.',
    ),
  maxLagBytes: bytes
    .default(1_000_000)
    .describe('A replica that is further behind than this, in bytes, is not promoted.'),
  waitForReplicaSeconds: wholeSeconds
    .optional()
    .describe(
      `With three or more nodes: how long a failover waits for an unreachable replica that may have writes which the others lack. Absent: ${defaultReplicaWaitSeconds}. 0 turns the wait off. Failovers that you ask for are not delayed.`,
    ),
  cooldownSeconds: wholeSeconds
    .default(300)
    .describe(
      'For this long after a failover, or until a switchover, an unresponsive primary gets twice the usual wait, and automatic failback and scheduled drills wait. A crashed primary is replaced at once. Requests are not delayed.',
    ),
  fencing: z
    .enum(['Required', 'BestEffort'])
    .default('Required')
    .describe(
      'Required: units start on a node only when they are proved stopped on every other one. BestEffort: a long timeout is enough, so units may run on two nodes at once.',
    ),
  lease: z
    .enum(['WithUnits', 'Always'])
    .optional()
    .describe(
      'Always: nodes with ssh have a lease even if the group has no units or address, so that a lost machine fails over. setup writes this for a new group. WithUnits, or absent: such a group has no lease.',
    ),
  leaseSeconds: leaseSeconds
    .default(15)
    .describe(
      'A node that has not heard from the controller for this many seconds, and has no connected replica, stops its units and refuses writes. 0 turns this off; otherwise at least 5.',
    ),
  killAfterSeconds: wholeSeconds
    .min(2)
    .max(3)
    .optional()
    .describe(
      'When a lease has expired, units that have not stopped after this many seconds are killed. 2 or 3; absent: 3.',
    ),
});

export const replicaWaitSecondsOf = ({ waitForReplicaSeconds }: z.infer<typeof failoverSpec>): number =>
  waitForReplicaSeconds ?? defaultReplicaWaitSeconds;

interface LeasePolicy {
  readonly units: readonly unknown[];
  readonly failover: z.infer<typeof failoverSpec>;
}

/** The length of the lease on each node that has ssh. 0: the group has no leases. */
export const leaseSecondsOf = ({ units, failover }: LeasePolicy): number =>
  units.length > 0 || failover.lease === 'Always' ? failover.leaseSeconds : 0;

export const switchoverSpec = z.strictObject({
  catchUpTimeoutSeconds: wholeSeconds
    .default(10)
    .describe('How long the new primary may take to catch up before the switchover is rolled back.'),
  trialSeconds: wholeSeconds
    .default(20)
    .describe(
      'How long the programs must stay up on the new primary before a switchover is complete. If one exits sooner, the switchover is rolled back. With Type=notify, being ready is enough.',
    ),
  shutdownHoldSeconds: wholeSeconds
    .max(300)
    .default(30)
    .describe(
      "Maximum time by which a shutdown of the primary's host or Redis is delayed until another node is primary. 0 disables the delay. After changing it, run understudy setup, or node install for each node.",
    ),
  window: windowSpec
    .optional()
    .describe(
      'When a switchover, failback, drain, rollout or drill may begin, unless it has --force. Absent: at any time. Failovers, and moves away from a primary that fails or shuts down, are not delayed.',
    ),
});

export const failbackSpec = z.strictObject({
  policy: z
    .enum(['Manual', 'Automatic'])
    .default('Manual')
    .describe(
      'After a failover. Manual: the new primary stays primary until you ask for a failback. Automatic: the node in spec.primary becomes primary again after stableSeconds.',
    ),
  stableSeconds: wholeSeconds
    .default(300)
    .describe('How long the node in spec.primary must have been in sync before an automatic failback.'),
  window: windowSpec
    .optional()
    .describe(
      'When an automatic failback may begin. Absent: within switchover.window, or else at any time. Failovers and requests are not delayed.',
    ),
});
