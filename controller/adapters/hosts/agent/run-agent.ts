import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { attempt, codeOf } from '../../../ports/error-code.ts';
import type { Deadline } from '../../time/deadline.ts';

/** Where agents are installed. Only root can write to these folders, so PATH is not searched. */
export const agentFolders: readonly string[] = ['/usr/local/sbin', '/usr/sbin'];
/** The agent's whole environment. It inherits nothing from the controller's, which may hold secrets. */
const environment = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C.UTF-8', PYTHONNOUSERSITE: '1' };
const maxOutputLength = 65_536;

/** How a run ended. `killed`: at the deadline, on an abort, or by a signal from elsewhere. */
export type AgentRun =
  | { readonly kind: 'exited'; readonly code: number; readonly stdout: string; readonly stderr: string }
  | { readonly kind: 'killed'; readonly stderr: string }
  | { readonly kind: 'unstarted'; readonly code: string };

export const findAgent = (name: string, folders = agentFolders): string | undefined =>
  folders.map((folder) => join(folder, name)).find((path) => existsSync(path));

/** Debian 13 packages not named after their agent. Advice names one package, since `fence-agents` pulls in hundreds. */
const otherPackages: readonly (readonly [RegExp, string])[] = [
  [/^fence_(idrac|ilo[345]|imm|ipmilanplus)$/, 'fence-agents-ipmilan'],
  [/^fence_ilo\d_ssh$/, 'fence-agents-ilo-ssh'],
  [/^fence_ilo$/, 'fence-agents-ilo2'],
  [/^fence_epsr2$/, 'fence-agents-eps'],
  [/^fence_lindypdu$/, 'fence-agents-lindy-pdu'],
  [/^fence_tripplite_snmp$/, 'fence-agents-apc-snmp'],
  [/^fence_zvmip$/, 'fence-agents-zvm'],
  [/^fence_(virt|xvm)$/, 'fence-virt'],
];

export function notInstalled(name: string, machine = "the controller's machine"): string {
  const defaultPackage = name.replace('fence_', 'fence-agents-').replaceAll('_', '-');
  const [, debianPackage = defaultPackage] = otherPackages.find(([agents]) => agents.test(name)) ?? [];
  return `${name} is not installed on ${machine}. Check the name, or install it. Its package is ${debianPackage}, or fence-agents before Debian 13.`;
}

/**
 * Runs a fence agent with `stdin` as its input, and then kills whatever is left of its process group. Never rejects.
 */
export async function runAgent(
  path: string,
  stdin: string,
  deadline: Deadline,
  signal: AbortSignal,
): Promise<AgentRun> {
  if (signal.aborted) return { kind: 'unstarted', code: 'ECANCELED' };
  let child: ChildProcessWithoutNullStreams;
  try {
    child = spawn(path, [], { cwd: '/', env: environment, detached: true });
    await once(child, 'spawn');
  } catch (cause) {
    return { kind: 'unstarted', code: codeOf(cause) };
  }
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => {
      output[name] = (output[name] + text).slice(-maxOutputLength);
    });
  child.stdin.on('error', () => undefined).end(stdin);
  const killGroup = (): void => void attempt(() => process.kill(-Number(child.pid), 'SIGKILL'));
  const kill = (): void => {
    if (child.exitCode === null && child.signalCode === null) killGroup();
    for (const stream of child.stdio) stream?.destroy();
  };
  child.on('exit', killGroup);
  // Kill synchronously on an abort, since the controller may be about to exit.
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  const code = await deadline.race(new Promise<number | null>((resolve) => child.on('close', resolve)), null);
  signal.removeEventListener('abort', kill);
  kill();
  return code === null ? { kind: 'killed', stderr: output.stderr } : { kind: 'exited', code, ...output };
}
