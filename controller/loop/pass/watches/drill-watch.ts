import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import type { Drill } from '../../../../crd/spec/drill-spec.ts';
import type { Status } from '../../../../crd/status.ts';
import type { DrillProbe, Observation } from '../../../../reconcilers/facts/observation.ts';
import type { Wall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import type { ClientPort } from '../../../ports/client.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { Calendar } from '../calendar.ts';

/** Knows when a drill is due, and has a client of its own write while one is under way. */
export class DrillWatch {
  readonly #clock: Clock;
  readonly #calendar: Calendar;
  #client: DrillClient | undefined;
  #probe: DrillProbe | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#calendar = new Calendar(clock);
  }

  take(
    spec: FailoverGroupSpec,
    { drills }: Status,
    nodes: ReadonlyMap<string, GroupNode>,
    wall: Wall,
  ): Pick<Observation, 'drillDue' | 'drillProbe'> {
    this.#follow(drills?.open, nodes);
    const due = spec.drill === undefined ? undefined : this.#calendar.lastDue(spec.drill, wall);
    const isWanted = this.#probe?.startTime === drills?.last?.startTime;
    return {
      ...(due === undefined ? {} : { drillDue: due }),
      ...(this.#probe !== undefined && isWanted ? { drillProbe: this.#probe } : {}),
    };
  }

  #follow(open: Drill | undefined, nodes: ReadonlyMap<string, GroupNode>): void {
    const startTime = open?.startTime;
    const client = this.#client;
    if (client?.startTime === startTime) return;
    this.#client = undefined;
    if (client !== undefined)
      void client.end().then((probe) => {
        this.#probe = probe;
      });
    if (open !== undefined)
      this.#client = new DrillClient(
        { startTime: open.startTime, isLate: open.step !== 'Watch' },
        nodes.values(),
        this.#clock,
      );
  }
}

/** The pause (ms) after each write, and after one that no node took. */
const restMs = 10;
/** A key that was not written yet when a refusal shows that this user may write none. */
const noRight = /^(NOPERM|NOAUTH)/;
/** So many keys are looked for at once. */
const portion = 1_000;

/** Writes as a program of the group does, and follows the primary, until the drill is over. */
class DrillClient {
  readonly startTime: string;
  readonly #clients: readonly ClientPort[];
  readonly #clock: Clock;
  readonly #acked: string[] = [];
  readonly #done: Promise<void>;
  #isOver = false;
  #gapMs = 0;
  #problem: string | undefined;
  readonly #isLate: boolean;

  /** `isLate`: the controller was restarted, so this client has not seen the beginning. */
  constructor(
    { startTime, isLate }: { readonly startTime: string; readonly isLate: boolean },
    nodes: Iterable<GroupNode>,
    clock: Clock,
  ) {
    this.startTime = startTime;
    this.#isLate = isLate;
    this.#clients = [...nodes].flatMap(({ client }) => client?.() ?? []);
    this.#clock = clock;
    this.#done = this.#write();
  }

  /** Ends it, and looks whether all that was acknowledged is there. */
  async end(): Promise<DrillProbe> {
    this.#isOver = true;
    await this.#done;
    const lost = this.#problem === undefined ? await this.#missing() : undefined;
    for (const client of this.#clients) client.close();
    const { startTime } = this;
    if (this.#problem !== undefined) return { startTime, clientProblem: this.#problem };
    if (this.#isLate)
      return {
        startTime,
        clientProblem: 'The controller was restarted during the drill, so its client did not see all of it.',
      };
    return {
      startTime,
      writes: this.#acked.length,
      clientGapSeconds: Math.round(this.#gapMs) / 1000,
      ...(lost === undefined ? {} : { lostWrites: lost }),
    };
  }

  async #write(): Promise<void> {
    let at = 0;
    let lastAck: number | undefined;
    for (let count = 0; !this.#isOver && this.#clients.length > 0; count += 1) {
      const key = `understudy:drill:${this.startTime}:${count}`;
      const answer = await this.#clients[at]?.write(key);
      const now = this.#clock.now();
      if (answer === 'done') {
        this.#gapMs = Math.max(this.#gapMs, now - (lastAck ?? now));
        lastAck = now;
        this.#acked.push(key);
      } else {
        // As a program does that knows all nodes: it asks the next one.
        at = (at + 1) % this.#clients.length;
        if (typeof answer === 'object' && noRight.test(answer.refusal)) {
          this.#problem = `Its user may not write keys: ${answer.refusal}`;
          return;
        }
      }
      await this.#clock.sleep(restMs);
    }
    if (this.#clients.length === 0) this.#problem = 'There is no way to write to these nodes.';
    else if (this.#acked.length === 0) this.#problem = 'No node took a write.';
  }

  /** How many acknowledged writes the primary lacks; undefined: no node can tell. */
  async #missing(): Promise<number | undefined> {
    for (const client of this.#clients) {
      // The primary is the node that takes a write.
      if ((await client.write(`understudy:drill:${this.startTime}:end`)) !== 'done') continue;
      let found = 0;
      for (let from = 0; from < this.#acked.length; from += portion) {
        const some = await client.count(this.#acked.slice(from, from + portion));
        if (some === undefined) return undefined;
        found += some;
      }
      return this.#acked.length - found;
    }
    return undefined;
  }
}
