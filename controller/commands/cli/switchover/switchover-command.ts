import { failbackAnnotation } from '../../../../crd/annotations.ts';
import type { Status } from '../../../../crd/status.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { recordedFailoverCosts } from '../../../serve/render/move-cost.ts';
import { moveRequest, submitMove } from '../../operations/move-request.ts';
import { checkNode } from '../check-node.ts';
import { type CommandOutcome, done } from '../outcome.ts';
import { type ForceFlag, shouldWait, type WaitFlags } from '../program-frame.ts';
import { requestedOutcome, warnOfSyncAndEdit } from '../spec-edit.ts';
import type { Terminal } from '../terminal.ts';
import { declinedFailover, type YesFlag } from './confirm-failover.ts';
import { checkMove, movePrimary } from './move-primary.ts';

type MoveFlags = WaitFlags & ForceFlag & YesFlag;

/** Makes a node the primary. That loses no write, unless the primary is down. */
export async function switchoverCommand(
  terminal: Terminal,
  access: GroupAccess,
  node: string,
  options: MoveFlags,
): Promise<CommandOutcome> {
  checkNode(access.group, node);
  const edit = (apply: () => Promise<CommandOutcome>): Promise<CommandOutcome> =>
    warnOfSyncAndEdit(terminal, access, { primary: node }, apply);
  if (!shouldWait(options))
    return submitByStatus(terminal, access, node, options, (status) =>
      edit(() => submitSwitchover(access, status, node)),
    );
  const move = await checkMove(access, node, options.force);
  return move.isThere ? edit(() => keepPrimary(access, node)) : movePrimary(terminal, access, move, options);
}

/** A command that does not wait makes no probe, so status has to show whether the move is a failover. */
async function submitByStatus(
  terminal: Terminal,
  access: GroupAccess,
  to: string,
  options: YesFlag,
  submit: (status: Status) => Promise<CommandOutcome>,
): Promise<CommandOutcome> {
  const { status } = await access.record();
  const costs = recordedFailoverCosts(access.group.spec, status, to);
  if (costs === undefined) return submit(status);
  // The epoch may rise while the question waits, and a request for an earlier one is ignored.
  return (await declinedFailover(terminal, to, costs, options)) ?? submit((await access.record()).status);
}

async function submitSwitchover(access: GroupAccess, status: Status, node: string): Promise<CommandOutcome> {
  await submitMove(access, moveRequest(status, node, status.currentPrimary));
  return requestedOutcome(access, { kind: 'switchover', node });
}

async function submitFailback(access: GroupAccess, { epoch = 0 }: Status): Promise<CommandOutcome> {
  await access.request(failbackAnnotation, () => String(epoch));
  return requestedOutcome(access, { kind: 'failback' });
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
  options: MoveFlags,
): Promise<CommandOutcome> {
  const to = access.group.spec.primary;
  if (!shouldWait(options))
    return submitByStatus(terminal, access, to, options, (status) => submitFailback(access, status));
  const move = await checkMove(access, to, options.force);
  if (move.isThere) {
    const text = `Nothing to do: ${to} is already primary, as spec.primary says.`;
    return done(text, { outcome: 'alreadyThere', to });
  }
  if (move.request.failbackEpoch === undefined && move.from !== to && move.failoverCosts === undefined)
    terminal.err(
      `This is a switchover, not a failback: ${to} has not been primary since spec.primary was set to it.\n`,
    );
  return movePrimary(terminal, access, move, options);
}
