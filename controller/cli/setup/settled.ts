import { withGroup } from '../../access/open-group.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** Undefined while the controller is in the middle of something. */
export function settledPrimary(choice: GroupChoice): Promise<string | undefined> {
  return withGroup(choice, async (access) => {
    const { status } = await access.record();
    const isBusy =
      (status.transition ?? status.drills?.open ?? status.restores?.open ?? status.rollouts?.open) !==
      undefined;
    return isBusy ? undefined : (status.currentPrimary ?? access.group.spec.primary);
  });
}

/** The primary. Throws UnderstudyError unless the group is at rest. */
export async function checkSettled(choice: GroupChoice): Promise<string> {
  const primary = await settledPrimary(choice);
  if (primary !== undefined) return primary;
  throw new UnderstudyError(
    'EditFailed',
    'A change of primary, drill, restore or rollout is in progress. Nothing was changed. Check: understudy status',
  );
}
