type Checker = 'simulator' | 'chaos';

export interface Excuse {
  /** The known limit in docs/guarantees.md or test/README.md that covers it, by its heading. */
  readonly row: string;
  /** The checkers that may use it. */
  readonly checkers: readonly [Checker, ...Checker[]];
}

/**
 * Every violation that the simulator or chaos lets through, each below its exact condition. measured.ts has the counts.
 * Each is needed by a measured run, by simulator/excused-scenarios.ts or by chaos/excused-histories.test.ts.
 *
 * Two servers overlap while both accept writes. A rescue promotes a replica because the primary restarted with less data.
 * The bound on downtime is that of the simulator's rule `standstill`.
 */
export const excuses = {
  // A promoted replica lacks over maxLagBytes, but not of what its controller saw. The unseen writes span at most
  // 36 s + unreachableAfterSeconds + leaseSeconds.
  'unobserved-lag': { row: 'Replication is asynchronous', checkers: ['simulator'] },
  // As unobserved-lag, for any span, if the link was slow when the replica last heard its primary.
  'slow-link': { row: 'Replication is asynchronous', checkers: ['simulator'] },
  // As unobserved-lag, for any span, if the replica hung until after the last write and its controller never saw
  // the old primary.
  'hung-replica-lag': { row: 'Replication is asynchronous', checkers: ['simulator'] },

  // A loss exceeds the figure and its bound. The figure is at most 2% and 10 writes below what the controller saw.
  'low-loss-estimate': { row: 'Loss reports rest on probes', checkers: ['simulator'] },
  // Lost writes are not reported, and neither status nor a running controller has seen them.
  'unobserved-loss': { row: 'Loss reports rest on probes', checkers: ['simulator'] },
  // A loss is unreported, and no replication ID links it to the remaining data. Or it is miscounted, and the old
  // primary has since written under two new IDs, or its successor had copied it after a restart.
  'untraceable-loss': { row: 'Loss reports rest on probes', checkers: ['simulator'] },
  // Lost writes are not counted, and status named another primary than their node. Simulator: nor is that node
  // part of the open change, or the source of the last.
  'second-primary-unreported': { row: 'Loss reports rest on probes', checkers: ['simulator', 'chaos'] },
  // Unreported lost writes predate the first recorded primary, and share nothing with the data that replaced them.
  'first-sync-unreported': { row: 'Loss reports rest on probes', checkers: ['simulator'] },
  // The figure of a failover is wrong, and the old primary resynced without a controller demoting it.
  'uncounted-rejoin': { row: 'Loss reports rest on probes', checkers: ['simulator'] },
  // The last lost write came at most 1 s after a loss was reported.
  'writes-after-report': { row: 'Loss reports rest on probes', checkers: ['simulator'] },
  // A loss is reported after its minute has passed, and the group was not Ready meanwhile.
  'late-loss-report': { row: 'Loss reports rest on probes', checkers: ['simulator'] },

  // Writes vanish while a node with too little memory is primary, and no switchover went there during that fault.
  'eviction-after-failover': { row: 'Data needs a disk and memory to survive', checkers: ['chaos'] },
  // Lost writes are in no snapshot, and their node has no AOF. It accepted them while it was hung, blocked, cut
  // off or on a slow network, or up to 5 s before.
  'killed-without-aof': { row: 'Data needs a disk and memory to survive', checkers: ['chaos'] },
  // Lost writes are in no snapshot, and a fault deleted the data of their node before it rejoined. They date from
  // at most 5 s before that fault.
  'data-gone-before-snapshot': { row: 'Data needs a disk and memory to survive', checkers: ['chaos'] },

  // Downtime exceeds its bound while a server runs, and no controller leads or the leader cannot reach its store.
  'no-controller': { row: 'No controller is at work', checkers: ['simulator'] },
  // An otherwise excused overlap lasts over 10 s (chaos: 5 s), but a working controller could have ended it for no
  // longer than that. The 20 s after a lost command do not count (chaos: 2 s after a fault that hinders the
  // controller).
  'second-primary-out-of-reach': { row: 'No controller is at work', checkers: ['simulator', 'chaos'] },
  // Downtime exceeds its bound, and the primary is at maxclients with neither a waker nor a controller connected.
  // Nobody may restart it: it cannot save, its host is unreachable, or it may accept writes for all that anybody has seen.
  'nobody-admitted': { row: 'A primary fences itself', checkers: ['simulator'] },
  // No controller on a node leads for over 20 s, but the last fault or repair is at most 20 s old.
  'election-restarted': { row: 'No controller is at work', checkers: ['simulator'] },

  // A primary is stopped or replaced within 8 s after an overdue outage ended, or while a replica has heard it for
  // less than 8 s.
  'primary-back-too-late': { row: 'A timeout is a guess', checkers: ['simulator'] },
  // A primary is stopped or replaced at most 2 s before its outage has lasted for the timeout.
  'early-timeout': { row: 'A timeout is a guess', checkers: ['simulator'] },

  // A server that started as a primary overlaps with another for at most 10 s (chaos: 5 s). Simulator: no start
  // hook has run there.
  'restarted-primary': { row: 'Redis starts from its own files', checkers: ['simulator', 'chaos'] },
  // A promoted server restarts before its role is saved, and resyncs from the old primary. That begins at most 2 s after
  // a controller has first reached the old one.
  'unsaved-promotion': { row: 'Redis starts from its own files', checkers: ['simulator'] },
  // Two nodes overlap while the recorded primary, a third, is down, hung or loading, for at most 10 s.
  'split-brain-while-primary-down': { row: 'Redis starts from its own files', checkers: ['simulator'] },
  // A stable primary gets over 8 CONFIG REWRITEs in a minute. Since status was last lost, at most 8 of them
  // succeeded and 16 met an unwritable file.
  'config-rewrite-retries': { row: 'Redis starts from its own files', checkers: ['simulator'] },

  // As restarted-primary, with the start hook and the resync guard. It started closed, and its host or a
  // controller has opened it.
  'opened-after-start': { row: 'The old primary cannot be reached', checkers: ['simulator'] },
  // A primary was replaced while it hung and its host was unreachable. It overlaps for at most 1.6 s, or 10 s if
  // commands got lost.
  'resumed-primary': { row: 'The old primary cannot be reached', checkers: ['simulator'] },
  // A primary from an earlier promotion, or one that a rescue replaces, overlaps for at most 10 s. Chaos: one that
  // a failover replaced, or either node within a change, for 5 s.
  'former-primary': { row: 'The old primary cannot be reached', checkers: ['simulator', 'chaos'] },
  // A replaced primary overlaps for at most 10 s, only because of a third node that came back after the promotion
  // or may have data of its own.
  'late-replica': { row: 'The old primary cannot be reached', checkers: ['simulator'] },
  // A replaced primary overlaps for at most 10 s, only because a replica outside the spec attached after its last
  // probe.
  'unknown-replica': { row: 'The old primary cannot be reached', checkers: ['simulator'] },

  // A controller froze just before a promotion, demotion or stop, which runs at most 1 s after it resumes. The
  // overlap from such a promotion is at most 15 s.
  'stale-command': { row: 'A command arrives late', checkers: ['simulator'] },

  // An unguarded replica resyncs and drops the only copy of writes. Not if the guard of a paused group was turned off.
  'unguarded-resync': { row: 'The resync guard is off', checkers: ['simulator'] },
  // As restarted-primary, with the start hook but without the resync guard.
  'unguarded-start': { row: 'The resync guard is off', checkers: ['simulator'] },

  // A rescue passes over a replica with over maxLagBytes more, which is not running, is unreachable or was not
  // seen with that surplus.
  'rescue-skips-replica': { row: 'Failures come close together', checkers: ['simulator'] },
  // A rescue passes over a replica with over maxLagBytes more, which has restarted from an AOF.
  'aof-replica-not-compared': { row: 'Failures come close together', checkers: ['simulator'] },
  // A write that WAIT confirmed is lost with at most one fault in effect. Counting those that ended up to 3 s
  // before the write, there were several.
  'failure-during-recovery': { row: 'Failures come close together', checkers: ['chaos'] },

  // Two nodes overlap, for at most 10 s, while status is lost and names no primary. Or a node that was a primary
  // from the start is still open.
  'undecided-split-brain': { row: 'Only the controller remembers', checkers: ['simulator'] },
  // A primary that had to be fenced overlaps for at most 1.6 s, and status was restored after the last promotion.
  'restored-status-overlap': { row: 'Only the controller remembers', checkers: ['simulator'] },
  // A resync drops the only copy of writes, and status was lost or restored after they were made.
  'resync-after-status-loss': { row: 'Only the controller remembers', checkers: ['simulator'] },
  // A promotion breaks S4 or S5 while status has no replication ID. Or as unobserved-lag, for any span, if status
  // was restored after the writes.
  'promotion-without-status': { row: 'Only the controller remembers', checkers: ['simulator'] },
  // Unreported lost writes were never in status, and each controller that saw them has died or lost the lead.
  'loss-seen-by-dead-controller': { row: 'Only the controller remembers', checkers: ['simulator'] },
  // A loss is not reported. Status was lost or restored after the writes, names no primary, or was restored to
  // name another than their node.
  'status-lost-unreported': { row: 'Only the controller remembers', checkers: ['simulator'] },

  // Downtime exceeds its bound, and the crashed primary has everything on disk. Another node may have data, and
  // this controller has not seen the primary with AOF.
  'primary-not-restarted': { row: 'The controller waits rather than risk data', checkers: ['simulator'] },
  // Downtime exceeds its bound, and a replica is within maxLagBytes. No controller has seen it in sync since it
  // was a primary or loaded an AOF, or since status was lost. Or it was away for longer than a failover may lose, and
  // the controller has never seen the primary.
  'standby-not-known-in-sync': { row: 'The controller waits rather than risk data', checkers: ['simulator'] },
  // Downtime exceeds its bound by at most two saves, and a server was saving meanwhile.
  'slow-preserve': { row: 'The controller waits rather than risk data', checkers: ['simulator'] },
  // The group needs accept-data-of after faults have stopped, or for CandidateStalenessUnknown when the target of
  // a switchover has died. Chaos: any such question.
  'operator-needed': { row: 'The controller waits rather than risk data', checkers: ['simulator', 'chaos'] },
  // A run ends with a rolled-back switchover that is not retried, while an automatic failback is due or
  // FailoverReady says UnitsNotRunning.
  'failback-abandoned': { row: 'The controller waits rather than risk data', checkers: ['simulator'] },

  // A server that was promoted by hand overlaps with another for at most 10 s (chaos: 5 s).
  'manual-promotion': { row: 'You change Redis by hand', checkers: ['simulator', 'chaos'] },
  // The target of an open switchover was promoted by hand, and takes the virtual IP while the old primary answers
  // on it.
  'promoted-mid-switchover': { row: 'You change Redis by hand', checkers: ['simulator'] },
  // A resync drops the only copy of writes on a node that was promoted by hand. No probe saw it as a primary, or a
  // controller died within 2 s of the promotion.
  'unseen-promotion-resync': { row: 'You change Redis by hand', checkers: ['simulator'] },
  // Writes are overwritten with no snapshot or no report, and any role was changed by hand after they were made.
  'manual-change-loss': { row: 'You change Redis by hand', checkers: ['simulator'] },
  // A switchover demotes a node to a writable replica, or its target has too little memory. Settings of either
  // node changed after its last probe.
  'setting-changed-mid-switchover': { row: 'You change Redis by hand', checkers: ['simulator'] },
  // Downtime exceeds its bound with no hosts and no controller, and the primary still has the write fence of a
  // second primary.
  'write-fenced-promotion': { row: 'You change Redis by hand', checkers: ['simulator'] },
  // Downtime exceeds its bound after a clean stop: of a primary with no eligible standby, or of a new one that is
  // not on record yet.
  'stopped-primary': { row: 'You change Redis by hand', checkers: ['simulator'] },

  // With fencing: BestEffort, a program or the virtual IP is on two nodes, or a replaced primary overlaps for at
  // most 10 s.
  'best-effort-fencing': { row: 'You waive a guarantee', checkers: ['simulator'] },
  // Writes are overwritten with no report, and accept-data-of is in force or was given after they were made. Or with
  // no snapshot, if that answered a PreserveImpossible which named their node.
  'accepted-data-loss': { row: 'You waive a guarantee', checkers: ['simulator'] },
  // The promotion of the node in accept-data-of breaks S4 or S5, or a healthy primary is stopped or replaced while
  // that answer is in force.
  'accepted-candidate': { row: 'You waive a guarantee', checkers: ['simulator'] },
  // The node in accept-data-of overlaps for at most 10 s with an old primary that has no watchdog.
  'accepted-unfenced': { row: 'You waive a guarantee', checkers: ['simulator'] },
  // Downtime exceeds its bound in a paused or Manual group. Or a paused group has an unreported loss, or an
  // otherwise excused overlap of over 10 s.
  'automation-off': { row: 'You waive a guarantee', checkers: ['simulator'] },

  // Either a switchover or a failover may have lost a write. That goes for at most 5% of the lost writes.
  'unattributed-loss': { row: 'The checks have blind spots', checkers: ['chaos'] },
  // An exact count of an unplanned change exceeds what the writers lost, by at most 8,000 bytes and 12 per ms of
  // the loss. Programs and PINGs add that much.
  'untracked-writes': { row: 'The checks have blind spots', checkers: ['chaos'] },
  // A node accepts writes beside the primary for at most 5 s. The next record names it as the old primary, or
  // adopts another node after a request.
  'cancelled-change': { row: 'The checks have blind spots', checkers: ['chaos'] },
} as const satisfies Record<string, Excuse>;

export type ExcuseId = keyof typeof excuses;

type ExcuseOf<C extends Checker> = {
  [Id in ExcuseId]: C extends (typeof excuses)[Id]['checkers'][number] ? Id : never;
}[ExcuseId];

export type SimulatorExcuse = ExcuseOf<'simulator'>;
export type ChaosExcuse = ExcuseOf<'chaos'>;
