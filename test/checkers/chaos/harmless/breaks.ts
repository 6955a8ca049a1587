import type { Mutation } from '../../mutation/mutate.ts';

/** A controller that harms its clients, the annoyance that shows it, and what the oracle must then report. */
export interface HarmfulBreak {
  readonly name: string;
  readonly mutation: Mutation;
  readonly annoyance: string;
  readonly foundAs: RegExp;
}

export const harmfulBreaks: readonly HarmfulBreak[] = [
  {
    name: 'routes-by-health',
    mutation: {
      'route-by-role':
        "$promoted($status, $roles, $before) ?? $standing -> $status['conditions']?.['flatMap'](Object.values).includes('PrimaryDiskFailing') ? undefined : ($promoted($status, $roles, $before) ?? $standing)",
    },
    annoyance: 'failing-saves',
    foundAs: /no primary named: newcomer \(Sentinel\)/,
  },
  {
    name: 'leases-wait-for-backoff',
    mutation: {
      'retry-at-probe-pace':
        'Math.min($backoff($count, $first, $period), $due) -> $backoff($count, $first, 5000)',
    },
    annoyance: 'action-fails-and-standby-stopped',
    // Without CONFIG SET, a watchdog that misses renewals cannot close Redis, and may stop it before the programs.
    foundAs: /stopped: .*bot|disconnected: .*idle client \(direct\)/,
  },
  {
    name: 'lists-all-clients',
    mutation: { 'few-clients': 'Infinity' },
    annoyance: 'controller-distant-and-standby-stopped',
    foundAs: /NOREPLICAS/,
  },
  {
    name: 'fence-stays-awake',
    mutation: { 'dormant-if-watched': 'false' },
    annoyance: 'standby-killed',
    foundAs: /NOREPLICAS/,
  },
  {
    name: 'imposes-short-keepalive',
    mutation: {
      'imposed-settings':
        "{ ...$a, ...$b, ...$c, ...$d } -> { ...$a, ...$b, ...$c, ...$d, 'tcp-keepalive': '3' }",
    },
    annoyance: 'subscriber-network-away',
    foundAs: /disconnected: quiet subscriber/,
  },
  {
    name: 'clean-exit-is-a-crash',
    mutation: { 'clean-exit': "'crash'" },
    annoyance: 'short-batches',
    foundAs: /not started again: batch/,
  },
];
