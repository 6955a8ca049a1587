import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import { serverProgram } from '../../../adapters/backup/server-program.ts';
import { codeOf } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { runDemo, stepNames } from '../../demo/demo.ts';
import { Session } from '../../demo/session.ts';
import { buildStage } from '../../demo/stage.ts';
import { describeStatus } from '../../demo/status-watch.ts';
import { faultsOf, type StepResult } from '../../demo/step-result.ts';
import { Narrator } from '../../demo/view/narrator.ts';
import { resultLines } from '../../demo/view/result-lines.ts';
import { CastRecorder, Screen } from '../../demo/view/screen.ts';
import { ExitCode } from '../exit-code.ts';
import type { Terminal } from '../terminal.ts';

export interface DemoFlags {
  json?: boolean;
  keep?: boolean;
  record?: string;
}

const castColumns = 80;
const castLines = 24;
/** Pause (ms) that lets the viewer read the live view. Plain output needs less. */
const picturePauseMs = 1_800;
const plainPauseMs = 400;

/** Returns a signal that aborts on SIGINT, SIGTERM or SIGHUP. A second one exits the process at once. */
function abortOnSignals(): AbortSignal {
  const controller = new AbortController();
  const interrupt = (name: NodeJS.Signals) => {
    if (controller.signal.aborted) process.exit(130);
    controller.abort(new Error(`interrupted (${name})`));
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, interrupt);
  return controller.signal;
}

function narratorFor({ stage }: Session, flags: DemoFlags): { narrator: Narrator; pictured: boolean } {
  const live = flags.json !== true && Screen.fits(process.stderr);
  const recorder =
    flags.record === undefined ? undefined : new CastRecorder(flags.record, castColumns, castLines);
  const pictured = live || recorder !== undefined;
  const screen = pictured ? new Screen(live ? process.stderr : undefined, recorder) : undefined;
  const print = (line: string) => void process.stderr.write(`${line}\n`);
  return { narrator: new Narrator({ stage, steps: stepNames, screen, print }), pictured };
}

async function play(session: Session, flags: DemoFlags, interrupted: AbortSignal): Promise<StepResult[]> {
  const { narrator, pictured } = narratorFor(session, flags);
  session.status.onChange((status) => narrator.setStatus(status));
  const interruption = once(interrupted, 'abort').then(() => Promise.reject(interrupted.reason));
  const demo = runDemo({ session, narrator, interrupted, pauseMs: pictured ? picturePauseMs : plainPauseMs });
  try {
    const results = await Promise.race([demo, interruption]);
    const shown = pictured || flags.json === true ? ['', ...resultLines(results, pictured), ''] : [];
    narrator.close(shown);
    if (flags.json !== true && !Screen.fits(process.stderr))
      process.stdout.write(`\n${resultLines(results, false).join('\n')}\n`);
    return results;
  } catch (error) {
    narrator.close([]);
    throw error;
  }
}

function stillRunningText({ folder, groupFile, page }: Session['stage']): string {
  return `The demo is still running in ${folder}
  web UI:       ${page.url}
  status:       ${operatorCommand({}, 'status', '--file', groupFile)}
                (in a checkout: deploy/understudy)
  switch over:  edit spec.primary in that file
  clean up:     ${shellWord(`${folder}/end.sh`)}`;
}

function failureText(error: unknown, session: Session): string {
  // An AbortError has a generic message; the reason is in its `cause`.
  const cause = error instanceof Error && error.name === 'AbortError' ? error.cause : error;
  return `${cause instanceof Error ? cause.message : inspect(cause)}

Group status:
${describeStatus(session.status.latest)}

End of the controller's log (--keep leaves everything running for inspection):
${session.controllerLog()}`;
}

/** Throws UnderstudyError before anything is started. */
function checkRequirements({ record }: DemoFlags): void {
  if (process.platform !== 'linux')
    throw new UnderstudyError(
      'NotSupported',
      'The demo needs Linux. Run it in a Linux container or virtual machine.',
    );
  try {
    serverProgram();
  } catch (cause) {
    const message =
      'The demo needs redis-server (6.2 or newer) or valkey-server on PATH. On Debian and Ubuntu, the package is redis-server.';
    throw new UnderstudyError('NotSupported', message, { cause });
  }
  try {
    if (record !== undefined) writeFileSync(record, '');
  } catch (cause) {
    throw new UnderstudyError('BadUsage', `--record: cannot write ${record} (${codeOf(cause)}).`, { cause });
  }
}

/** Runs `understudy demo`: shows a switchover, a failover and a hung program on two temporary Redis servers. */
export async function demoCommand(terminal: Terminal, flags: DemoFlags): Promise<ExitCode> {
  checkRequirements(flags);
  const interrupted = abortOnSignals();
  const session = new Session(await buildStage(), flags.keep === true);
  let results: StepResult[] | undefined;
  try {
    results = await play(session, flags, interrupted);
  } catch (error) {
    process.stderr.write(`${interrupted.aborted ? 'interrupted' : failureText(error, session)}\n`);
  } finally {
    await session.close();
  }
  if (flags.keep === true) process.stderr.write(`\n${stillRunningText(session.stage)}\n`);
  const ok = results !== undefined && faultsOf(results).length === 0;
  if (flags.json === true) process.stdout.write(`${JSON.stringify({ ok, steps: results ?? [] })}\n`);
  if (!interrupted.aborted) return ok ? ExitCode.done : ExitCode.failed;
  await terminal.drain();
  return process.exit(130);
}
