import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { V1Container, V1Deployment, V1PodSpec } from '@kubernetes/client-node';
import { firstProcess, type Image, startContainer } from '../../../deploy/image-build.ts';
import { until } from '../../../support/redis/until.ts';
import type { ApiServer } from '../../kubernetes/api-server.ts';
import { attempt } from '../../lab/command.ts';
import type { Lab } from '../../lab/lab.ts';

export const podAddress = '10.92.3.1';
export const controllerNamespace = 'understudy-system';

/**
 * Does the kubelet's work for one pod of the Deployment in the API server, at the controller's address in the lab.
 * Resource limits and the seccomp profile are not applied.
 */
export class Pod {
  /** By the name that the Deployment uses. */
  readonly images = new Map<string, Image>();
  log = '';
  readonly #lab: Lab;
  readonly #server: ApiServer;
  readonly #folder: string;
  #process: ChildProcess | undefined;
  #starts = 0;

  constructor(lab: Lab, server: ApiServer, folder: string) {
    this.#lab = lab;
    this.#server = server;
    this.#folder = folder;
  }

  /** Replaces the pod by a new one, and waits until that is ready and leads. */
  async replace(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.stop(signal);
    const deployment: V1Deployment = JSON.parse(
      await this.#kubectl('get', 'deployment', 'understudy-controller', '-o', 'json'),
    );
    const spec = deployment.spec?.template.spec;
    const container = spec?.containers[0];
    const image = this.images.get(container?.image ?? '');
    assert.ok(spec && container && image, `there is no image ${container?.image}`);
    const env = this.#environment(container);
    const mounts = [
      {
        from: await this.#account(spec),
        to: '/var/run/secrets/kubernetes.io/serviceaccount',
        readOnly: true,
      },
    ];
    for (const { name, mountPath, readOnly = false } of container.volumeMounts ?? [])
      mounts.push({ from: await this.#volume(spec, name), to: mountPath, readOnly });
    const expanded = (text: string): string =>
      text.replaceAll(/\$\((\w+)\)/g, (all, name) => env[name] ?? all);
    const child = startContainer(image, {
      args: (container.args ?? []).map(expanded),
      env: Object.entries(env).map(([name, value]) => expanded(`${name}=${value}`)),
      user: `${spec.securityContext?.runAsUser}:${spec.securityContext?.runAsGroup}`,
      mounts,
      network: this.#lab.enter([]),
    });
    this.#process = child;
    const from = this.log.length;
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.log += text;
      });
    const isUp = async (): Promise<boolean> => {
      assert.equal(child.exitCode, null, this.log.slice(from));
      return this.log.includes('"msg":"leading"', from) && this.#isReady(container);
    };
    await until('the pod is ready and leads', isUp, { timeoutMs: 90_000, everyMs: 200 });
  }

  /** Deletes the pod with its emptyDir volumes. Claims stay. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const child = this.#process;
    if (child !== undefined && child.exitCode === null && child.signalCode === null) {
      const closed = once(child, 'close');
      process.kill(firstProcess(child), signal);
      const [code] = await closed;
      if (signal === 'SIGTERM') assert.equal(code, 0, 'the pod exits cleanly');
    }
    rmSync(join(this.#folder, 'pod'), { recursive: true, force: true });
  }

  #kubectl(...args: string[]): Promise<string> {
    return this.#server.kubectl(['-n', controllerNamespace, ...args]);
  }

  #environment({ env = [] }: V1Container): Record<string, string | undefined> {
    this.#starts += 1;
    const fields: Record<string, string> = {
      'metadata.name': `understudy-controller-${this.#starts}`,
      'status.hostIP': podAddress,
      'metadata.namespace': controllerNamespace,
    };
    return {
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: String(this.#server.port),
      ...Object.fromEntries(
        env.map(({ name, value, valueFrom }) => [
          name,
          value ?? fields[valueFrom?.fieldRef?.fieldPath ?? ''],
        ]),
      ),
    };
  }

  async #account({
    serviceAccountName = 'default',
    automountServiceAccountToken,
  }: V1PodSpec): Promise<string> {
    assert.equal(automountServiceAccountToken, true);
    const folder = join(this.#folder, 'pod/account');
    mkdirSync(folder, { recursive: true });
    const token = await this.#kubectl('create', 'token', serviceAccountName, '--duration=24h');
    const files = { token: token.trim(), 'ca.crt': this.#server.authority, namespace: controllerNamespace };
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
    return folder;
  }

  /** An emptyDir is writable by all. A claim is root's, unless the pod has an fsGroup. */
  async #volume({ volumes = [], securityContext }: V1PodSpec, name: string): Promise<string> {
    const volume = volumes.find((one) => one.name === name);
    const claim = volume?.persistentVolumeClaim?.claimName;
    assert.ok(claim ?? volume?.emptyDir, `the volume ${name} is neither a claim nor an emptyDir`);
    const path =
      claim === undefined
        ? `pod/volumes/${name}`
        : `claims/${await this.#kubectl('get', 'pvc', claim, '-o', 'jsonpath={.metadata.uid}')}`;
    const folder = join(this.#folder, path);
    mkdirSync(folder, { recursive: true });
    chownSync(folder, 0, securityContext?.fsGroup ?? 0);
    chmodSync(folder, claim === undefined ? 0o777 : 0o2775);
    return folder;
  }

  async #isReady({ readinessProbe, ports }: V1Container): Promise<boolean> {
    const probe = readinessProbe?.httpGet;
    const url = `http://${podAddress}:${ports?.find(({ name }) => name === probe?.port)?.containerPort}${probe?.path}`;
    const script = 'fetch(process.argv[1]).then(({ ok }) => process.exit(ok ? 0 : 1))';
    return (await attempt(this.#lab.enter([process.execPath, '-e', script, url]))).code === 0;
  }
}
