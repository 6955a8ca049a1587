import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { type Case, nameOf } from './cases.ts';
import { readEndState, settle, watchProgram } from './end-state.ts';
import { excuseFor, type RestartExcuseId } from './excuses.ts';
import { type Evidence, type ProgramStart, type Violation, violationsOf } from './oracle.ts';
import {
  promoteByHand,
  returnController,
  startGroup,
  startNodes,
  stopNodes,
  withdrawController,
  writeData,
} from './play.ts';
import { RestartStage } from './restart-stage.ts';

export interface CaseResult {
  readonly name: string;
  readonly ok: boolean;
  readonly seconds: number;
  readonly violations: readonly Violation[];
  readonly excuses: readonly RestartExcuseId[];
  /** Why the case could not be played to its end. */
  readonly error?: string;
  /** The folder with its logs and files. */
  readonly logs?: string;
}

async function evidenceOf(stage: RestartStage, binary: string): Promise<Evidence> {
  const originals = await startGroup(stage);
  const writes = await writeData(stage);
  await withdrawController(stage);
  const before = await stage.status();
  const programStarts: ProgramStart[] = [];
  const done = new AbortController();
  const watching = watchProgram(stage, programStarts, done.signal);
  try {
    const survived = await stopNodes(stage, originals, binary);
    const afterPromotion = await promoteByHand(stage);
    await startNodes(stage);
    await returnController(stage);
    // Until then, status may still describe the group before the restarts.
    await stage.untilProbed(stage.server('primary'), 3);
    const afterQuiet = async (ticks: number): Promise<Evidence> => {
      const unsettled = await settle(stage, ticks);
      return {
        case: stage.case,
        writes,
        afterPromotion,
        steadyWrites: stage.writer.writes,
        survived,
        programStarts,
        unsettled,
        ...(await readEndState(stage, before)),
      };
    };
    const first = await afterQuiet(5);
    // Recounting a loss and comparing a snapshot may outlast the resync, so a failing case gets more time.
    return first.unsettled === undefined && violationsOf(first).length > 0 ? await afterQuiet(30) : first;
  } finally {
    done.abort();
    await watching;
  }
}

async function keepLogs(stage: RestartStage, folder: string, outcome: unknown): Promise<void> {
  await stage.killController();
  // Redis may rename or remove a temporary file meanwhile.
  await cp(stage.folder, folder, { recursive: true, filter: (path) => !path.includes('/temp-') });
  await writeFile(join(folder, 'controller.log'), stage.log);
  await writeFile(join(folder, 'steps.log'), `${stage.steps.join('\n')}\n`);
  await writeFile(join(folder, 'evidence.txt'), `${inspect(outcome, { depth: null, breakLength: 200 })}\n`);
}

/** Plays one case and checks it. With `logsIn`, a failed case leaves a folder there. */
export async function runCase(one: Case, binary: string, logsIn?: string): Promise<CaseResult> {
  const [name, begun] = [nameOf(one), performance.now()];
  const stage = new RestartStage(one, binary);
  try {
    const outcome = await evidenceOf(stage, binary).catch((cause: unknown) =>
      cause instanceof Error ? cause : new Error(String(cause)),
    );
    const found = outcome instanceof Error ? [] : violationsOf(outcome);
    const violations = found.filter(({ rule }) => excuseFor(one, rule) === undefined);
    const excuses = found.flatMap(({ rule }) => excuseFor(one, rule) ?? []);
    const error = outcome instanceof Error ? outcome.message.split('\n')[0] : undefined;
    const ok = error === undefined && violations.length === 0;
    const logs = ok || logsIn === undefined ? undefined : join(logsIn, name);
    if (logs !== undefined) await keepLogs(stage, logs, outcome);
    const seconds = Math.round((performance.now() - begun) / 100) / 10;
    return {
      name,
      ok,
      seconds,
      violations,
      excuses,
      ...(error !== undefined && { error }),
      ...(logs && { logs }),
    };
  } finally {
    await stage.stop();
  }
}
