import { spawn } from 'node:child_process';

/** Each ends with this process, whose pipe it writes to. */
const spin = 'while echo; do i=0; while [ $i -lt 100000 ]; do i=$((i + 1)); done; done';

/** Adds `count` to the load of this machine, and so to that of every lab host, while `work` runs. */
export async function underLoad(count: number, work: () => Promise<unknown>): Promise<void> {
  // Linux may share the CPU between sessions first, so each gets its own. Otherwise all would count as one.
  const spinners = Array.from({ length: count }, () => spawn('sh', ['-c', spin], { detached: true }));
  try {
    await work();
  } finally {
    for (const spinner of spinners) spinner.kill();
  }
}
