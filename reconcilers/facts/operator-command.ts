/** Builds the `understudy` commands that messages suggest to an operator. */
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { Remedy } from '../../crd/status/finding-status.ts';
import { printed, runOn, theController } from './advice.ts';
import { commandLine, optionsOf } from './shell-word.ts';

/** The CLI options that select a group, such as --file. Absent or empty: none are needed. */
export interface Target {
  readonly commandOptions?: readonly string[] | undefined;
}

const isOption = (arg = ''): boolean => /^--[a-z][a-z-]*$/.test(arg);

/** An `understudy` command for this group, one argument per word. A name that begins with a dash goes after `--`. */
export function understudy({ commandOptions = [] }: Target, ...args: string[]): Remedy {
  const dashed = args.filter((arg, at) => arg.startsWith('-') && !isOption(arg) && !isOption(args[at - 1]));
  const leading = [...args.filter((arg) => !dashed.includes(arg)), ...commandOptions];
  return runOn(theController, 'understudy', ...leading, ...(dashed.length === 0 ? [] : ['--', ...dashed]));
}

/** Returns the command as text, for a message without remedies. End the line after it, or the rest gets pasted too. */
export const operatorCommand = (target: Target, ...args: string[]): string =>
  printed(understudy(target, ...args));

/** Like `operatorCommand`, with `--to` for the backup location. */
export const storeCommand = (target: Target, to: string | undefined, ...args: string[]): string =>
  operatorCommand(target, ...args, ...optionsOf({ to }));

/** The command with which an operator chooses the node whose data the group keeps. */
export const acceptDataOf = (target: Target, node: string): Remedy =>
  understudy(target, 'accept-data-of', node);

export const confirmOff = (target: Target, node: string): Remedy => understudy(target, 'confirm-off', node);

/** Whether the remedy is `accept-data-of` or `confirm-off`. Status stores a remedy only as its arguments. */
export const isOperatorAnswer = ({ args }: Remedy): boolean =>
  args[1] === 'accept-data-of' || args[1] === 'confirm-off';

type TargetWithSpec = Target & { readonly spec?: Pick<FailoverGroupSpec, 'nodes' | 'ssh'> | undefined };

/**
 * Returns `understudy setup` if it manages this group: no option but --group is needed, and the SSH key is in
 * its place.
 */
export function setupOf(
  { commandOptions = [], spec }: TargetWithSpec,
  ...flags: string[]
): Remedy | undefined {
  const isManagedBySetup =
    commandOptions.filter(isOption).every((option) => option === '--group') &&
    spec?.ssh?.privateKeyFrom.file?.startsWith('/etc/understudy/') === true &&
    spec.nodes.every(({ ssh }) => ssh !== undefined);
  return isManagedBySetup ? understudy({ commandOptions }, 'setup', ...flags) : undefined;
}

/** Returns the command that sets a node up again, for new units, a new data folder or a newer node script. */
export const installNode = (target: TargetWithSpec, node: string): Remedy =>
  setupOf(target) ?? understudy(target, 'node', 'install', '--node', node);

/**
 * For root on a node that was away when its group was deleted: ends its lease, and lets Redis accept writes
 * without a replica again. `key`: NAMESPACE/NAME, or the name alone.
 */
export const releaseNode = (key: string): string =>
  commandLine(['/usr/local/lib/understudy/understudy-node', 'release', ...key.split('/').slice(-1)]);
