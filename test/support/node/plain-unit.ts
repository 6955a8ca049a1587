import type { UnitView } from '../../../reconcilers/facts/observation.ts';

/** A unit as a host shows it when nothing has gone wrong with it. */
export const plainUnit = (name: string, state: UnitView['state']): UnitView => ({
  name,
  state,
  result: 'success',
  restarts: 0,
  enabledAtBoot: false,
  restartsItself: false,
});
