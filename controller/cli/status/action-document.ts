import { withFormerNames } from '../../../crd/former-names.ts';
import type { Action } from '../../../reconcilers/action.ts';

/** An action as `plan --json` prints it. Renamed fields also appear under the names that c05b4ec released. */
export function actionDocument(action: Action, epoch: number): object {
  switch (action.kind) {
    case 'record':
      return { ...action, status: withFormerNames({ ...action.status, events: undefined }) };
    case 'applyConfig':
      // Names only: the value of a setting may be a secret.
      return { ...action, epoch, settings: Object.keys(action.settings) };
    case 'promote':
      return {
        ...action,
        epoch,
        rescue: action.evenWhileSyncing,
        unheard: action.onlyIfPrimaryUnreachable,
        held: action.expectedData,
      };
    case 'repoint':
      return {
        ...action,
        epoch,
        dropClients: action.wasPrimary,
        heldTo: action.expectedOffset,
        ahead: action.beforePromotion,
        resume: action.unpauseFirst,
      };
    default:
      return { ...action, epoch };
  }
}
