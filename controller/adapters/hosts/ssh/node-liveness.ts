import type { Liveness } from '../../../ports/liveness.ts';

/** Parses the output of deploy/node/units/heartbeats.sh. HTTP checks, and scripts of earlier releases, give only an age. */
export function livenessInLines(lines: readonly string[]): Liveness {
  const answer = lines.join('\n');
  const [, stamp, now] = /^written (\d+) (\d+)$/m.exec(answer) ?? [];
  if (stamp !== undefined) return { ageSeconds: Number(now) - Number(stamp), stamp: Number(stamp) };
  const [, age] = /^age (\d+)$/m.exec(answer) ?? [];
  return age === undefined ? {} : { ageSeconds: Number(age) };
}
