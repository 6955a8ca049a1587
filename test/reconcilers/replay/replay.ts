import { isDeepStrictEqual } from 'node:util';
import type { DecisionSummary, KeptDecision } from '../../../controller/ports/kept-decisions.ts';
import { summaryOf } from '../../../controller/ports/kept-decisions.ts';
import { stampSecond } from '../../../reconcilers/facts/time/wall-clock.ts';
import { decide } from '../../../reconcilers/reconcile.ts';
import { describe } from '../transcripts/transcript.ts';

export interface Replay {
  /** What this checkout decides in each situation. */
  readonly transcript: string;
  /** For each situation in which the controller decided something else: what that was. */
  readonly differences: readonly string[];
}

function linesOf(at: string, { epoch, primary, analysis, obstacles, actions }: DecisionSummary): string[] {
  const found = [analysis ?? 'no primary known', ...obstacles.map((reason) => `blocked by ${reason}`)];
  return [
    `${at}   epoch ${epoch}, ${primary ?? '-'}: ${found.join(', ')}`,
    ...actions.map((action) => `${at}     ${describe(action)}`),
  ];
}

/** Decides again in each situation of a report. */
export function replay(decisions: readonly KeptDecision[]): Replay {
  const passes = decisions.map(({ situation, decided }) => ({
    at: stampSecond(situation.wall, situation.now),
    decided,
    again: JSON.parse(JSON.stringify(summaryOf(decide(situation)))),
  }));
  return {
    transcript: passes.flatMap(({ at, again }) => linesOf(at, again).map((line) => `${line}\n`)).join(''),
    differences: passes
      .filter(({ decided, again }) => !isDeepStrictEqual(decided, again))
      .map(({ at, decided }) => [...linesOf(at, decided), JSON.stringify(decided.actions)].join('\n')),
  };
}
