import { Command, CommanderError } from 'commander';
import { defaultFile } from '../../adapters/stores/file/options-for-file.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { ownVersion } from '../../ports/own-version.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { describeFault } from '../../serve/telemetry/event-log.ts';
import { addAdoptCommand } from './adopt/adopt-flags.ts';
import { addAnswerCommands } from './answer/answer-flags.ts';
import { addApplyCommands } from './apply/apply-flags.ts';
import { addBackupCommands } from './backup/backup-flags.ts';
import { addDemoCommand } from './demo/demo-flags.ts';
import { addDoctorCommand } from './doctor/doctor-flags.ts';
import { addDrainCommands } from './drain/drain-flags.ts';
import { addDrillCommand } from './drill/drill-flags.ts';
import { addEventsCommand } from './events/events-flags.ts';
import { ExitCode, exitCodeOf } from './exit-code.ts';
import { addHoldCommands } from './hold/hold-flags.ts';
import { addNodeCommands } from './node/node-flags.ts';
import { addNotifyCommands } from './notify/notify-flags.ts';
import { printOutcome } from './outcome.ts';
import { addPauseCommands } from './pause/pause-flags.ts';
import { addPreviewCommand } from './preview/preview-flags.ts';
import { durationHelp, type ForceFlag, type Frame, takesDuration, type WaitFlags } from './program-frame.ts';
import { addRehearseCommand } from './rehearse/rehearse-flags.ts';
import { addRestoreCommand } from './restore/restore-flags.ts';
import { addRolloutCommand } from './rollout/rollout-flags.ts';
import { addPasswordCommand } from './rotate-password/rotate-password-flags.ts';
import { addRunCommand } from './run/run-flags.ts';
import { addSetupCommands } from './setup/setup-flags.ts';
import { addStatusCommands } from './status/status-flags.ts';
import { addMoveCommands } from './switchover/switchover-flags.ts';
import { addSyncCommand } from './sync/sync-flags.ts';
import type { Terminal } from './terminal.ts';
import { addValidateCommand } from './validate/validate-flags.ts';

/**
 * Commands by task, in the order of --help. Each declares its flags, and loads its implementation only when it runs.
 */
const commands: Readonly<Record<string, readonly ((program: Command, frame: Frame) => void)[]>> = {
  'Set up and run': [addDemoCommand, addSetupCommands, addRunCommand, addAdoptCommand, addNodeCommands],
  'Inspect a group': [addStatusCommands, addEventsCommand, addDoctorCommand],
  'Change the spec': [addValidateCommand, addPreviewCommand, addApplyCommands, addSyncCommand],
  'Move the primary': [addMoveCommands],
  'Maintain nodes and programs': [
    addPauseCommands,
    addHoldCommands,
    addDrainCommands,
    addRolloutCommand,
    addPasswordCommand,
  ],
  'Test your readiness': [addRehearseCommand, addDrillCommand, addNotifyCommands],
  'Back up and restore': [addBackupCommands, addRestoreCommand],
  'Unblock a failover': [addAnswerCommands],
};

export const exitCodeHelp = `
Exit codes:
  0  done (status: the group is healthy, and one controller is running)
  1  failed, cancelled or rolled back (status: the group is not ready)
  2  bad usage or input
  3  refused: the primary has not changed (doctor: problems found)
  4  still running: --timeout expired, or Ctrl-C stopped only the wait

Without --file, the file is $UNDERSTUDY_FILE, or else ./failovergroup.yaml, or else
the groups of the service: in /var/lib/understudy-controller, or in the database that
/etc/understudy/store-url names. Without a service, it is the groups of run --git.
If another tool applies the file from Git, edit spec.primary there instead of running switchover.`;

/** Runs one command line and resolves with its exit code. All output goes to the terminal. */
export async function runProgram(args: readonly string[], terminal: Terminal): Promise<ExitCode> {
  terminal.masker.addArguments(args);
  let code: ExitCode = ExitCode.done;
  const program = describeProgram(terminal, (ended) => {
    code = ended;
  });
  try {
    await program.parseAsync([...args], { from: 'user' });
    return code;
  } catch (error) {
    if (!(error instanceof CommanderError)) return printFailure(terminal, args.includes('--json'), error);
    if (error.exitCode === 0) return ExitCode.done;
    // Commander has already printed the message for a person, or the whole help.
    if (error.code !== 'commander.help') {
      const { usageHint } = await import('./usage-hints.ts');
      terminal.err(`${usageHint(program, args, error.code) ?? '(for help, run: understudy --help)'}\n`);
    }
    if (args.includes('--json')) printFailureJson(terminal, ExitCode.badInput, 'BadUsage', error.message);
    return ExitCode.badInput;
  }
}

function printFailure(terminal: Terminal, json: boolean, error: unknown): ExitCode {
  const isKnownError = error instanceof UnderstudyError;
  const code = isKnownError ? exitCodeOf(error.code) : ExitCode.failed;
  const message = describeFault(error);
  if (json) printFailureJson(terminal, code, isKnownError ? error.code : 'Unexpected', message);
  else terminal.err(`${message}\n`);
  return code;
}

function printFailureJson(terminal: Terminal, exitCode: ExitCode, reason: string, message: string): void {
  terminal.out(`${JSON.stringify({ ok: false, exitCode, outcome: 'error', reason, message })}\n`);
}

export function describeProgram(terminal: Terminal, ended: (code: ExitCode) => void): Command {
  const program = new Command('understudy')
    .description(
      'Redis failover controller: keeps one primary, a ready standby, and your programs on exactly one node.',
    )
    .version(ownVersion(), '-V, --version', 'print the version')
    .option('-f, --file <path>', 'the YAML file of the group, or a folder of such files')
    .option('-g, --group <name>', 'the group to use when there are several')
    .option(
      '--state-dir <folder>',
      'where the controller keeps status and requests (or $UNDERSTUDY_STATE_DIR)',
    )
    .option(
      '--database-from <file>',
      'use the groups in the PostgreSQL database whose connection string is in this file (or $UNDERSTUDY_DATABASE_FROM)',
    )
    .addHelpText('after', exitCodeHelp)
    .addHelpText('afterAll', ({ command }) => (takesDuration(command) ? `\n${durationHelp}` : ''))
    .configureOutput({
      writeOut: (text) => terminal.out(text),
      writeErr: (text) => terminal.err(text),
      getOutHelpWidth: () => Math.min(terminal.columns, 100),
    })
    .configureHelp({ showGlobalOptions: true })
    .helpOption('-h, --help', 'show this help')
    .exitOverride();
  const warned = new Set<string>();
  const warn = (warning: string): void => {
    if (!warned.has(warning)) terminal.err(`Warning: ${warning}\n`);
    warned.add(warning);
  };
  const inform = (text: string): void => terminal.err(text);
  const choice = () => {
    const { file, group, stateDir, databaseFrom } = program.opts<Partial<GroupChoice>>();
    return {
      file: file ?? defaultFile(process.env, stateDir),
      databaseFrom:
        databaseFrom ?? (file === undefined ? process.env.UNDERSTUDY_DATABASE_FROM || undefined : undefined),
      group,
      masker: terminal.masker,
      warn,
      inform,
      stateDir: stateDir ?? (process.env.UNDERSTUDY_STATE_DIR || undefined),
    };
  };
  const report: Frame['report'] = (flags, outcome) => ended(printOutcome(terminal, flags, outcome));
  const runOnGroup: Frame['runOnGroup'] = async (flags, command) => {
    const { usingGroup } = await import('../access/open-group.ts');
    const result = await usingGroup({ ...choice(), ...flags }, command);
    ended(typeof result === 'number' ? result : printOutcome(terminal, flags, result));
  };
  const runMove: Frame['runMove'] = async (command, move) => {
    const { withForce, withLoadTime } = await import('./unready-standby.ts');
    const flags = command.opts<WaitFlags & ForceFlag>();
    await runOnGroup(flags, (access) =>
      move(flags.force === true ? withForce(access) : access, withLoadTime(flags, command, access)),
    );
  };
  for (const [task, adders] of Object.entries(commands)) {
    program.commandsGroup(`${task}:`);
    for (const add of adders) add(program, { terminal, ended, choice, report, runOnGroup, runMove });
  }
  return program.commandsGroup('Get help:').helpCommand('help [command]', 'show the help of a command');
}
