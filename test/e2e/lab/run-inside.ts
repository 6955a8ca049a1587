import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryLab } from './temporary-lab.ts';

/** The lab's folder, if `runInsideLab` has started this process. */
export const enclosingLab: string | undefined = process.env.UNDERSTUDY_LAB_INSIDE;

/** Boots a lab and runs a test file at the controller's place in its network, the only one that reaches the hosts. */
export async function runInsideLab(context: TestContext, file: string): Promise<void> {
  const lab = temporaryLab(basename(file, '.lab.ts'));
  context.after(() => lab.clean());
  await lab.up();
  const { NODE_TEST_CONTEXT: _, ...environment } = process.env;
  const [program = '', ...args] = lab.enter([process.execPath, '--test', file]);
  const child = spawn(program, args, {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...environment, UNDERSTUDY_LAB_INSIDE: lab.folder },
  });
  assert.deepEqual(await once(child, 'exit'), [0, null]);
}
