import type { Data, Segment } from './history.ts';

/** Writes that one node took without a break: from when (ms) to when, and from which offset to which. */
interface Stretch {
  readonly from: number;
  readonly start: number;
  to: number;
  end: number;
}

interface Life {
  readonly segment: Segment;
  readonly by: string;
  readonly stretches: Stretch[];
}

/** Who wrote under which replication ID, and when. No port exposes this. */
export class WriteLog {
  readonly #lives = new Map<string, Life>();
  readonly #pings = new Map<string, { readonly from: number; readonly to: number }[]>();

  /** `by` took writes from then to then (ms), which brought its history to `end`. */
  note(
    by: string,
    { segment, offset: start }: Data,
    end: number,
    { from, to }: { from: number; to: number },
  ): void {
    let life = this.#lives.get(segment.id);
    if (life === undefined) {
      life = { segment, by, stretches: [] };
      this.#lives.set(segment.id, life);
    }
    const last = life.stretches.at(-1);
    if (last !== undefined && last.to === from) Object.assign(last, { to, end });
    else life.stretches.push({ from, start, to, end });
  }

  /** From `data` on up to `end` are PINGs, and no writes. */
  pinged({ segment, offset }: Data, end: number): void {
    const known = this.#pings.get(segment.id);
    if (known === undefined) this.#pings.set(segment.id, [{ from: offset, to: end }]);
    else known.push({ from: offset, to: end });
  }

  /** How much of what `data` holds beyond that offset is PINGs, also in the histories that it continued. */
  pingsAfter({ segment, offset }: Data, after: number): number {
    let bytes = 0;
    let end = offset;
    for (let own: Segment | undefined = segment; own !== undefined && end > after; own = own.parent) {
      const start = Math.max(after, own.parentEnd);
      for (const { from, to } of this.#pings.get(own.id) ?? [])
        bytes += Math.max(0, Math.min(to, end) - Math.max(from, start));
      end = Math.min(end, own.parentEnd);
    }
    return bytes;
  }

  /** All that was ever written to a history, or had been by then (ms): nothing where nobody wrote to it. */
  whole(id: string, by = Number.POSITIVE_INFINITY): { readonly data: Data; readonly by: string } | undefined {
    const life = this.#lives.get(id);
    const last = life?.stretches.findLast(({ from }) => from <= by);
    if (life === undefined || last === undefined) return undefined;
    const { from, to, start, end } = last;
    const offset = by >= to ? end : Math.floor(start + ((by - from) / (to - from)) * (end - start));
    return { data: { segment: life.segment, offset }, by: life.by };
  }

  /** The histories that a node has written itself, oldest first. */
  writtenBy(node: string): Data[] {
    const own: Data[] = [];
    for (const { by, segment } of this.#lives.values()) {
      const whole = by === node ? this.whole(segment.id) : undefined;
      if (whole !== undefined) own.push(whole.data);
    }
    return own;
  }

  /** When (ms) the last of it was written. */
  writtenAt(data: Data): number {
    return this.#timeOf(data, data.offset);
  }

  /** How long (ms) it took to write what of `data` comes after that offset. */
  spanAfter(data: Data, offset: number): number {
    if (data.offset <= offset) return 0;
    return Math.max(0, this.#timeOf(data, data.offset) - this.#timeOf(data, offset + 1));
  }

  /** For how long (ms) its writer was idle from `time` on, between two writes beyond that offset. */
  breakAt({ segment }: Data, offset: number, time: number): number {
    const later = this.#lives.get(segment.id)?.stretches.filter(({ end }) => end > offset) ?? [];
    const next = later.findIndex(({ from }) => from > time);
    return later[next - 1]?.to === time ? (later[next]?.from ?? time) - time : 0;
  }

  #timeOf({ segment }: Data, offset: number): number {
    let own: Segment | undefined = segment;
    while (own?.parent !== undefined && own.parentEnd >= offset) own = own.parent;
    const stretches = own === undefined ? undefined : this.#lives.get(own.id)?.stretches;
    const found = stretches?.find(({ end }) => end >= offset);
    if (found === undefined) return 0;
    const { from, to, start, end } = found;
    return end === start ? to : from + ((offset - start) / (end - start)) * (to - from);
  }
}
