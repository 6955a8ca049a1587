import type { DrillKind } from '../../crd/spec/drill-spec.ts';

/** What a drill is called at the beginning of a sentence. */
export const drillNames: Readonly<Record<DrillKind, string>> = {
  switchover: 'The drill of a switchover',
  'kill-redis': 'The drill in which Redis is killed',
  'kill-programs': 'The drill in which the programs are killed',
  'power-off': 'The drill in which the machine is switched off',
};
