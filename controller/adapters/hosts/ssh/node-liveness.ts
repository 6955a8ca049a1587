import type { Liveness } from '../../../ports/liveness.ts';

/** Parses a heartbeat's age from deploy/node/units/heartbeats.sh. An HTTP check gives no timestamp. */
export function livenessInLines(lines: readonly string[]): Liveness {
  const answer = lines.join('\n');
  const [, written, now] = /^written (\d+) (\d+)$/m.exec(answer) ?? [];
  const [, writtenFraction = '0', nowFraction = '0'] = /^fractions (\d+) (\d+)$/m.exec(answer) ?? [];
  const stamp = Number(`${written}.${writtenFraction}`);
  if (written !== undefined) return { ageSeconds: Number(`${now}.${nowFraction}`) - stamp, stamp };
  const [, age] = /^age (\d+)$/m.exec(answer) ?? [];
  return age === undefined ? {} : { ageSeconds: Number(age) };
}
