import { type ChaosLedger, type ExcuseCounts, Ledger } from '../excuses/ledger.ts';
import type { ChaosResult } from './run-chaos.ts';

/** The excuses of the history, and one for each time that the group went on only after an operator's answer. */
export function excusesOf({ verdict, answers }: ChaosResult): ExcuseCounts {
  const ledger: ChaosLedger = new Ledger();
  for (const index of answers.keys()) ledger.excuse('operator-needed', String(index));
  return { ...verdict.excuses, ...ledger.counts };
}
