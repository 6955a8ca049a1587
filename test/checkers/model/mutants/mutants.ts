import { remove } from '../../mutation/mutate.ts';
import * as shared from '../../mutation/shared-mutations.ts';
import type { ModelScope } from '../model-state.ts';
import type { Mutant } from './mutant.ts';
import { undone } from './undone.ts';

/** Only these events, this many on a path. */
const after = (
  events: number,
  only: readonly string[],
  more: Partial<ModelScope> = {},
): Partial<ModelScope> => ({ events, only, amidst: 'nothing', roots: ['at rest'], ...more });

const struck = { amidst: 'controller' } as const;
const alone = { fences: false } as const;
const trio = { nodes: ['a', 'b', 'c'], units: ['bot-a.service'] } as const;

const sameEpoch = { 'new-epoch': '$highest + 1 -> $highest', 'takeover-epoch': '$highest + 1 -> $highest' };

export const mutants: readonly Mutant[] = [
  {
    name: 'promotes before it demotes',
    breaks: 'S2',
    world: after(1, ['request']),
    mutation: {
      'demote-first': "{ $run: 'follow', $node: 'from' } -> { $run: 'promote', $node: 'to' }",
      'promote-second': "{ $run: 'promote', $node: 'to' } -> { $run: 'follow', $node: 'from' }",
    },
  },
  {
    name: 'promotes a replica that rejected writes',
    breaks: 'S4',
    world: after(2, ['a command is missing', 'crash a (disk full)']),
    mutation: { 'applied-every-write': remove },
  },
  {
    name: 'promotes a replica that a failed resync emptied',
    breaks: 'S4',
    world: after(2, ['a full resync fails', 'crash a (disk full)']),
    mutation: shared.emptiedReplicaIsEligible,
  },
  {
    name: 'hands over to a replica that rejects the last write',
    breaks: 'S4',
    world: after(2, ['a command is missing', 'request b']),
    mutation: { 'rejected-last-write': 'false' },
  },
  {
    name: 'hands over without waiting for the replica',
    breaks: 'S3',
    world: after(2, ['lag', 'request']),
    mutation: { 'caught-up': 'true', 'has-last-write': 'true' },
  },
  {
    name: 'reads an unknown demotion as done',
    breaks: 'S2',
    world: after(2, ['request'], struck),
    mutation: { 'demotion-confirmed': "$kind === 'done' -> $kind !== 'refused'" },
  },
  {
    name: 'drops the rollback',
    breaks: 'S6',
    world: after(2, ['lag', 'request']),
    mutation: { rollback: "'resumeWrites' -> 'position'" },
  },
  {
    name: 'does not pause the writers',
    breaks: 'S3',
    world: after(1, ['request'], { amidst: 'anything' }),
    mutation: { 'write-pause': "'pauseWrites' -> 'position'", 'final-offset': '0' },
  },
  {
    name: 'drops the lag guard',
    breaks: 'S4',
    world: after(1, ['crash'], { writes: 4 }),
    mutation: shared.noLagLimit,
  },
  {
    name: 'promotes a node in mid-sync',
    breaks: 'S4',
    world: after(2, ['promote b', 'hang a', 'power off a'], { writes: 1 }),
    mutation: { 'not-syncing': remove, 'syncing-recheck': remove },
  },
  {
    name: 'ignores the replica as a witness',
    breaks: 'S5',
    world: after(1, ['cut']),
    mutation: { 'replica-witness': "'down'", 'heard-is-not-lost': '$none || $heard -> $none' },
  },
  {
    name: 'forgets to move the epoch on',
    breaks: 'S9',
    world: after(3, ['request'], struck),
    mutation: sameEpoch,
  },
  {
    name: 'reads an unknown outcome as done',
    breaks: 'S9',
    world: after(2, ['request'], struck),
    mutation: {
      'skip-dependents': "$kind === 'done' -> $kind !== 'refused'",
      'unknown-is-failed': "$kind !== 'done' -> $kind === 'refused'",
    },
  },
  {
    name: 'opens a gate before the old program is proved stopped',
    breaks: 'S1',
    world: after(2, ['unit 0 on a does not stop', 'request b'], { warm: true }),
    mutation: { 'stop-before-start': remove, 'stop-before-hand-over': remove, 'failed-stop': remove },
  },
  {
    name: 'takes a gate that was left open for a shut one',
    breaks: 'S1',
    world: after(2, ['request b', 'promote'], { warm: true }),
    mutation: {
      'open-gate-is-active': "$isShut($unit) -> $isShut($unit) || Object.values($unit).includes('open')",
      'stop-recheck': 'false',
    },
  },
  {
    name: 'opens a gate under an epoch that is over',
    breaks: 'S9',
    world: after(3, ['request'], { ...struck, warm: true }),
    mutation: sameEpoch,
  },
  {
    name: 'starts units before the stop is proved',
    breaks: 'S1',
    world: after(2, ['crash a', 'unit'], { writes: 1 }),
    mutation: { 'stop-before-start': remove, 'failed-stop': remove },
  },
  {
    name: 'takes a silent host for one that is off',
    breaks: 'S1',
    world: after(1, ['pull'], alone),
    mutation: { 'unreachable-host': "return $proof; -> return 'PoweredOff';" },
  },
  {
    name: 'records after it acted',
    breaks: 'S9',
    world: after(1, ['request']),
    mutation: { 'record-first': '[$record, ...$actions] -> [...$actions, $record]' },
  },
  {
    name: 'skips the copy of diverged data',
    breaks: 'S3',
    world: after(1, ['crash']),
    mutation: shared.noSnapshotOfDivergedData,
  },
  {
    name: 'skips the cooldown',
    breaks: 'cooldown',
    world: after(2, ['crash a (disk full)', 'hang b'], { ...trio, ...alone, writes: 1 }),
    mutation: { cooldown: 'undefined' },
  },
  {
    name: 'leaves a crashed primary down during the cooldown',
    breaks: 'cooldown',
    world: after(2, ['crash a (disk full)', 'crash b (disk full)'], { ...trio, ...alone, writes: 1 }),
    mutation: { 'dead-in-cooldown': 'false' },
  },
  {
    name: 'believes in the end of a lease too early',
    breaks: 'S3',
    world: after(1, ['pull'], alone),
    mutation: { 'writes-end': 'Math.max($expiry, $asked, $extended) + $ending -> $expiry' },
  },
  {
    name: 'forgets that a watch carries on beside a replica',
    breaks: 'S1',
    world: after(1, ['pull a'], alone),
    mutation: { 'alone-first': '$noLease || $notAlone -> $noLease', 'lease-extension': '0' },
  },
  {
    name: 'forgets that a replica has extended the lease',
    breaks: 'S1',
    world: after(2, ['cut @host-a', 'pull a'], alone),
    mutation: { 'lease-extension': '0' },
  },
  {
    name: 'trusts a fence on record after the node was back',
    breaks: 'S3',
    world: after(2, ['ask for', 'pull a'], { roots: ['failed over'], writes: 1 }),
    mutation: { 'back-after-fence': remove, 'life-after-power-off': remove },
  },
  {
    name: 'promotes without a fence',
    breaks: 'S3',
    world: after(1, ['pull']),
    mutation: { fence: "'none'" },
  },
  {
    name: 'believes a fence that has called its running node off',
    breaks: 'S1',
    world: after(1, ['pull a'], { writes: 1, fenceFault: 'copy' }),
    mutation: { 'lying-fence': remove },
  },
  {
    name: 'believes a fence whose order has switched the standby off',
    breaks: 'S1',
    world: after(1, ['pull a'], { writes: 1, fenceFault: 'swapped' }),
    mutation: { 'wrong-node-dark': 'undefined' },
  },
  {
    name: 'believes a fence whose order has restarted the standby',
    breaks: 'S1',
    world: after(1, ['pull a'], { writes: 1, fenceFault: 'swapped' }),
    mutation: { 'wrong-node-restarted': 'undefined' },
  },
  {
    name: 'keeps the "off" of a fence although the node has answered since',
    breaks: 'S1',
    world: after(2, ['pull a'], { writes: 1 }),
    // In this world, the second power query before a promotion would notice the boot too.
    mutation: { 'off-but-alive': remove, 'power-recheck': '[]' },
  },
  {
    name: 'takes every silent primary for one that refuses writes',
    breaks: 'S3',
    world: after(2, ['cut a', 'pull a'], { ...alone, writes: 1 }),
    mutation: { 'refuses-alone': '$refuses !== true -> false' },
  },
  {
    name: 'relies on a dormant write fence that no watchdog can wake',
    breaks: 'S3',
    world: after(1, ['pull a'], { ...alone, writes: 1, lacksWaker: true }),
    mutation: { 'dormant-if-watched': 'true', 'fence-waker': 'true' },
  },
  {
    name: 'saves a dormant write fence, so that Redis restarts without one',
    breaks: 'S3',
    world: after(3, ['pull a', 'power off a', 'power on a'], { ...alone, writes: 1 }),
    mutation: { 'saved-fence': 'true' },
  },
  {
    name: 'never turns the resync guard on',
    breaks: 'S3',
    world: after(1, ['crash']),
    mutation: { 'resync-guard': 'true' },
  },
  {
    name: 'admits a replica that it has not compared with the restarted primary',
    breaks: 'S3',
    world: after(3, ['stop b', 'crash a (disk none)', 'start a'], { waits: true }),
    mutation: { ...shared.noResyncGate, 'unseen-replica': 'return $isAdmitted; -> return true;' },
  },
  {
    name: 'lets a stale primary wipe the better copy',
    breaks: 'S3',
    world: after(1, ['crash']),
    // The resync guard would preserve the data that a missed rescue loses.
    mutation: { ...shared.noSnapshotBeforeResync, 'stale-primary': 'false' },
  },
  {
    name: 'carries a dead primary’s switchover on as one',
    breaks: 'S2',
    world: after(2, ['request', 'crash'], { amidst: 'anything' }),
    mutation: { 'becomes-failover': 'false' },
  },
  {
    name: 'copies aside what nobody lost',
    breaks: 'S8',
    world: after(1, ['crash'], { writes: 1 }),
    mutation: { 'preserve-diverged': '$hasDiverged ? $keep : undefined -> $keep' },
  },
  {
    name: 'starts units under a lease that has run out',
    breaks: 'S8',
    world: after(1, ['kill'], { roots: ['failed over'], writes: 1 }),
    mutation: { 'renew-before-start': remove },
  },
  {
    name: 'leaves a new primary paused',
    breaks: 'S7',
    world: after(2, ['request b'], { ...alone, amidst: 'anything', writes: 1, roots: ['fresh'] }),
    mutation: { 'resume-new-primary': remove },
  },
  {
    name: 'judges only the node on record for staleness',
    breaks: 'S3',
    world: after(2, ['request b', 'crash b (disk none)'], { writes: 1 }),
    // The resync guard would preserve the data that a missed rescue loses.
    mutation: {
      ...shared.noSnapshotBeforeResync,
      'stale-after-promotion': '!($isCurrent || $isPromoted) -> !$isCurrent',
    },
  },
  {
    name: 'forgets how long nobody heard the old primary',
    breaks: 'S4',
    world: after(2, ['pause', 'pull a'], { waits: true, leaseSeconds: 0, writes: 3 }),
    mutation: { 'heard-enough': remove },
  },
  {
    name: 'forgets that a replica out of sight may keep a primary going',
    breaks: 'S4',
    world: after(2, ['part a+c', 'request b'], { ...trio, waits: true, manual: true, writes: 3 }),
    mutation: { 'missing-replica': remove },
  },
  {
    name: 'tells every loss as none',
    breaks: 'S3',
    world: after(1, ['crash a (disk full)']),
    mutation: {
      'counted-loss': '{ $lost: $bytes, $exact: $isExact } -> { $lost: 0, $exact: false }',
    },
  },
  {
    name: 'counts a loss by the offsets of another history',
    breaks: 'S3',
    world: after(2, ['crash a (disk full)', 'crash b (disk full)']),
    // The ledger would relate the two histories.
    mutation: {
      'loss-by-ledger': '$estimate($ledger, $change, $base) -> $estimate([], $change, $base)',
    },
  },
  {
    name: 'switches off the machine of a Redis that merely crashed',
    breaks: 'S8',
    world: after(1, ['crash a (disk full)']),
    mutation: { 'no-needless-fence': "'everything'" },
  },
  {
    name: 'stops units that do not run',
    breaks: 'S8',
    world: after(1, ['crash a (disk full)']),
    mutation: {
      'no-needless-stop':
        "[{ $kind: 'startUnits', $node: $name, $units: $idle, $proofs: $all }] -> [{ $kind: 'stopUnits', $node: $name, $units: $idle }, { $kind: 'startUnits', $node: $name, $units: $idle, $proofs: $all }]",
    },
  },
  {
    name: 'forgets that a repointed node may not have it in its config file',
    breaks: 'S7',
    world: after(2, ['pull a'], { ...trio, ...alone, amidst: 'anything', writes: 1 }),
    mutation: { 'persist-repoint': 'false' },
  },
  {
    name: 'goes on in a paused group',
    breaks: 'pause',
    world: after(2, ['pause', 'crash a (disk full)']),
    mutation: { paused: remove },
  },
  {
    name: 'turns the resync guard off in a paused group',
    breaks: 'pause',
    world: after(1, ['pause']),
    mutation: { 'guard-while-paused': '$cannotAdmit ? $release : $keep -> $release' },
  },
  {
    name: 'does not wait for a person where failover is Manual',
    breaks: 'mode',
    world: after(1, ['crash a (disk full)'], { manual: true }),
    mutation: { 'manual-mode': 'true' },
  },
  ...undone,
];
