import { failbackAnnotation } from '../../../../crd/annotations.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { moveRequest, submitMove } from '../../operations/move-request.ts';
import { checkNode } from '../check-node.ts';
import { type CommandOutcome, done } from '../outcome.ts';
import { type ForceFlag, shouldWait, type WaitFlags } from '../program-frame.ts';
import { requestedOutcome, warnOfSyncAndEdit } from '../spec-edit.ts';
import type { Terminal } from '../terminal.ts';
import { checkMove, movePrimary } from './move-primary.ts';

/** Makes a node the primary without losing a write. */
export async function switchoverCommand(
  terminal: Terminal,
  access: GroupAccess,
  node: string,
  options: WaitFlags & ForceFlag,
): Promise<CommandOutcome> {
  checkNode(access.group, node);
  const edit = (apply: typeof submit): Promise<CommandOutcome> =>
    warnOfSyncAndEdit(terminal, access, { primary: node }, () => apply(access, node));
  if (!shouldWait(options)) return edit(submit);
  const move = await checkMove(access, node, options.force);
  return move.isThere ? edit(keepPrimary) : movePrimary(terminal, access, move, options);
}

async function submit(access: GroupAccess, node: string): Promise<CommandOutcome> {
  const { status } = await access.record();
  await submitMove(access, moveRequest(status, node, status.currentPrimary));
  return requestedOutcome(access, { kind: 'switchover', node });
}

/** Handles a switchover to the current primary. Resets `spec.primary`, or a pending request would still move it. */
async function keepPrimary(access: GroupAccess, node: string): Promise<CommandOutcome> {
  const before = access.group.spec.primary;
  const edited = before !== node && (await access.editSpec({ primary: node }));
  const note = edited ? ` ${access.location} named ${before} as spec.primary; it names ${node} now.` : '';
  const cancelled = edited ? before : undefined;
  return done(`${node} is already primary.${note}`, { outcome: 'alreadyThere', to: node, cancelled });
}

/** After a failover, moves the primary back to the node that spec.primary names. */
export async function failbackCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: WaitFlags & ForceFlag,
): Promise<CommandOutcome> {
  if (!shouldWait(options)) {
    const { epoch = 0 } = (await access.record()).status;
    await access.request(failbackAnnotation, () => String(epoch));
    return requestedOutcome(access, { kind: 'failback' });
  }
  const to = access.group.spec.primary;
  const move = await checkMove(access, to, options.force);
  if (move.isThere) {
    const text = `Nothing to do: ${to} is already primary, as spec.primary says.`;
    return done(text, { outcome: 'alreadyThere', to });
  }
  if (move.request.failbackEpoch === undefined && move.from !== to)
    terminal.err(
      `This is a switchover, not a failback: ${to} has not been primary since spec.primary was set to it.\n`,
    );
  return movePrimary(terminal, access, move, options);
}
