import { type Outcome, refused, unknown } from '../../../reconcilers/action.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { ApiFault } from './api-fault.ts';

export const crowded: Outcome = refused(
  Reason.StoreUnavailable,
  'Nothing was sent: the API server is too slow for the number of status updates.',
);

export const nothingThere = (key: string): Outcome => refused('NotFound', `There is no group ${key}.`);

export function outcomeOf(fault: ApiFault, key: string): Outcome {
  switch (fault.code) {
    case 'Unknown':
      return unknown(fault.message);
    case 'Conflict':
      return refused('Conflict', `${key} was changed by somebody else.`);
    case 'NotFound':
      return nothingThere(key);
    default:
      return refused(
        Reason.StoreUnavailable,
        `${fault.message}. Nothing is changed on the nodes until status can be saved.`,
      );
  }
}
