import type { Remedy } from '../../crd/finding-status.ts';
import { runOn, theController } from './advice.ts';
import { argumentsOf } from './shell-word.ts';

/** How a command names the group; undefined: it finds the group by itself. */
interface Target {
  readonly commandOptions?: string | undefined;
}

/** A command for the operator, ready to paste. It ends a message: what follows it would be pasted too. */
export function operatorCommand({ commandOptions }: Target, words: string): string {
  return `understudy ${words}${commandOptions === undefined ? '' : ` ${commandOptions}`}`;
}

/** An `understudy` command with the options that select this group. */
export const understudy = ({ commandOptions = '' }: Target, ...args: string[]): Remedy =>
  runOn(theController, 'understudy', ...args, ...argumentsOf(commandOptions));

/** Answers the question whose data to keep. */
export const acceptDataOf = (target: Target, node: string): Remedy =>
  understudy(target, 'accept-data-of', node);

/** The operator's word that a node is switched off. */
export const confirmOff = (target: Target, node: string): Remedy => understudy(target, 'confirm-off', node);

/** Sets a node up again, so that it knows new units, its data folder and the present script. */
export const installNode = (target: Target, node: string): Remedy =>
  understudy(target, 'node', 'install', '--node', node);

/**
 * For root on a node that was away when its group was deleted: ends its lease, and lets Redis take writes without a
 * replica again. `key`: NAMESPACE/NAME, or the name alone.
 */
export const releaseNode = (key: string): string =>
  `/usr/local/lib/understudy/understudy-node release ${key.split('/').at(-1)}`;
