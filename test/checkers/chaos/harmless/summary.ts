import type { HarmlessResult } from './run-harmless.ts';

/** The last line of a run, as data, what a person reads of it, and the exit code. */
export function summaryOf(results: readonly HarmlessResult[]): {
  json: object;
  lines: string[];
  code: number;
} {
  const played = results.flatMap((result) => result.played);
  const work = results.map(({ counts }) => counts);
  const violations = played.flatMap(({ name, violations }) => violations.map((text) => `${name}: ${text}`));
  const failures = [
    ...played.flatMap(({ name, failures }) => failures.map((text) => `${name}: ${text}`)),
    ...work
      .flatMap(Object.entries)
      .flatMap(([name, count]) => (count > 0 ? [] : [`the ${name} never did its work`])),
  ];
  const byName = [...Map.groupBy(played, ({ name }) => name)];
  const annoyances = Object.fromEntries(byName.map(([name, all]) => [name, all.length]));
  const longestRefusalMs = Math.max(0, ...played.map(({ refusedMs }) => refusedMs));
  const refusals = played
    .filter(({ refusedMs }) => refusedMs > 0)
    .map(({ name, refusedMs }) => ({ name, refusedMs }));
  const code = violations.length > 0 ? 2 : Math.min(failures.length, 1);
  return {
    code,
    json: { ok: code === 0, annoyances, work, refusals, longestRefusalMs, violations, failures },
    lines: [
      '',
      `${played.length} annoyances of ${byName.length} kinds; writes were refused for ${longestRefusalMs} ms at the most`,
      ...violations.map((text) => `WORSE THAN THE TWIN: ${text}`),
      ...failures.map((text) => `NOT SHOWN: ${text}`),
    ],
  };
}
