import { type Command, InvalidArgumentError } from 'commander';
import type { GroupAccess, GroupChoice } from '../ports/group-access.ts';
import type { ExitCode } from './exit-code.ts';
import type { CommandOutcome } from './outcome.ts';
import type { Terminal } from './terminal.ts';

/** What every command of the program works with. */
export interface Frame {
  readonly terminal: Terminal;
  readonly ended: (code: ExitCode) => void;
  readonly choice: () => GroupChoice;
  /** Opens the selected group, runs a command on it, prints its outcome and sets the exit code. */
  readonly runOnGroup: (
    flags: GroupFlags,
    command: (access: GroupAccess) => Promise<CommandOutcome>,
  ) => Promise<void>;
}

export interface GroupFlags {
  readonly namespace?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly json?: boolean;
}

export interface TimeoutFlags extends GroupFlags {
  readonly timeout: number;
}

/** Adds the flags of every command that works on a group. */
export const onGroup = (command: Command): Command =>
  command
    .option('-n, --namespace <name>', 'Kubernetes namespace of the group')
    .option('--kubeconfig <file>', 'with --namespace: kubeconfig file (default: same as kubectl)')
    .option('--context <name>', 'kubeconfig context; without --namespace, its own namespace is used')
    .option('--json', 'print one JSON document as the last line; progress goes to stderr')
    .hook('preAction', async () => {
      const flags = command.opts<GroupFlags>();
      if (flags.context === undefined || flags.namespace !== undefined) return;
      const { namespaceOf } = await import('../access/open-group.ts');
      command.setOptionValue('namespace', await namespaceOf(flags));
    });

export interface WaitFlags extends TimeoutFlags {
  readonly wait?: boolean;
}

/** Adds the flags of a command that edits the spec. */
export const editsSpec = (command: Command, timeout: number): Command =>
  onGroup(command)
    .option('--wait', 'wait for completion (the default, except with --namespace)')
    .option('--timeout <seconds>', 'how long to wait for completion', seconds, timeout);

export const shouldWait = ({ wait, namespace }: WaitFlags): boolean => wait ?? namespace === undefined;

const numberWithin =
  (least: number, most: number) =>
  (text: string): number => {
    const value = Number(text);
    if (text.trim() !== '' && value >= least && value <= most) return value;
    throw new InvalidArgumentError(`must be a number from ${least} to ${most}.`);
  };

export const milliseconds = numberWithin(10, 60_000);
export const seconds = numberWithin(0, 86_400);
export const portNumber = numberWithin(1, 65_535);

export const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** A time span such as 30m, 2h or 3d, in milliseconds. */
export function timeSpan(text: string): number {
  const [, count = '', unit = ''] = /^([1-9]\d{0,3})([mhd])$/.exec(text) ?? [];
  const each = unitMs[unit];
  if (each !== undefined) return Number(count) * each;
  throw new InvalidArgumentError('must be a whole number with m, h or d, such as 30m, 2h or 3d.');
}
