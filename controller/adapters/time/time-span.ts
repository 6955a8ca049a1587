/** The spellings of each unit, and its length in seconds. A number without a unit counts seconds. */
const units: readonly (readonly [RegExp, number])[] = [
  [/^(us|usec)$/, 1e-6],
  [/^(ms|msec)$/, 1e-3],
  [/^(s|sec|seconds?)?$/, 1],
  [/^(m|min|minutes?)$/, 60],
  [/^(h|hr|hours?)$/, 3600],
  [/^(d|days?)$/, 86_400],
];

/** The cap (s) for a time span in a systemd unit file. `infinity` is read as this value too. */
const maxSeconds = 3600;

/** Reads a time span of systemd.time(7) (`5min 20s`, `100ms`, `10`) in seconds; undefined when it is invalid. */
export function parseTimeSpan(text: string): number | undefined {
  if (text === 'infinity') return maxSeconds;
  const seconds = sumOfParts(text);
  return seconds === undefined ? undefined : Math.min(seconds, maxSeconds);
}

/** Reads the value of a flag in `unit`: a plain number of them, or a time span. undefined: it is invalid. */
export function parseDuration(text: string, unit: 's' | 'ms'): number | undefined {
  if (text.trim() !== '' && Number(text) >= 0 && Number.isFinite(Number(text))) return Number(text);
  // systemd reads the 30 of 1h30 as seconds, which few people mean.
  const lacksUnit = /\d(\s*$|\s+\d)/.test(text);
  const seconds = lacksUnit ? undefined : sumOfParts(text);
  return seconds === undefined ? undefined : Math.round(seconds * 1000) / (unit === 's' ? 1000 : 1);
}

function sumOfParts(text: string): number | undefined {
  const part = /(\d+(?:\.\d+)?)\s*([a-z]*)/g;
  if (text.trim() === '' || text.replace(part, '').trim() !== '') return undefined;
  let seconds = 0;
  for (const [, number = '', unit = ''] of text.matchAll(part)) {
    const [, secondsPerUnit] = units.find(([spellings]) => spellings.test(unit)) ?? [];
    if (secondsPerUnit === undefined) return undefined;
    seconds += Number(number) * secondsPerUnit;
  }
  return seconds;
}
