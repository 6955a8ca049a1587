import type { UnitView } from '../observation.ts';

/** Whether the unit runs and has certainly done nothing yet: its gate has been shut for all of its life. */
export const isBehindGate = ({ state, gate }: UnitView): boolean =>
  (gate === 'closed' || gate === 'waiting') && state !== 'stopped' && state !== 'failed';
