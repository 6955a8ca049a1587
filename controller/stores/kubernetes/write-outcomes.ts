import type { Outcome } from '../../../reconcilers/action.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { ApiFault } from './api-fault.ts';

export const crowded: Outcome = {
  kind: 'refused',
  reason: Reason.StoreUnavailable,
  message: 'Nothing was sent: the API server is too slow for the number of status updates.',
};

export const nothingThere = (key: string): Outcome => ({
  kind: 'refused',
  reason: 'NotFound',
  message: `There is no group ${key}.`,
});

export function outcomeOf(fault: ApiFault, key: string): Outcome {
  switch (fault.code) {
    case 'Unknown':
      return { kind: 'unknown', reason: Reason.OutcomeUnknown, message: fault.message };
    case 'Conflict':
      return { kind: 'refused', reason: 'Conflict', message: `${key} was changed by somebody else.` };
    case 'NotFound':
      return nothingThere(key);
    default:
      return {
        kind: 'refused',
        reason: Reason.StoreUnavailable,
        message: `${fault.message}. Nothing is changed on the nodes until status can be saved.`,
      };
  }
}
