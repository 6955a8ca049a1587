import { acceptMarkAnnotation, parseGroupId } from '../../../../crd/annotations.ts';
import type { Status } from '../../../../crd/status.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { proposedArguments, untilTrue } from '../../operations/follow-status.ts';
import { whyPending } from '../../operations/who-acts.ts';
import { type CommandOutcome, done, refused, timedOut } from '../outcome.ts';

/**
 * Lets a group that has lost its status adopt the "mark" of its servers: the group ID that each has in `masterauth`.
 */
export async function acceptMarkCommand(
  access: GroupAccess,
  id: string,
  seconds: number,
): Promise<CommandOutcome> {
  const parsed = parseGroupId(id);
  if (!parsed.ok) throw new UnderstudyError('BadUsage', `The ID ${parsed.problem}. Nothing was changed.`);
  const refusalIn = (status: Status): CommandOutcome | undefined => {
    const message = whyWrongMark(access, status, id);
    return message === undefined
      ? undefined
      : refused(`Refused, nothing changed: ${message}`, { id, reason: 'ForeignServer', message });
  };
  const earlyRefusal = refusalIn((await access.record()).status);
  if (earlyRefusal !== undefined) return earlyRefusal;
  await access.request(acceptMarkAnnotation, () => id);
  const idleReason = await whyPending(access);
  if (idleReason !== undefined) return timedOut(`The answer is stored. ${idleReason}`, { id });
  // A controller that has just started reports the mark only after its first probe.
  await untilTrue(access, seconds, (status) => status.groupId === id || refusalIn(status) !== undefined);
  const { status } = await access.record();
  const refusal = refusalIn(status);
  if (refusal !== undefined) {
    await access.request(acceptMarkAnnotation, (value) => (value === id ? '' : value));
    return refusal;
  }
  const showStatus = operatorCommand(access, 'status');
  return status.groupId === id
    ? done(`The servers with the mark ${id} belong to this group now. To check it, run: ${showStatus}`, {
        id,
      })
    : timedOut(
        `The group takes the mark ${id} only when all nodes show it. To see what they show, run: ${showStatus}`,
        { id },
      );
}

/** Why the mark cannot be accepted. undefined: the group has that mark, or may yet take it. */
function whyWrongMark(access: GroupAccess, status: Status, id: string): string | undefined {
  const { groupId, nodes = [] } = status;
  if (groupId === id) return undefined;
  if (groupId !== undefined)
    return `this group has the mark ${groupId}, so servers with another one belong to another group.`;
  const [offered] = proposedArguments(status, 'accept-mark');
  if (offered !== undefined && offered !== id)
    return `the nodes carry the mark ${offered}, not ${id}. If they are this group's servers, run: ${operatorCommand(access, 'accept-mark', offered)}`;
  // A server with an unknown mark counts as unreachable.
  return status.currentPrimary !== undefined && nodes.length > 0 && nodes.every(({ reachable }) => reachable)
    ? 'the group already uses all of its servers, and has no mark to accept.'
    : undefined;
}
