import { isDeepStrictEqual } from 'node:util';
import type { Status } from '../../../crd/status.ts';

/** The fields that distinguish one record from the next: a change's progress, what has begun and what is preserved. */
const decided = [
  'epoch',
  'currentPrimary',
  'lastRequestedPrimary',
  'demoting',
  'configNotSaved',
  'stoppedRedis',
  'repairs',
  'passwordRotation',
  'preserved',
  'fences',
  'failedAttempt',
] as const;

/** What a write of status is about: `store writeStatus (Switchover, StopUnits next)`. */
export function recordName(before: Status, after: Status): string {
  return `store writeStatus (${aboutOf(before, after)})`;
}

function aboutOf(before: Status, after: Status): string {
  const { transition } = after;
  if (transition !== undefined) return `${transition.kind}, ${transition.step} next`;
  if (before.transition !== undefined) return `${before.transition.kind} over`;
  const [restore, password] = [after.restores?.open?.step, after.newPassword?.step];
  if (restore !== before.restores?.open?.step) return `restore: ${restore ?? 'over'}`;
  if (password !== before.newPassword?.step && password?.startsWith('Add'))
    return `new password: ${password}`;
  const changed = decided.filter((name) => !isDeepStrictEqual(before[name], after[name]));
  return changed.length === 0 ? 'what is seen' : changed.join(', ');
}

/** A record of a change of primary that is under way. */
export const isOfChange = ({ name }: { readonly name: string }): boolean =>
  name.startsWith('store writeStatus (') && name.endsWith(' next)');

/**
 * Effects whose number depends on how many passes a run takes: records of what is seen alone, the second and later
 * records of a kind, and the repeats of the check for late clients, which every pass makes.
 */
export const isBookkeeping = (effect: string): boolean =>
  effect.startsWith('store writeStatus (what is seen)') ||
  /^(store .*|redis \S+ dropLateClients) #\d+$/.test(effect);
