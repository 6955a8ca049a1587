import { livingProcess, processStat } from '../../controller/adapters/hosts/local/process-stat.ts';
import { until } from './redis/until.ts';

/** kill(2) returns before the process has exited. On a busy machine it keeps its files and locks for a while. */
export async function killAndWait(pid: number): Promise<void> {
  const victim = processStat(pid);
  process.kill(pid, 'SIGKILL');
  await until(`process ${pid} to exit`, async () => !victim || livingProcess(victim) === undefined);
}

export function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
