import { type Command, InvalidArgumentError } from 'commander';
import { parseDuration } from '../../adapters/time/time-span.ts';
import type { GroupAccess, GroupChoice } from '../../ports/group-access.ts';
import type { ExitCode } from './exit-code.ts';
import type { CommandOutcome, OutputOptions } from './outcome.ts';
import type { Terminal } from './terminal.ts';

/**
 * The context of every CLI command. `ended` sets the exit code; `choice` reads the global flags that select a group.
 */
export interface Frame {
  readonly terminal: Terminal;
  readonly ended: (code: ExitCode) => void;
  readonly choice: () => GroupChoice;
  /** Prints a command's outcome and sets the exit code. */
  readonly report: (flags: OutputOptions, outcome: CommandOutcome) => void;
  /**
   * Opens the selected group, runs a command on it, and reports its outcome. A command that prints its own
   * result returns only the exit code.
   */
  readonly runOnGroup: (
    flags: GroupFlags,
    command: (access: GroupAccess) => Promise<CommandOutcome | ExitCode>,
  ) => Promise<void>;
  /**
   * Like `runOnGroup`, for a command that moves the primary. It submits `--force` with the command's request,
   * and passes on flags whose default `--timeout` includes the time that warm programs may take to load.
   */
  readonly runMove: (
    command: Command,
    move: (access: GroupAccess, flags: WaitFlags & ForceFlag) => Promise<CommandOutcome>,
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
export const withWaitFlags = (command: Command, timeout: number): Command =>
  onGroup(command)
    .option('--wait', 'wait for completion (the default, except with --namespace)')
    .option('--timeout <seconds>', 'how long to wait for completion', seconds, timeout);

export interface ForceFlag {
  readonly force?: boolean;
}

/** The flag of every command that moves the primary. */
export const forceOption = [
  '--force',
  "go on although the standby's files or clock differ, its programs are loading, or switchover.window is closed",
] as const;

export const shouldWait = ({ wait, namespace }: WaitFlags): boolean => wait ?? namespace === undefined;

export function portNumber(text: string): number {
  const value = Number(text);
  if (value >= 1 && value <= 65_535) return value;
  throw new InvalidArgumentError('must be a number from 1 to 65535.');
}

const durationParser =
  (unit: 's' | 'ms', min: string, max: string, examples: string) =>
  (text: string): number => {
    const read = (one: string): number => parseDuration(one, unit) ?? Number.NaN;
    const value = read(text);
    if (value >= read(min) && value <= read(max)) return value;
    throw new InvalidArgumentError(
      `must be a number of ${unit === 's' ? 'seconds' : 'milliseconds'} or a duration such as ${examples}, from ${min} to ${max}.`,
    );
  };

export const milliseconds = durationParser('ms', '10ms', '1m', '500ms or 2s');
export const seconds = durationParser('s', '0', '24h', '90s, 5m or 1h30m');
const expirySeconds = durationParser('s', '1s', '9999d', '90s, 1h30m or 3d');
/** Parses the value of --for into milliseconds. */
export const timeSpan = (text: string): number => Math.round(expirySeconds(text) * 1000);

export const durationHelp = `A duration is written as 500ms, 90s, 5m, 1h30m or 2d.
A plain number means seconds, unless the flag says milliseconds.`;

export const takesDuration = ({ options }: Command): boolean =>
  options.some(({ parseArg }) => [milliseconds, seconds, timeSpan].some((parser) => parser === parseArg));
