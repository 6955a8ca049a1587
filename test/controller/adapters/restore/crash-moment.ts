import type { Restore } from '../../../../crd/requests/restore-request.ts';
import { ControllerProcess, mainFile } from '../../../support/controller/controller-process.ts';
import type { RedisStage } from '../../../support/redis/redis-stage.ts';

export interface Crash {
  /** Replicate ends at the commit, and Resync is the rest of that step. */
  readonly after: Restore['step'] | 'Resync';
  /** Whether status has moved on by then. Otherwise the step's work is done, and no record says so. */
  readonly isRecorded: boolean;
  readonly victims: readonly number[] | 'itself';
}

export const crashLine = 'the planned crash has happened';

/** Starts `understudy run`, which kills the victims at that very moment of a restore. */
export function startCrashing(stage: RedisStage, crash: Crash): ControllerProcess {
  const controller = new ControllerProcess(['run', '--file', stage.file], {
    command: [process.execPath, '--import', import.meta.resolve('./crash-hook.ts'), mainFile],
    env: { RESTORE_CRASH: JSON.stringify({ ...crash, line: crashLine }) },
  });
  stage.controllers.push(controller);
  return controller;
}
