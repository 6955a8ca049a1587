/** Starts, enters and stops the cluster, from outside its namespaces. A checkout has one cluster at a time. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hand } from '../../lab/command.ts';
import { buildImages } from './images.ts';
import { logs, settings } from './layout.ts';

const record = join(logs, 'cluster.pid');

function runningPid(): number | undefined {
  if (!existsSync(record)) return undefined;
  const pid = Number(readFileSync(record, 'utf8'));
  const commandLine = `/proc/${pid}/cmdline`;
  return existsSync(commandLine) && readFileSync(commandLine, 'utf8').includes('isolate.sh')
    ? pid
    : undefined;
}

export interface ClusterOptions {
  /** It outlives this process. */
  readonly keep: boolean;
  /** The nodes also get the image of the latest release. */
  readonly withRelease: boolean;
}

export async function up({ keep, withRelease }: ClusterOptions): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error('The cluster needs root.');
  if (runningPid() !== undefined)
    throw new Error('A cluster is up already. To stop it, run: .ci/suite cluster down');
  rmSync(logs, { recursive: true, force: true });
  mkdirSync(logs, { recursive: true });
  console.error('Building the images …');
  await buildImages(withRelease);
  console.error('Starting the cluster …');
  const here = import.meta.dirname;
  const argv = [
    'env',
    ...settings,
    'bash',
    join(here, 'isolate.sh'),
    process.execPath,
    join(here, 'control-plane.ts'),
  ];
  const child = spawn('setpriv', [`--pdeathsig=${keep ? 'clear' : 'KILL'}`, ...argv], {
    detached: true,
    stdio: ['ignore', 'pipe', openSync(join(logs, 'control-plane.log'), 'w')],
  });
  writeFileSync(record, String(child.pid));
  const output = child.stdout ?? child;
  const [line] = await Promise.race([once(output, 'data'), once(output, 'end')]);
  if (line === undefined) throw new Error(`The cluster did not start. See ${logs}/control-plane.log.`);
  child.stdout?.destroy();
  child.unref();
}

/** Runs a command beside the control plane, and resolves to its exit code. */
export function enter(argv: readonly string[]): Promise<number> {
  const pid = runningPid();
  if (pid === undefined) throw new Error('No cluster is up. To start one, run: .ci/suite cluster up');
  const namespaces = [
    `--target=${pid}`,
    '--net',
    '--mount',
    '--uts',
    `--pid=/proc/${pid}/ns/pid_for_children`,
  ];
  const folder = process.env.INIT_CWD ?? process.cwd();
  return hand(['nsenter', ...namespaces, 'env', '-C', folder, ...settings, ...argv]);
}

export function down(): void {
  const pid = runningPid();
  if (pid !== undefined) process.kill(pid, 'SIGKILL');
  rmSync(record, { force: true });
}
