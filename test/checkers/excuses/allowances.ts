import type { Excuse } from './table.ts';

type Allowance = Pick<Excuse, 'row'> & ({ readonly boundMs: number } | { readonly times: number });

/**
 * What `chaos --harmless` tolerates on the managed side alone, each below its exact condition. The plan of annoyances decides
 * how often these occur, so each has a bound instead of a ceiling.
 */
export const allowances = {
  // A Sentinel client repeats a query whose connection was open and then closed, as when the controller exits at that moment.
  'sentinel-query-cut': { row: 'No controller is at work', times: 1 },
  // A requested move closes the connection of a client of HAProxy this often: by the handover, by its
  // last kill, and while HAProxy has no server. A READONLY before HAProxy's next poll counts as one of these.
  'proxy-closes-sessions': { row: 'A proxy learns of a move late', times: 3 },
  // A new controller on a distant link gets at most this long, from the kill of the previous one, before the standby stops.
  'distant-controller-start': { row: 'No controller is at work', boundMs: 15_000 },
  // A reply takes this much longer than the twin's slowest.
  'slower-reply': { row: 'The checks have blind spots', boundMs: 5_000 },
} as const satisfies Record<string, Allowance>;

/** What a group with fences may do worse than the same group without. simulator/fence-pairs.test.ts counts them. */
export const fenceAllowances = {
  // The first command through a swapped fence powers the standby off, once. The failover waits for its reboot or, if that
  // cost its data, for the primary, which is away for 40 s. The group is in service again this long after the failure.
  'swapped-fence': { row: 'A fence is wrong or late', boundMs: 50_000 },
  // A fence that has just begun to call its node off is believed. Two nodes accept writes or run programs for this much longer.
  'newly-wrong-fence': { row: 'A fence is wrong or late', boundMs: 41_000 },
  // A command that takes long switches its node off, although that is back in service.
  'late-power-off': { row: 'A fence is wrong or late', times: 1 },
  // The probes of two runs are out of step. A move or an overlap that both have differs by this much.
  'probes-out-of-step': { row: 'The checks have blind spots', boundMs: 1_000 },
} as const satisfies Record<string, Allowance>;

/** What a web application may see with Understudy and not with Sentinel. test/e2e/clients/web/verdict.ts counts them. */
export const webAllowances = {
  // A client notices a working Redis only at its next attempt, after a timeout of 1 s and a pause of up to 1 s. Where in that
  // cycle an event ends is chance, with either system.
  'retries-out-of-step': { row: 'The checks have blind spots', boundMs: 2_000 },
  // While the only controller restarts, a query waits for the new process. With three Sentinels, another one answers. The
  // wait may last as long as that restart did in the same run, and must end well before the guide's timeout of 10 s.
  'query-awaits-controller': { row: 'No controller is at work', boundMs: 8_000 },
  // The primary loses power as soon as its standby has caught up, before the controller has seen its write fence on. The
  // promotion waits for the lease. This bounds the whole downtime: the 12 s that status shows, and one retry of the client.
  'lease-after-recovery': { row: 'Failures come close together', boundMs: 14_000 },
  // In each move of the primary, messages are missed if the publisher is back before the subscriber. That is chance too.
  'subscriber-reconnects': { row: 'Redis keeps no message for a subscriber that is away', times: 1 },
} as const satisfies Record<string, Allowance>;

/** What the patch night tolerates. It prints each use. */
export const nightAllowances = {
  // The controller was away or cut off, and status calls its count inexact. This many changes of primary may then
  // count too little. `losableTimes` still bounds the loss itself.
  'unseen-loss': { row: 'Loss reports rest on probes', times: 2 },
  // A primary without programs serves its clients while its shutdown waits 30 s for an absent standby. This bounds the
  // whole shutdown.
  'shutdown-awaits-standby': { row: 'Failures come close together', boundMs: 45_000 },
} as const satisfies Record<string, Allowance>;
