import type { Failure, Outcome } from '../../../reconcilers/action.ts';

export const done: Outcome = { kind: 'done' };
export const switchedOff: Outcome = { kind: 'done', switchedOff: true };
export const alreadyOff: Outcome = { kind: 'done', switchedOff: false };
export const lost: Failure = {
  kind: 'unknown',
  reason: 'OutcomeUnknown',
  message: 'the connection was lost',
};
export const stillPowered: Failure = { kind: 'refused', reason: 'FenceNotConfirmed', message: 'it runs' };
