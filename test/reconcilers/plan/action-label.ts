import type { Action } from '../../../reconcilers/action.ts';

/** An action's kind and node, such as `promote b`. */
export const actionLabel = (action: Action): string =>
  'node' in action ? `${action.kind} ${action.node}` : action.kind;
