import { conditionOf } from '../../../../reconcilers/facts/condition-of.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { followStatus } from '../../operations/follow-status.ts';
import { setPaused } from '../../operations/set-paused.ts';
import { type CommandOutcome, done, timedOut } from '../outcome.ts';
import { shouldWait, type WaitFlags } from '../program-frame.ts';
import { requestedOutcome, warnOfSyncAndEdit } from '../spec-edit.ts';
import type { Terminal } from '../terminal.ts';

const stoppedControllerNote =
  'You may stop the controller. If the primary then restarts, its replicas may have to wait for a controller before they resync.';

/** Pauses or resumes the group, and waits until the controller has read it. */
export function pauseCommand(
  terminal: Terminal,
  access: GroupAccess,
  paused: boolean,
  options: WaitFlags,
): Promise<CommandOutcome> {
  const apply = async (): Promise<CommandOutcome> => {
    await setPaused(access, paused);
    if (!shouldWait(options)) return requestedOutcome(access, { kind: 'paused', paused });
    return (await access.isControllerRunning())
      ? awaitRead(access, paused, options.timeout)
      : noController(access, paused);
  };
  // No sync ends a pause, but one can bring back the `paused: true` of a commit.
  return paused ? apply() : warnOfSyncAndEdit(terminal, access, { paused }, apply);
}

async function awaitRead(access: GroupAccess, paused: boolean, seconds: number): Promise<CommandOutcome> {
  const wanted = paused ? 'True' : 'False';
  const read = await followStatus(
    access,
    seconds,
    (status) => conditionOf(status, 'Paused')?.status === wanted || undefined,
  );
  if (read === 'timeout' && (await access.read().catch(() => undefined))?.spec.paused === !paused) {
    const text = `Another command, an edit or a sync has ${paused ? 'resumed' : 'paused'} the group again in ${access.location}.`;
    return timedOut(text, { outcome: read, paused });
  }
  if (read !== true) {
    const text = `${access.location} now says paused: ${paused}, but the controller has not read it yet. It does so by itself; to check, run: ${operatorCommand(access, 'status')}`;
    return timedOut(text, { outcome: read, paused });
  }
  const text = paused
    ? `Paused: the controller watches the group and changes no role. There is no failover until you resume it. The resync guard stays on. ${stoppedControllerNote} To resume, run: ${operatorCommand(access, 'resume')}`
    : 'Resumed: the controller manages the group again.';
  return done(text, { paused });
}

function noController(access: GroupAccess, paused: boolean): CommandOutcome {
  const guard = paused
    ? ' The resync guard stays on, so a replica may wait for a controller after a restart of the primary.'
    : '';
  const { absent, start, isStuck } = access.controllerAdvice;
  const text = `${access.location} now says paused: ${paused}. ${absent}. The next one that starts reads it.${isStuck ? ` ${start.message}` : guard}`;
  return done(text, { outcome: 'noController', paused });
}
