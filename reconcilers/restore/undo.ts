/** Tracks whether the last restore that actually began has failed, because `restore --undo` refers to that restore. */
import type { RestoreResult, Restores } from '../../crd/requests/restore-request.ts';

/**
 * True if the request began a restore. Its result has no `primary` if it was refused at once, and no `backup` if it was
 * an undo that ended before it found its backup. `Refused` with `inStore` means that the Prepare step rejected the
 * request, as when it names an unknown backup. These requests changed nothing, so `--undo` ignores them.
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
