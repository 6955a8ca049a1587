import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { attempt } from '../../../controller/ports/error-code.ts';
import { ControllerProcess, type LaunchOptions } from '../../support/controller/controller-process.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { hundredths } from '../percentile.ts';
import { peakMb } from '../process-cost.ts';

export interface Cost {
  readonly seconds: number;
  /** Of the command and its children, such as a temporary server. */
  readonly cpuSeconds: number;
  /** Of the server and its forks meanwhile. */
  readonly serverCpuSeconds: number;
  /** The sum of the peaks of the command and its children, as a container's limit counts them all. */
  readonly peakMb: number;
}

const sampleMs = 25;

/** The CPU time of the children that this process has waited for. The kernel counts it in hundredths of a second. */
function childrenCpuSeconds(): number {
  const [user, system] =
    readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)?.split(' ').slice(13, 15) ?? [];
  return (Number(user) + Number(system)) / 100;
}

async function serverCpuSeconds(server: RedisServer): Promise<number> {
  // A fork counts once the server has noticed its exit.
  await until('the fork to end', async () => (await server.info('rdb_bgsave_in_progress')) === '0');
  const times = String(await server.call('INFO', 'cpu')).matchAll(
    /^used_cpu_(?:sys|user)(?:_children)?:(\S+)/gm,
  );
  return times.reduce((sum, [, seconds]) => sum + Number(seconds), 0);
}

function treePeakMb(pid: number): number {
  const children =
    attempt(() => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g)) ?? [];
  return children.reduce((sum, child) => sum + treePeakMb(Number(child)), attempt(() => peakMb(pid)) || 0);
}

/** Runs a command against the server. Its output must match `expected`. */
export async function costOf(
  server: RedisServer,
  args: readonly string[],
  { expected, ...options }: LaunchOptions & { readonly expected: RegExp },
): Promise<Cost> {
  const serverBefore = await serverCpuSeconds(server);
  const [cpuBefore, began] = [childrenCpuSeconds(), performance.now()];
  const command = new ControllerProcess(args, options);
  let peak = 0;
  const timer = setInterval(() => {
    peak = Math.max(peak, treePeakMb(Number(command.child.pid)));
  }, sampleMs);
  const { out, err } = await command.ended.finally(() => clearInterval(timer));
  assert.match(out + err, expected);
  return {
    seconds: hundredths((performance.now() - began) / 1000),
    cpuSeconds: hundredths(childrenCpuSeconds() - cpuBefore),
    serverCpuSeconds: hundredths((await serverCpuSeconds(server)) - serverBefore),
    peakMb: peak,
  };
}
