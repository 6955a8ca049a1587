const unitSeconds: Readonly<Record<string, number>> = {
  us: 1e-6,
  usec: 1e-6,
  ms: 1e-3,
  msec: 1e-3,
  '': 1,
  s: 1,
  sec: 1,
  second: 1,
  seconds: 1,
  m: 60,
  min: 60,
  minute: 60,
  minutes: 60,
  h: 3600,
  hr: 3600,
  hour: 3600,
  hours: 3600,
  d: 86_400,
  day: 86_400,
  days: 86_400,
};

/** The longest time span (s). `infinity` means the same here. */
const longestSeconds = 3600;

/** Reads a time span of systemd.time(7) (`5min 20s`, `100ms`, `10`) in seconds; undefined when it is invalid. */
export function parseTimeSpan(text: string): number | undefined {
  if (text === 'infinity') return longestSeconds;
  const part = /(\d+(?:\.\d+)?)\s*([a-z]*)/g;
  if (text.trim() === '' || text.replace(part, '').trim() !== '') return undefined;
  let seconds = 0;
  for (const [, number = '', unit = ''] of text.matchAll(part)) {
    const each = Object.hasOwn(unitSeconds, unit) ? unitSeconds[unit] : undefined;
    if (each === undefined) return undefined;
    seconds += Number(number) * each;
  }
  return Math.min(seconds, longestSeconds);
}
