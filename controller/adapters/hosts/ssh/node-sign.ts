import type { SignOfLife } from '../../../ports/sign-of-life.ts';

/** Parses the output of deploy/node/units/heartbeats.sh. HTTP checks, and scripts of earlier releases, give only an age. */
export function signInLines(lines: readonly string[]): SignOfLife {
  const answer = lines.join('\n');
  const [, stamp, now] = /^written (\d+) (\d+)$/m.exec(answer) ?? [];
  if (stamp !== undefined) return { ageSeconds: Number(now) - Number(stamp), stamp: Number(stamp) };
  const [, age] = /^age (\d+)$/m.exec(answer) ?? [];
  return age === undefined ? {} : { ageSeconds: Number(age) };
}
