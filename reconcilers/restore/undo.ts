/** Tracks whether the last restore that actually began has failed, because `restore --undo` refers to that restore. */
import type { RestoreResult, Restores } from '../../crd/requests/restore-request.ts';

/**
 * True if the request got as far as starting a restore. False if it was refused at once or named no known backup, and for an
 * undo that ended in the Prepare step, which may be repeated.
 */
const wasBegun = ({ primary, backup, failure }: RestoreResult): boolean =>
  primary !== undefined && backup !== undefined && !(failure?.kind === 'Refused' && failure.inStore === true);

export function failedRestore({ last, failed }: Restores = {}): RestoreResult | undefined {
  if (last === undefined || !wasBegun(last)) return failed;
  return last.failure === undefined ? undefined : last;
}

/** Stores `last` and clears `open`. If that request never began, `failed` keeps the earlier failure for `--undo`. */
export function withResult(restores: Restores | undefined, last: RestoreResult): Restores {
  const { open: _ended, failed: _earlier, ...known } = restores ?? {};
  const failed = wasBegun(last) ? undefined : failedRestore(restores);
  return { ...known, last, ...(failed && { failed }) };
}
