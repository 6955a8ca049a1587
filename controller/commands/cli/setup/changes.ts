import { plural } from '../../../../crd/plural.ts';
import type { TlsFiles } from '../../../../reconcilers/adopt/surveyed-host.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { describeFault } from '../../../serve/telemetry/event-log.ts';
import type { GitOptions } from '../../git/git-options.ts';
import { confirmed } from '../confirmed.ts';
import { ExitCode } from '../exit-code.ts';
import { LiveProgress } from '../live-progress.ts';
import { type CommandOutcome, failed } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { fullList, summaryList } from './change-list.ts';

export interface ChangeFlags extends Pick<GroupChoice, 'group' | 'stateDir' | 'databaseFrom'> {
  readonly file?: string | undefined;
  readonly as?: string;
  readonly identity?: string;
  /** The fingerprints of changed host keys that the operator accepts. */
  readonly newHostKey?: readonly string[];
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly json?: boolean;
  /** List every file and setting, and every step as it runs. */
  readonly verbose?: boolean;
}

export interface SetupFlags extends ChangeFlags, TlsFiles, Omit<GitOptions, 'git'> {
  /** false: --no-git */
  readonly git?: string | false;
  readonly forget?: readonly string[];
  /** Units to list as programs. */
  readonly unit?: readonly string[];
  readonly paused?: boolean;
  readonly fileMode?: boolean;
  readonly name?: string;
  readonly port?: number;
  readonly passwordFrom?: string;
}

/** One step of setup or teardown. It is listed before anything is changed, and is safe to repeat. */
export interface Change {
  /** A node, or `thisMachine`. */
  readonly on: string;
  readonly summary: string;
  readonly details?: readonly string[];
  /**
   * Without --verbose, these lines replace `summary` and `details`. They keep every cost, and whatever the operator has
   * to check. Changes with the same lines share one entry, and one without lines is left out.
   */
  readonly brief?: readonly string[];
  /** How to undo the change, for the manual (docs/reference/changes.md). */
  readonly undo?: string;
  /** True if the step may move the primary or stop a program. */
  readonly isDisruptive?: boolean;
  /** A routine line is printed only with --verbose. */
  apply(report: (line: string, isRoutine?: boolean) => void): Promise<unknown>;
}

export type Listed = Omit<Change, 'apply'>;

export const thisMachine = 'this machine';

export const changeDocuments = (changes: readonly Listed[]): object[] =>
  changes.map(({ on, summary, details = [] }) => ({ on, summary, details }));

/** Appends advice, which says what is left for the operator to do, to the outcome's text and JSON, unless it is there. */
export function withAdvice(outcome: CommandOutcome, added: string | undefined): CommandOutcome {
  const given = String(outcome.document.advice ?? '').split('\n');
  const more = added
    ?.split('\n')
    .filter((line) => line === '' || !given.includes(line))
    .join('\n');
  if (!more) return outcome;
  const advice = [outcome.document.advice ?? [], more].flat().join('\n');
  return { ...outcome, text: `${outcome.text}\n${more}`, document: { ...outcome.document, advice } };
}

/** Prints the changes and asks for confirmation. Returns an outcome if the command must stop here. */
async function reviewChanges(
  terminal: Terminal,
  changes: readonly Listed[],
  flags: ChangeFlags,
): Promise<CommandOutcome | undefined> {
  const isVerbose = flags.verbose === true;
  terminal.out(`\n${(isVerbose ? fullList(changes) : summaryList(changes)).join('\n')}\n`);
  const impact = changes.some(({ isDisruptive }) => isDisruptive)
    ? 'These changes may move the primary or stop a program.'
    : 'Redis and the working programs are not restarted.';
  terminal.out(`${impact}${isVerbose ? '' : ' For details, add --verbose.'}\n`);
  const stop = (code: ExitCode, outcome: string, text: string): CommandOutcome => ({
    code,
    text,
    document: { outcome, changes: changeDocuments(changes) },
  });
  if (flags.dryRun === true) return stop(ExitCode.done, 'dryRun', 'Dry run: nothing was changed.');
  if (flags.yes === true) return undefined;
  if (!terminal.isInteractive)
    throw new UnderstudyError(
      'BadUsage',
      'Nothing was changed: there is no terminal to ask on. To make these changes, add --yes.',
    );
  const isConfirmed = await confirmed(terminal, '', 'make these changes');
  return isConfirmed ? undefined : stop(ExitCode.refused, 'refused', 'Nothing was changed.');
}

/**
 * Lists the changes, asks, and applies them in order. Returns an outcome only if it stops: for a dry run, a
 * refusal, or the first change that fails. `effects` are only listed.
 */
export async function makeChanges(
  { terminal, flags }: { readonly terminal: Terminal; readonly flags: ChangeFlags },
  changes: readonly Change[],
  effects: readonly Listed[] = [],
): Promise<CommandOutcome | undefined> {
  const stop = await reviewChanges(terminal, [...changes, ...effects], flags);
  if (stop !== undefined) return stop;
  // A bar stands in for the list of steps, unless that was asked for.
  const bar = flags.verbose === true || changes.length === 0 ? undefined : new LiveProgress(terminal);
  bar?.step(`Making ${plural(changes.length, 'change')}.`);
  try {
    for (const [index, { on, summary, apply }] of changes.entries()) {
      if (bar) bar.advance(index / changes.length);
      else terminal.err(`[${index + 1}/${changes.length}] ${on}: ${summary}\n`);
      try {
        await apply((line, isRoutine = false) => {
          if (!bar) terminal.err(`      ${line}\n`);
          else if (!isRoutine) bar.step(`${on}: ${line}`);
        });
      } catch (error) {
        const message = `Step ${index + 1} failed on ${on} (${summary}): ${describeFault(error)}\nFix that and run the same command again. It continues from here.`;
        return failed(message, { message, changes: changeDocuments(changes.slice(0, index)) });
      }
    }
    return undefined;
  } finally {
    bar?.end();
  }
}
