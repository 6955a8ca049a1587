/** The mutations that both the model and the simulator must catch. */
import { type Mutation, remove } from './mutate.ts';

/** The gate would stop what the broken planner asks for. */
export const noResyncGate: Mutation = { 'resync-gate': '$gated ? $one : $other -> $other' };
export const noSnapshotBeforeResync: Mutation = { ...noResyncGate, 'preserve-before-resync': 'undefined' };
export const noSnapshotOfDivergedData: Mutation = { ...noResyncGate, 'preserve-diverged': 'undefined' };
export const noLagLimit: Mutation = { 'max-lag': 'true' };
export const emptiedReplicaIsEligible: Mutation = { 'not-emptied': remove };
export const addressIsNotAwaited: Mutation = { 'address-removed-first': '[]' };
export const onlyPortEvidenceCounts: Mutation = {
  'newest-evidence': 'Math.min($port, $host, $links) -> $port',
};
export const busyCountsAsHung: Mutation = { 'busy-not-hung': 'false' };
export const wholeAofCountsAsLost: Mutation = { 'whole-aof': remove, 'compare-content': 'undefined' };
export const redisIsNotStarted: Mutation = { 'start-redis': 'undefined' };
export const waitsForEndlessLoad: Mutation = { 'endless-load': "'wait'" };
export const waitsForEndlessScript: Mutation = { 'endless-script': "'wait'" };
export const foundLossIsNotReported: Mutation = { 'report-found-loss': remove };
