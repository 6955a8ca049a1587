import type { ChaosExcuse, ExcuseId } from './table.ts';

/** How many incidents each excuse has let through. Excuses that never fired are absent. */
export type ExcuseCounts<Id extends ExcuseId = ExcuseId> = Readonly<Partial<Record<Id, number>>>;

/** The only way for a check to let a violation through. */
export class Ledger<Id extends ExcuseId> {
  readonly #incidents = new Map<Id, Set<string>>();

  /** Calls with the same `incident` count once. Returns whether the incident is new. */
  excuse(id: Id, incident: string): boolean {
    const known = this.#incidents.get(id) ?? new Set<string>();
    if (known.has(incident)) return false;
    this.#incidents.set(id, known.add(incident));
    return true;
  }

  get counts(): ExcuseCounts<Id> {
    const counts: Partial<Record<Id, number>> = {};
    for (const id of [...this.#incidents.keys()].sort()) counts[id] = this.#incidents.get(id)?.size ?? 0;
    return counts;
  }
}

export type ChaosLedger = Ledger<ChaosExcuse>;

export const entriesOf = <Id extends ExcuseId>(counts: ExcuseCounts<Id>): [Id, number][] =>
  Object.entries(counts) as [Id, number][];
