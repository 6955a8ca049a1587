/** Each point covers this interval (ms), and holds the greatest lag in it. */
const pointMs = 10_000;
const hourMs = 3_600_000;

/** Unix time (s) and bytes, which hold until the next point; null: unknown. */
export type LagPoint = readonly [time: number, bytes: number | null];

/** Records each node's replication lag over the last hour, for the web UI's chart. A constant lag adds no points. */
export class LagHistory {
  readonly #nodes = new Map<string, LagPoint[]>();

  note(node: string, bytes: number | undefined, now: number): void {
    const points = this.#nodes.get(node) ?? [];
    this.#nodes.set(node, points);
    const time = (Math.floor(now / pointMs) * pointMs) / 1000;
    const last = points.at(-1);
    if (last?.[0] === time) points[points.length - 1] = [time, greater(last[1], bytes)];
    else if (last === undefined || last[1] !== (bytes ?? null)) points.push([time, bytes ?? null]);
    // Keep one point from before the hour: it holds the value at the hour's start.
    while ((points[1]?.[0] ?? Number.POSITIVE_INFINITY) * 1000 < now - hourMs) points.shift();
  }

  of(node: string): readonly LagPoint[] {
    return this.#nodes.get(node) ?? [];
  }
}

const greater = (known: number | null, bytes: number | undefined): number | null =>
  bytes === undefined ? known : Math.max(known ?? 0, bytes);
