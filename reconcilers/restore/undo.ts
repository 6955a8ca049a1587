/** Which restore was the last to begin. `restore --undo` refers to that one. */
import type { RestoreResult, Restores } from '../../crd/requests/restore-request.ts';

/** Excludes a request refused at once or naming no known backup, and an undo that ended in Prepare: that may be repeated. */
const wasBegun = ({ primary, backup, failure }: RestoreResult): boolean =>
  primary !== undefined && backup !== undefined && !(failure?.kind === 'Refused' && failure.inStore === true);

/** The last restore that was begun, if it failed. */
export function failedRestore({ last, failed }: Restores = {}): RestoreResult | undefined {
  if (last === undefined || !wasBegun(last)) return failed;
  return last.failure === undefined ? undefined : last;
}

/** The record with the result of a request. One that began nothing does not hide a failed restore. */
export function withResult(restores: Restores | undefined, last: RestoreResult): Restores {
  const { open: _ended, failed: _earlier, ...known } = restores ?? {};
  const failed = wasBegun(last) ? undefined : failedRestore(restores);
  return { ...known, last, ...(failed && { failed }) };
}
