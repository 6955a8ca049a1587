import type { FaultKind } from './faults.ts';
import type { Setting } from './setting.ts';

/** One thing that happens `at` so many seconds after the group has come up, and `lasts` so many. */
export interface ScenarioEvent {
  readonly at: number;
  readonly fault: FaultKind;
  readonly node?: string;
  readonly lasts?: number;
}

/** Limits on what happens between `from` and `until`. Times are in seconds, and downtimes are totals. */
export interface Expected {
  readonly from: number;
  readonly until: number;
  /** The node whose controller leads at `from`. Absent: the controllers run apart. */
  readonly ledFrom?: string;
  readonly programsDown: number;
  readonly writesDown: number;
  readonly promotions: number;
  readonly handOvers: number;
}

/** A short list of events in a group's life. Everything that it leaves open is drawn from the seed. */
export interface Scenario {
  readonly name: string;
  readonly setting: Partial<Setting>;
  readonly minutes: number;
  /** The rule that was broken before the fault was mended, or another verdict. */
  readonly foundAs?: string;
  /** So many commands to start or stop programs are explained by the events; more break the rule `unitOrders`. */
  readonly mostUnitOrders?: number;
  /** The node that leads when the faults stop; another one breaks the rule `leader`. */
  readonly leader?: string;
  /** Nothing in it crashes, so the rule `kept` applies. A patient operator answers only after the last event has ended. */
  readonly orderly?: { readonly isPatient: boolean };
  readonly expected?: Expected;
  readonly events: readonly ScenarioEvent[];
}
