/** A point covers at least this interval (ms), and holds the greatest lag in it. */
const pointMs = 10_000;
const hourMs = 3_600_000;

/** Unix time (s) and bytes, which hold until the next point; null: unknown. */
export type LagPoint = readonly [time: number, bytes: number | null];

/** Records each node's replication lag over the last hour, for the web UI's chart. A constant lag adds no points. */
export class LagHistory {
  readonly #nodes = new Map<string, LagPoint[]>();

  note(node: string, bytes: number | undefined, now: number): void {
    const points = this.#nodes.getOrInsert(node, []);
    const time = Math.floor(now / 1000);
    const [lastTime = 0, last = null] = points.at(-1) ?? [];
    const value = bytes ?? null;
    // A gap begins and ends with a point of its own, however short it is.
    if (last !== null && value !== null && now - lastTime * 1000 < pointMs)
      points[points.length - 1] = [lastTime, Math.max(last, value)];
    else if (last !== value) points.push([time, value]);
    // Keep one point from before the hour: it holds the value at the hour's start.
    while ((points[1]?.[0] ?? Number.POSITIVE_INFINITY) * 1000 < now - hourMs) points.shift();
  }

  of(node: string): readonly LagPoint[] {
    return this.#nodes.get(node) ?? [];
  }
}
