import { Controller } from '../../../../controller/loop/pass/controller.ts';
import type { RecordedEvent } from '../../../../crd/status/event-status.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import type { GroupEvent } from '../../../../reconcilers/report/timeline/timeline.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { simClock, simNodes } from '../../../support/world/sim-ports.ts';
import { done, GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';

const key = 'prod/sim';

/** The production loop over a simulated group, with a store in memory whose answers a test chooses. */
export class TimelineStage {
  readonly group: SimGroup = new SimGroup(['a', 'b'], 10);
  readonly store: GroupsStore = new GroupsStore();
  readonly emitted: GroupEvent[] = [];
  /** Every status that the controller sent, and the actions between them. */
  readonly effects: string[] = [];
  answer: Outcome = done;
  /** What the store keeps of a status. */
  keep: (status: Status) => Status = (status) => status;
  readonly #timers = new ManualTimers();
  #controller: Controller | undefined;

  static async settled(): Promise<TimelineStage> {
    const stage = new TimelineStage();
    await stage.group.settle();
    stage.store.put(key, { status: stage.group.status });
    stage.store.writeStatus = async (_key?: string, status: Status = {}) => {
      stage.effects.push('write');
      stage.group.world.advance(1);
      if (stage.answer.kind !== 'refused') stage.change({ status: stage.keep(structuredClone(status)) });
      return stage.answer;
    };
    await stage.restart();
    return stage;
  }

  get stored(): NonNullable<ReturnType<GroupsStore['get']>> {
    const stored = this.store.get(key);
    if (stored === undefined) throw new Error('the group is gone');
    return stored;
  }

  get events(): readonly RecordedEvent[] {
    return this.stored.status.events ?? [];
  }

  change(fields: Partial<TimelineStage['stored']>): void {
    this.store.groups.set(key, { ...this.stored, ...fields });
  }

  async restart(identity?: string): Promise<void> {
    const { world, meddling } = this.group;
    await this.#controller?.stop('termEnded');
    this.#controller = new Controller({
      ...{
        store: this.store,
        timers: this.#timers,
        clock: simClock(world),
        commandTimeoutMs: 500,
        probeMs: 1_000,
      },
      ...(identity === undefined ? {} : { identity }),
      connect: async () => [...simNodes(world, meddling).values()],
      emit: (event) => {
        if (event.kind === 'fault') throw event.cause;
        if (event.kind === 'event') this.emitted.push(event.event);
        if (event.kind === 'acted') this.effects.push(event.action.kind);
      },
    });
    await this.#controller.start();
    await this.run(2);
  }

  async run(seconds: number): Promise<void> {
    for (let tenth = 0; tenth < seconds * 10; tenth += 1) {
      this.group.world.advance(100);
      await this.#timers.moveTo(this.#timers.now() + 100);
    }
  }
}
