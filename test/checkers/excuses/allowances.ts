import type { Excuse } from './table.ts';

interface Allowance extends Pick<Excuse, 'row'> {
  readonly boundMs: number;
}

/**
 * What `chaos --harmless` tolerates on the managed side alone, each below its exact condition. The plan of annoyances decides
 * how often these occur, so each has a bound in time instead of a ceiling.
 */
export const allowances = {
  // The primary answers NOREPLICAS for this long, in an annoyance that takes its standby away.
  'standby-lost-refusal': { row: 'A primary fences itself', boundMs: 5_000 },
  // The primary answers NOREPLICAS until this long after a command that outlasted the write fence, when Redis next
  // counts its replicas.
  'blocked-primary-refusal': { row: 'A primary fences itself', boundMs: 1_100 },
  // A Sentinel client retries for this long while the port is closed, as it is during a restart of the controller.
  'sentinel-port-closed': { row: 'No controller is at work', boundMs: 30_000 },
  // A new controller on a distant link gets this long to claim the primary before the standby stops.
  'distant-controller-start': { row: 'No controller is at work', boundMs: 5_000 },
  // A reply takes this much longer than the twin's slowest.
  'slower-reply': { row: 'The checks have blind spots', boundMs: 5_000 },
} as const satisfies Record<string, Allowance>;
