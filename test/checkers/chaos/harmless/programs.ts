import type { Harm, Interval, SideName } from './oracle.ts';

/** On each host. */
export const programLog = '/var/log/programs.log';
export const programScriptFile = '/usr/local/bin/program';

/** Logs its start, works for so long or until SIGUSR1, and logs that it is done. */
export const programScript = `#!/bin/sh
trap 'echo "$1 stop" >>${programLog}; exit 0' TERM
trap 'echo "$1 done" >>${programLog}; exit 0' USR1
echo "$1 start" >>${programLog}
sleep "$2" &
wait $! || exit 1
echo "$1 done" >>${programLog}
`;

/** `restart` is its Restart= in the managed group. The twin has only systemd to start a program again. */
export const programs = [
  { name: 'bot', seconds: 'infinity', restart: 'always' },
  { name: 'worker', seconds: '4', restart: 'always' },
  { name: 'batch', seconds: 'infinity', restart: 'on-failure' },
] as const;

/** A program that is done must start again within this time (ms). */
const idleMs = 10_000;

/** Follows the log of the programs on one host. */
export class ProgramPoller {
  /** Runs that have ended by themselves, by program. */
  readonly batches = new Map<string, number>();
  readonly #side: SideName;
  #isStandby: boolean;
  readonly #running = new Set<string>();
  readonly #doneAt = new Map<string, number>();
  #read = 0;

  constructor(side: SideName, { isStandby }: { isStandby: boolean }) {
    this.#side = side;
    this.#isStandby = isStandby;
  }

  get haveAllStarted(): boolean {
    return programs.every(({ name }) => this.#running.has(name) || this.#doneAt.has(name));
  }

  /** The programs move here by request. */
  promote(): void {
    this.#isStandby = false;
  }

  /** They have left, so none is expected to start again. */
  demote(): void {
    this.#isStandby = true;
    this.#doneAt.clear();
  }

  /** The harm in the lines that are new. They were written within the interval. */
  harmsIn(log: string, interval: Interval): Harm[] {
    const lines = log.split('\n').slice(this.#read, -1);
    this.#read += lines.length;
    const found = lines.flatMap((line) => {
      const [victim = '', event = ''] = line.split(' ');
      const cause = this.#follow(victim, event, interval.to);
      return cause === undefined ? [] : [{ victim, cause }];
    });
    for (const [victim, at] of this.#doneAt)
      if (interval.to - at > idleMs && this.#doneAt.delete(victim))
        found.push({ victim, cause: 'not started again' });
    return found.map((one) => ({ side: this.#side, type: 'interruption', ...one, ...interval }));
  }

  #follow(name: string, event: string, now: number): string | undefined {
    const wasRunning = this.#running.delete(name);
    this.#doneAt.delete(name);
    if (event === 'stop') return 'stopped';
    if (event === 'done') {
      this.batches.set(name, (this.batches.get(name) ?? 0) + 1);
      this.#doneAt.set(name, now);
      return undefined;
    }
    this.#running.add(name);
    if (this.#isStandby) return 'started on the standby';
    return wasRunning ? 'killed' : undefined;
  }
}
