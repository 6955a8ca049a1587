import { messageOf } from '../../../../controller/adapters/notify/message.ts';
import type { Status } from '../../../../crd/status.ts';

/** What the record said that each sink should get. */
export class Expected {
  readonly #ids = new Map<string, Set<string>>();
  readonly #numbers = new Set<number>();
  #last = 0;

  /** Called often enough to see every record. */
  note({ notices }: Status, group: string): void {
    this.#last = Math.max(this.#last, notices?.last ?? 0);
    for (const notice of notices?.outbox ?? []) {
      this.#numbers.add(notice.id);
      for (const name of notice.to) this.#of(name).add(messageOf(group, notice).id);
    }
  }

  idsFor(name: string): readonly string[] {
    return [...this.#of(name)];
  }

  /** Messages that came and went between two polls of the record. */
  get unseen(): number {
    return this.#last - this.#numbers.size;
  }

  #of(name: string): Set<string> {
    const known = this.#ids.get(name) ?? new Set<string>();
    this.#ids.set(name, known);
    return known;
  }
}

export interface SinkResult {
  readonly name: string;
  readonly delivered: number;
  readonly duplicates: number;
  readonly lost: number;
  /** Whether the first time of each message came in the order of the record. */
  readonly inOrder: boolean;
}

/** Compares what a sink got, in the order of arrival, with what it should have got. */
export function compare(name: string, got: readonly string[], wanted: readonly string[]): SinkResult {
  const once = [...new Set(got)].filter((id) => wanted.includes(id));
  const numberOf = (id: string): number => Number(id.split('-').at(-1));
  return {
    name,
    delivered: once.length,
    duplicates: got.length - new Set(got).size,
    lost: wanted.filter((id) => !got.includes(id)).length,
    inOrder: once.every((id, at) => at === 0 || numberOf(id) > numberOf(once[at - 1] ?? '')),
  };
}
