// Intl, because Temporal rejects zones that a stored spec may name, such as PST and SystemV/AST4.

/** Gives a time zone's offset from UTC at a time, both in ms. */
export type Offsets = (time: number) => number;

export function offsetsOf(timeZone: string): Offsets {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  return (time) => {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(time)) ?? [];
    return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  };
}

/** The time (ms) at which the clocks change, between two times whose offsets differ. */
export function clockChange(offsetAt: Offsets, from: number, to: number): number {
  const offset = offsetAt(from);
  let [before, after] = [from, to];
  while (after - before > 1) {
    const middle = Math.floor((before + after) / 2);
    if (offsetAt(middle) === offset) before = middle;
    else after = middle;
  }
  return after;
}

/** More than any offset, and less than half the time between two changes of the clocks. */
const dayMs = 86_400_000;

/** The latest local time that the clocks have shown by `time`, read as if in UTC. It never goes back. */
export function latestLocalTime(offsetAt: Offsets, time: number): number {
  const [earlier, offset] = [offsetAt(time - dayMs), offsetAt(time)];
  if (earlier <= offset) return time + offset;
  return Math.max(time + offset, clockChange(offsetAt, time - dayMs, time) - 1 + earlier);
}

/** The first time (ms) at which the clocks show `local`, or jump past it. `local` is read as if in UTC. */
export function firstTimeAt(offsetAt: Offsets, local: number): number {
  const earlier = offsetAt(local - dayMs);
  if (offsetAt(local - earlier) === earlier) return local - earlier;
  const change = clockChange(offsetAt, local - dayMs, local - earlier);
  return Math.max(change, local - offsetAt(change));
}
