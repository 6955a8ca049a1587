import { type Mutation, remove } from '../mutation/mutate.ts';
import * as shared from '../mutation/shared-mutations.ts';

/** A deliberate break of production code. */
export interface Break {
  readonly name: string;
  readonly mutation: Mutation;
  /** The rules that it breaks, or another verdict. Any other result does not count as finding it. */
  readonly foundAs: readonly string[];
}

/** Breaks that the simulator must find. */
export const breaks: readonly Break[] = [
  {
    name: 'units are started without the proof that they are stopped elsewhere',
    mutation: {
      'stop-proof': "$isStopping ? $stopped : $proof -> $isStopping ? $stopped : ($proof ?? 'LeaseExpired')",
    },
    foundAs: ['S1'],
  },
  {
    name: 'a handover does not wait until the replica has everything',
    mutation: { 'caught-up': 'true', 'has-last-write': 'true' },
    foundAs: ['S2'],
  },
  {
    name: 'diverged data is not copied aside',
    mutation: shared.noSnapshotOfDivergedData,
    foundAs: ['S3'],
  },
  {
    name: 'a former primary is demoted without a second look at what it took',
    mutation: { 'offset-recheck': 'true' },
    foundAs: ['S3'],
  },
  {
    name: 'the dead-man bound forgets how long the watch may take',
    mutation: { 'units-end': 'Math.max($expiry, $extended) + $ending -> $expiry' },
    foundAs: ['S1'],
  },
  {
    name: 'silence is taken for death while a replica hears the primary',
    mutation: { 'heard-limit': remove, 'heard-is-alive': "'dead'" },
    foundAs: ['S5', 'overlap'],
  },
  {
    name: 'a planned change that was only begun is taken for done',
    mutation: { 'handed-over': 'return $isDone; -> return true;' },
    foundAs: ['S5', 'overlap'],
  },
  {
    name: 'an action throws what it must not throw',
    mutation: { 'resume-before-promote': "(() => { throw new TypeError('promoted of undefined'); })()" },
    foundAs: ['crash'],
  },
  {
    name: 'former primaries are left to themselves',
    mutation: { 'repoint-replicas': remove },
    foundAs: ['notConverged'],
  },
  {
    name: 'a candidate may lack any number of writes',
    mutation: shared.noLagLimit,
    foundAs: ['S4'],
  },
  {
    name: 'a primary that hangs is not stopped',
    mutation: { 'stop-hung': "'none'" },
    foundAs: ['overlap'],
  },
  {
    name: 'the start hook starts a primary open to writes',
    mutation: { 'closed-start': '{}' },
    foundAs: ['overlap'],
  },
  {
    name: 'a loss is told as none',
    mutation: {
      'counted-loss': '{ $lost: $bytes, $exact: $isExact } -> { $lost: 0, $exact: true }',
    },
    foundAs: ['S3'],
  },
];
