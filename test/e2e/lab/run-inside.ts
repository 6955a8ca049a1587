import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';
import { Lab } from './lab.ts';
import { LabPaths } from './lab-paths.ts';

/** The lab's folder, if `runInsideLab` has started this process. */
export const enclosingLab: string | undefined = process.env.UNDERSTUDY_LAB_INSIDE;

/** Boots a lab and runs a test file at the controller's place in its network, the only one that reaches the hosts. */
export async function runInsideLab(context: TestContext, file: string): Promise<void> {
  const folder = join(LabPaths.shared, `${basename(file, '.lab.ts')}-${process.pid}`);
  const lab = new Lab({ folder, say: console.error });
  context.after(() => lab.clean());
  await lab.up();
  const { NODE_TEST_CONTEXT: _, ...environment } = process.env;
  const [program = '', ...args] = lab.enter([process.execPath, '--test', file]);
  const child = spawn(program, args, {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...environment, UNDERSTUDY_LAB_INSIDE: folder },
  });
  assert.deepEqual(await once(child, 'exit'), [0, null]);
}
