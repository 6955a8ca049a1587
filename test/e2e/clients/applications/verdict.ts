export const systems = ['understudy', 'sentinel'] as const;
export type SystemName = (typeof systems)[number];

/** `idle` is the time before the first round, in which nothing fails and the idle worker gets no job. */
export const events = ['idle', 'switchover', 'standbyStop', 'standbyKill', 'controllerRestart'] as const;
export type EventName = (typeof events)[number];

/** What one application did in all rounds of one event. */
export interface Outcome {
  /** Processes that exited. Each counts once a round. */
  readonly died: number;
  /** Workers that still ran after the event, but did no new job. */
  readonly silent: number;
  /** Jobs that the enqueue accepted. */
  readonly jobs: number;
  /** Those of them that were never done. */
  readonly lost: number;
  /** Further runs of jobs that were already done. */
  readonly repeated: number;
  /** Failed enqueues, and errors that the workers reported. */
  readonly errors: number;
}

export interface Comparison extends Readonly<Record<SystemName, Outcome>> {
  readonly name: string;
  readonly event: EventName;
}

const harms = { died: 'workers died', silent: 'workers went silent', lost: 'jobs were lost' } as const;

/** Each harm is compared on its own, so that Sentinel's losses in one event excuse nothing in another. */
export function problemsOf(comparisons: readonly Comparison[]): string[] {
  return comparisons.flatMap(({ name, event, understudy, sentinel }) => {
    const problems = (['died', 'silent', 'lost'] as const)
      .filter((harm) => understudy[harm] > sentinel[harm])
      .map((harm) => `${understudy[harm]} ${harms[harm]}, and ${sentinel[harm]} with Sentinel`);
    for (const [system, { jobs, errors, died, silent }] of Object.entries({ understudy, sentinel })) {
      if (jobs === 0) problems.push(`no job was accepted with ${system}, so nothing was compared`);
      // Settings that time out a blocking read do so with both systems.
      if (event === 'idle' && errors + died + silent > 0)
        problems.push(
          `${errors} errors and ${died + silent} failed workers with ${system}, although nothing failed`,
        );
    }
    return problems.map((problem) => `${name}, ${event}: ${problem}`);
  });
}
