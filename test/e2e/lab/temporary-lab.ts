import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { Lab, type LabOptions } from './lab.ts';
import { LabPaths } from './lab-paths.ts';

const folders = new Set<string>();

/** An exit handler cannot await, so another process does the work. It has its own session, to survive a second signal. */
function removeLabs(): void {
  for (const folder of [...folders].filter(existsSync))
    spawnSync('setsid', [process.execPath, join(import.meta.dirname, 'main.ts'), 'clean'], {
      env: { ...process.env, UNDERSTUDY_LAB: folder },
    });
}

/** A lab that is removed when this process ends, also by a signal. Its hosts are detached, and would otherwise run on. */
export function temporaryLab(name: string, options: Omit<LabOptions, 'folder'> = {}): Lab {
  if (folders.size === 0) process.once('exit', removeLabs);
  // Without a handler, a signal skips the exit handlers. A program's own handler ends with exit().
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    if (process.listenerCount(signal) === 0)
      process.on(signal, () => process.exit(128 + constants.signals[signal]));
  const folder = join(LabPaths.shared, `${name}-${process.pid}`);
  folders.add(folder);
  return new Lab({ folder, say: console.error, ...options });
}
