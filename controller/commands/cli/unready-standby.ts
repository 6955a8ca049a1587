/** What the commands that move the primary do about a standby that is not ready: wait for it, or override it. */
import type { Command } from 'commander';
import { forceAnnotation } from '../../../crd/annotations.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { loadSeconds } from '../../../reconcilers/facts/programs/loading.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { type GroupAccess, withMethods } from '../../ports/group-access.ts';
import { untilTrue } from '../operations/follow-status.ts';
import { LiveProgress } from './live-progress.ts';
import type { TimeoutFlags } from './program-frame.ts';
import type { Terminal } from './terminal.ts';

/**
 * Returns an access that passes `--force` on to the controller just before its first write. The override
 * expires soon, so it must not precede a prompt, and a command that is refused must leave none behind.
 */
export function withForce(access: GroupAccess): GroupAccess {
  let forced: Promise<void> | undefined;
  const force = (): Promise<void> => {
    forced ??= access.request(forceAnnotation, () => isoTime(Date.now()));
    return forced;
  };
  return withMethods(access, {
    editSpec: async (edit) => {
      const { currentPrimary, transition } = (await access.record()).status;
      // Naming the present primary only cancels a request, so there is no move to force.
      if (edit.primary !== currentPrimary || transition !== undefined) await force();
      return access.editSpec(edit);
    },
    request: (annotation, edit) => force().then(() => access.request(annotation, edit)),
  });
}

/** Adds the time that warm programs may take to load to a default `--timeout`. One that was given stays. */
export const withLoadTime = <Flags extends TimeoutFlags>(
  flags: Flags,
  command: Command,
  { group }: Pick<GroupAccess, 'group'>,
): Flags =>
  command.getOptionValueSource('timeout') === 'default'
    ? { ...flags, timeout: flags.timeout + loadSeconds(group.spec) }
    : flags;

/**
 * Waits up to `seconds` while status shows warm programs that are loading, and names them. Returns false if
 * it timed out.
 */
export function untilLoaded(terminal: Terminal, access: GroupAccess, seconds: number): Promise<boolean> {
  const progress = new LiveProgress(terminal);
  return untilTrue(access, seconds, ({ findings = [] }) => {
    const loading = findings.find(({ reason }) => reason === Reason.WaitingForPrograms);
    if (loading !== undefined) progress.step(`waiting: ${loading.message}`);
    return loading === undefined;
  }).finally(() => progress.end());
}
