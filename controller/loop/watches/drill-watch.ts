import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Drill } from '../../../crd/spec/drill-spec.ts';
import type { Status } from '../../../crd/status.ts';
import type { DrillProbe, Observation } from '../../../reconcilers/facts/observation.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { Calendar } from '../calendar.ts';
import { DrillClient } from './drill-client.ts';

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
  ): Pick<Observation, 'drillDue' | 'drillProbe'> {
    this.#follow(drills?.open, nodes);
    const due = spec.drill === undefined ? undefined : this.#calendar.lastDue(spec.drill);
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
