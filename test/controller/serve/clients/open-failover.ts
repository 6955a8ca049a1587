import type { Transition } from '../../../../crd/status.ts';

/** On record while b takes over from a, in epoch 5. */
export const openFailover: Transition = {
  kind: 'Failover',
  from: 'a',
  to: 'b',
  epoch: 5,
  fromEpoch: 4,
  step: 'Promote',
  cause: 'PrimaryProcessDead',
  startTime: '2026-11-23T03:00:00Z',
};
