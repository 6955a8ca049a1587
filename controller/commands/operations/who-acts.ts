import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';
import type { GroupAccess } from '../../ports/group-access.ts';

/** Whether a controller is running, or likely to be back soon. */
export const expectsController = async (access: GroupAccess): Promise<boolean> =>
  (await access.isControllerRunning()) || (access.isRemote === true && !access.controllerAdvice.isStuck);

const absenceMessage = ({ controllerAdvice: { absent, start, isStuck } }: GroupAccess): string =>
  `${absent}. The next one that starts acts on it.${isStuck ? ` ${start.message}\n` : ''}`;

/** The message for a wait that timed out, if there is still no controller. */
export const absenceNote = async (access: GroupAccess): Promise<string | undefined> =>
  (await access.isControllerRunning()) ? undefined : absenceMessage(access);

/** Says why a submitted request has to wait: no controller is expected, or the group is paused. Otherwise undefined. */
export async function whyPending(access: GroupAccess): Promise<string | undefined> {
  if (!(await expectsController(access))) return absenceMessage(access);
  if (!access.group.spec.paused) return undefined;
  return `The group is paused, so the controller acts on it when you run: ${operatorCommand(access, 'resume')}`;
}

/** Says why a command that needs an active controller cannot start: none is running, or the group is paused. */
export async function whyCannotStart(access: GroupAccess): Promise<string | undefined> {
  const isRunning = await access.isControllerRunning();
  const { absent, start, isStuck } = access.controllerAdvice;
  if (!isRunning)
    return `${absent}, and this needs ${isStuck ? `it. ${start.message}` : 'one. Start it, then run this again.'}`;
  if (!access.group.spec.paused) return undefined;
  return `The group is paused. Run this again after: ${operatorCommand(access, 'resume')}`;
}
