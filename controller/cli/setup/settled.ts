import type { Finding } from '../../../reconcilers/reasons.ts';
import { blocker } from '../../../reconcilers/requests/exclusions.ts';
import { withGroup } from '../../access/open-group.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** The primary, or the work that the controller is in the middle of. */
const primaryOrWork = (choice: GroupChoice): Promise<string | Finding> =>
  withGroup(choice, async (access) => {
    const { status } = await access.record();
    const running = blocker({ commandOptions: access.commandOptions, status, now: Date.now() }, 'setup');
    return running ?? status.currentPrimary ?? access.group.spec.primary;
  });

export const isStillPrimary = async (choice: GroupChoice, node: string | undefined): Promise<boolean> =>
  (await primaryOrWork(choice)) === node;

/** The primary. Throws UnderstudyError unless the group is at rest. */
export async function checkSettled(choice: GroupChoice): Promise<string> {
  const found = await primaryOrWork(choice);
  if (typeof found === 'string') return found;
  throw new UnderstudyError('EditFailed', `Nothing was changed. ${found.message}`);
}
