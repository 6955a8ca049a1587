import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import type { SimGroup } from './sim-group.ts';

export interface Letter {
  readonly number: number;
  readonly subject: string;
  readonly state: string;
  readonly title: string;
  readonly text: string;
  /** When it arrived (ms). */
  readonly at: number;
}

/** Stands in for controller/adapters/notify: brings what is on record to sinks that are sometimes away. */
export class SimPostman {
  readonly #group: SimGroup;
  readonly #away = new Set<string>();
  /** What has arrived and the record does not know yet. Lost when the controller dies. */
  readonly #unnoted = new Map<string, Set<number>>();
  /** Everything that ever arrived, twice if it did. */
  readonly arrived = new Map<string, Letter[]>();
  /** Every letter that was ever on record, by its number, and for whom. */
  readonly written = new Map<number, ReadonlySet<string>>();

  constructor(group: SimGroup) {
    this.#group = group;
    group.programs = () => ({ sinks: this.#round() });
  }

  toggle(name: string): void {
    if (!this.#away.delete(name)) this.#away.add(name);
  }

  allBack(): void {
    this.#away.clear();
  }

  controllerDied(): void {
    this.#unnoted.clear();
  }

  #round(): Readonly<Record<string, SinkReport>> {
    const { outbox = [] } = this.#group.status.notices ?? {};
    const { now } = this.#group.world;
    for (const { id, to } of outbox) this.written.set(id, new Set([...(this.written.get(id) ?? []), ...to]));
    const names = new Set(outbox.flatMap(({ to }) => to));
    const reports: Record<string, SinkReport> = {};
    for (const name of names) {
      const noted = this.#unnoted.get(name) ?? new Set<number>();
      this.#unnoted.set(name, noted);
      const waiting = outbox.filter(({ id, to }) => to.includes(name) && !noted.has(id));
      if (this.#away.has(name)) {
        reports[name] = { delivered: [...noted], failing: { since: now - 60_000, problem: 'it is away.' } };
        continue;
      }
      for (const { id, subject, state, title, text } of waiting) {
        const letter = { number: id, subject, state, title, text, at: now };
        this.arrived.set(name, [...(this.arrived.get(name) ?? []), letter]);
        noted.add(id);
      }
      reports[name] = { delivered: [...noted] };
    }
    return reports;
  }
}
