import { remove } from '../mutation/mutate.ts';
import * as shared from '../mutation/shared-mutations.ts';
import type { Break } from './breaks.ts';

/** A bug of production code that was fixed, put back. The scenario of that name must find it. */
export interface Undone extends Omit<Break, 'name' | 'foundAs'> {
  readonly scenario: string;
}

export const undone: readonly Undone[] = [
  {
    scenario: 'a primary at maxclients is cut off, and then loses its waker',
    mutation: { 'waker-has-room': 'true' },
  },
  {
    scenario: 'a primary with the node script of 0.4.0 turns a new controller away, and is cut off',
    mutation: { closable: 'false' },
  },
  {
    scenario:
      'a primary with the node script of 0.4.0 loses its waker while only its host answers, and is cut off',
    mutation: { 'lost-waker': 'false' },
  },
  {
    scenario: 'a primary at maxclients fences itself while its standby and the controller are away',
    mutation: { 'make-room': 'false' },
  },
  {
    scenario: 'a primary at maxclients loses its controller, its waker and its standby',
    mutation: { 'stop-full': 'false' },
  },
  {
    scenario: 'a replaced primary that turns the controller away rejoins, and takes its role back',
    mutation: { 'stop-replaced': '[]' },
  },
  {
    scenario: 'a replaced primary that its watchdog has stopped rejoins, and takes its role back',
    mutation: { 'watchdog-stop': 'false' },
  },
  {
    scenario: 'the standby cannot save for a minute, and the controller repeats the save',
    mutation: { 'retry-save': 'false' },
  },
  {
    scenario: 'a standby returns with the only data, after its primary has restarted empty',
    mutation: shared.noSnapshotBeforeResync,
  },
  {
    scenario:
      'a controller that has long not reached the primary leaves it alone when its replica loses the link for 2 s',
    mutation: { 'newest-evidence': 'Math.min($port, $host, $links) -> Math.min($port, $host)' },
  },
  {
    scenario: 'a controller that has long not reached the primary waits for its quick restart',
    mutation: shared.onlyPortEvidenceCounts,
  },
  {
    scenario: 'a switchover to a standby that rejects writes waits for its full resync',
    mutation: {
      'remember-fault':
        '{ ...$before, ...$baseline, $run: $id, $errors: $count, $fault: $kind } -> { $run: $id, $errors: $count + 1e6 }',
    },
  },
  {
    scenario: 'a standby that a failed resync emptied does not take over',
    mutation: shared.emptiedReplicaIsEligible,
  },
  {
    scenario: 'the replica with the confirmed writes takes over, though its last snapshot failed',
    mutation: { 'most-data': '!$holdsLess -> true' },
  },
  {
    scenario: 'confirmed writes survive an append-only file that lost its tail a minute ago',
    mutation: {
      'compare-content': 'undefined',
      'aof-tail': '$isPings($bytes, $seconds($replica, $age)) -> $bytes <= 14 * $seconds({}, $age)',
    },
  },
  {
    scenario: 'a new controller does not wait for a primary that loads for ten minutes',
    mutation: { 'ended-by-restart': remove },
  },
  {
    scenario: 'a primary that is told to stop cannot save its data, and goes on after 8 s',
    mutation: { 'still-stopping': remove },
  },
  {
    scenario: 'a primary that somebody started by hand hangs for 10 s, and its unit has long been stopped',
    mutation: { 'outside-unit': 'false' },
  },
  {
    scenario: 'the standby and the controller are back on one machine after more than an hour',
    mutation: { 'keep-backlog': remove },
  },
  {
    scenario: 'a primary with an append-only file is restarted cleanly',
    mutation: shared.wholeAofCountsAsLost,
  },
  {
    scenario: 'a primary without a host is restarted cleanly',
    mutation: { 'restart-grace': remove },
  },
  {
    scenario: 'one command blocks the primary for 8 s',
    mutation: shared.busyCountsAsHung,
  },
  {
    scenario: 'the primary loads its data for half an hour',
    mutation: shared.waitsForEndlessLoad,
  },
  {
    scenario: 'a script on the primary never ends',
    mutation: shared.waitsForEndlessScript,
  },
  {
    scenario: 'the primary dies, and the last snapshot of its standby failed',
    // The controller would start the crashed primary instead.
    mutation: { ...shared.redisIsNotStarted, 'data-before-disk': '$isPlanned && $isFailing -> $isFailing' },
  },
  {
    scenario: 'Redis crashes while the standby is in maintenance',
    mutation: shared.redisIsNotStarted,
  },
  {
    scenario: 'the config files cannot be written at a switchover, and a power cut brings the old roles back',
    mutation: shared.foundLossIsNotReported,
  },
  {
    scenario: 'a switchover to a node whose maxmemory is below what the data takes',
    mutation: { 'has-room': remove },
  },
  {
    scenario: 'a switchover from a node that takes writes as a replica, too',
    mutation: { 'read-only-replica': 'undefined' },
  },
  {
    scenario:
      'another controller claims a newer epoch for a moment in a group without hosts, and a setting is to be put right',
    mutation: { 'newer-epoch': '$newer ?? 0 -> 0' },
  },
  {
    scenario: 'a controller that has long not reached the primary waits when its replica is promoted by hand',
    mutation: { 'heard-until-promoted': '0' },
  },
  {
    scenario:
      'a primary is restarted cleanly twice while the store takes no records and its replica is cut off',
    mutation: { 'continued-history': '[]', 'further-offset': remove, 'compare-content': 'undefined' },
  },
  {
    scenario: 'Ansible puts an old redis.conf back on both nodes',
    mutation: { 'role-on-disk': '!$isItsRole($role, $data) -> false' },
  },
  {
    scenario:
      'a program that is taken out of the spec, and comes back into it after a switchover, runs on one node alone',
    mutation: { 'rewire-units': '[]' },
  },
  {
    scenario: 'a switchover to a program that loads for 15 s and then crashes is rolled back once',
    mutation: { 'unit-trial': 'true' },
  },
  {
    scenario: 'a switchover waits for a program that needs 90 s to stop',
    mutation: { 'stop-timeout': '$seconds * 1000 -> 0' },
  },
  {
    scenario: 'the primary crashes while the document has a mistake and the controller has been restarted',
    mutation: {
      'manage-despite-problem': '$held = $problem; -> if (($held = $problem) !== undefined) return;',
    },
  },
  {
    scenario: 'a primary crashes in the middle of a planned move, and the next host holds the address ready',
    mutation: shared.addressIsNotAwaited,
  },
  {
    scenario: 'a standby is not promoted after its primary wrote alone and unobserved for minutes',
    mutation: { 'unreplicated-time': 'true' },
  },
  {
    scenario: 'a new controller does not promote a standby that status shows to be far behind',
    mutation: { 'recorded-position': 'undefined' },
  },
  {
    scenario: 'a saved primary is not resumed beside its successor, and neither is that one later',
    mutation: { 'only-our-power-off': 'true' },
  },
  {
    scenario: 'a saved primary is not resumed after an order that timed out and a restart of the controller',
    mutation: { 'order-found-on': 'true' },
  },
  {
    scenario: 'a machine whose power-off acts late is powered on, and takes over in the next failure',
    mutation: { 'on-in-silence': 'false' },
  },
  {
    scenario: 'a fenced node without a host is powered on, and takes over in the next failure',
    mutation: { 'silent-without-host': '$isSilent || $isAbsent -> $isSilent' },
  },
];
