import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The folder with kube-apiserver and etcd: KUBEBUILDER_ASSETS, as setup-envtest sets it, or where
 * `deploy/bootstrap.sh apiserver` puts them.
 */
export function assetsFolder(env: NodeJS.ProcessEnv = process.env): string {
  // An empty variable counts as none, as in the script.
  const folder = env.KUBEBUILDER_ASSETS || join(import.meta.dirname, '../../../.cache/conda/kubernetes/bin');
  for (const program of ['kube-apiserver', 'etcd'])
    if (!existsSync(join(folder, program)))
      throw new Error(
        `${program} is not in ${folder}: run 'sh deploy/bootstrap.sh apiserver', or set KUBEBUILDER_ASSETS`,
      );
  return folder;
}

/** The environment in which `kubectl` is the one beside the API server: kubectl supports a skew of one minor version. */
export function kubectlEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${assetsFolder()}:${process.env.PATH}` };
}

/** Such as v1.34.3. */
export function apiServerVersion(): string {
  const output = execFileSync(join(assetsFolder(), 'kube-apiserver'), ['--version'], { encoding: 'utf8' });
  return /v\d+\.\d+\.\d+/.exec(output)?.[0] ?? output.trim();
}

/** Of EndpointSlices, as the server serves them: v1 since 1.21; v1beta1 is gone since 1.25. */
export function endpointSliceApi(): string {
  const [, minor] = /^v1\.(\d+)\./.exec(apiServerVersion()) ?? [];
  return `discovery.k8s.io/${Number(minor) >= 21 ? 'v1' : 'v1beta1'}`;
}
