import { acceptMarkAnnotation, parseGroupId } from '../../../../crd/annotations.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { nobodyActs } from '../../operations/who-acts.ts';
import { type CommandOutcome, done, refused, timedOut } from '../outcome.ts';

/** Lets a group that has lost its record take the ID that all its servers carry. */
export async function acceptMarkCommand(
  access: GroupAccess,
  id: string,
  seconds: number,
): Promise<CommandOutcome> {
  const parsed = parseGroupId(id);
  if (!parsed.ok) throw new UnderstudyError('BadUsage', `The ID ${parsed.problem}. Nothing was changed.`);
  const { groupId = id } = (await access.record()).status;
  if (groupId !== id) {
    const message = `this group has the mark ${groupId}, so servers with another one belong to another group.`;
    return refused(`Refused, nothing changed: ${message}`, { id, reason: 'ForeignServer', message });
  }
  await access.request(acceptMarkAnnotation, () => id);
  const nobody = await nobodyActs(access);
  if (nobody !== undefined) return timedOut(`The answer is stored. ${nobody}`, { id });
  const watch = operatorCommand(access, 'status');
  return (await untilTrue(access, seconds, (status) => status.groupId === id))
    ? done(`The servers with the mark ${id} belong to this group now. To check it, run: ${watch}`, { id })
    : timedOut(
        `The group takes the mark ${id} only when all nodes show it. To see what they show, run: ${watch}`,
        { id },
      );
}
