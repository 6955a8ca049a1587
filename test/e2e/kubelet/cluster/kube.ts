/** The cluster's API, from inside its namespaces. Polling goes without kubectl, whose start costs 0.1 s of CPU. */
import { readFileSync } from 'node:fs';
import { type ApiCall, KubeAccess } from '../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { run } from '../../lab/command.ts';
import { kubeconfig, pidFile } from './layout.ts';

export interface Pod {
  readonly metadata: { name: string; uid: string; deletionTimestamp?: string };
  readonly spec: { nodeName?: string };
  readonly status: {
    podIP?: string;
    containerStatuses?: { name: string; ready: boolean; containerID?: string; restartCount: number }[];
  };
}

let access: KubeAccess | undefined;

function call<T>(request: ApiCall): Promise<T> {
  access ??= KubeAccess.from(kubeconfig, { timeoutMs: 20_000 });
  return access.call<T>(request);
}

export const get = <T>(path: string): Promise<T> => call<T>({ method: 'GET', path });
export const list = async <T>(path: string): Promise<T[]> => (await get<{ items: T[] }>(path)).items;
export const create = (path: string, body: object): Promise<unknown> => call({ method: 'POST', path, body });

/** `line`: arguments without spaces. */
export const kubectl = (line: string, input = ''): Promise<string> =>
  run(['kubectl', ...line.split(' ')], { input });

export const helm = (line: string, values: object = {}): Promise<string> =>
  run(['helm', ...line.split(' '), '--values=-'], { input: JSON.stringify(values) });

/** Freezes a program of the control plane while `action` runs. */
export async function whileFrozen<T>(
  program: 'coredns' | 'kube-apiserver',
  action: () => Promise<T>,
): Promise<T> {
  const pid = Number(readFileSync(pidFile(program), 'utf8'));
  process.kill(pid, 'SIGSTOP');
  try {
    return await action();
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}
