/** The packaged chart in a real API server, the built image as its pod, and the packaged command as a kubectl plugin. */

import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { parse } from 'yaml';
import type { Status } from '../../../../crd/status.ts';
import { manifest, repository, source } from '../../../../deploy/release/project.ts';
import { buildImage } from '../../../deploy/image-build.ts';
import { ApiServer } from '../../kubernetes/api-server.ts';
import { kubectlEnvironment } from '../../kubernetes/assets.ts';
import { LoopbackDoor } from '../../kubernetes/loopback-door.ts';
import { attempt, type CommandResult, run } from '../../lab/command.ts';
import type { Lab } from '../../lab/lab.ts';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { shell } from '../../lab/shell.ts';
import { nodeNames } from '../group-document.ts';
import { botNames } from './bots.ts';
import { controllerNamespace, Pod, podAddress } from './pod.ts';
import type { Features, SpecFields, Target, TargetKind } from './target.ts';

const group = 'quantshift';
const crd = 'failovergroups.understudy.dev';
const image = 'registry.invalid/understudy';
const everyValue = [
  '--set',
  'sentinel.enabled=true,backups.enabled=true,restore.hostPort=6390,extraArgs={--http-public}',
];

class HelmTarget implements Target {
  readonly backupStore = { directory: '/var/lib/understudy-controller/backups' };
  readonly machines = [];
  readonly #lab: Lab;
  readonly #server: ApiServer;
  readonly #door: LoopbackDoor;
  readonly #folder: string;
  readonly #pod: Pod;
  readonly #env: NodeJS.ProcessEnv;

  constructor(lab: Lab, server: ApiServer, door: LoopbackDoor, folder: string) {
    this.#lab = lab;
    this.#server = server;
    this.#door = door;
    this.#folder = folder;
    this.#pod = new Pod(lab, server, folder);
    const path = [folder, join(repository, '.cache/conda/helm/bin'), kubectlEnvironment().PATH];
    this.#env = { PATH: path.join(':'), HOME: folder, KUBECONFIG: server.kubeconfig };
  }

  addressFor(): string {
    return podAddress;
  }

  secretSource(key: string): object {
    return { secret: { name: 'features', key } };
  }

  async install(): Promise<void> {
    await this.#build();
    for (const { script } of blocksOf(guide('two-hosts'), 'Prepare the nodes'))
      for (const node of nodeNames) await shell(this.#lab, node, script);
    await this.#installChart();
    await this.#kubectl(['create', 'namespace', group]);
    const key = join(this.#folder, 'ssh-key');
    await run(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'understudy', '-f', key]);
    const text = (file: string): string => readFileSync(file, 'utf8');
    await this.#applySecret('redis-auth', { password: text(this.#lab.passwordFile) });
    await this.#applySecret('understudy-ssh', {
      'ssh-key': text(key),
      'known-hosts': text(this.#lab.knownHostsFile),
    });
    await this.#createGroup({ units: botNames.map((bot) => ({ name: `quantshift-${bot}.service` })) });
    await this.#installNodes();
    await this.#run('kubectl', 'understudy', 'resume', '-n', group);
  }

  async enable({ secrets, spec }: Features): Promise<void> {
    await this.#installChart(everyValue);
    await this.#applySecret('features', secrets);
    await this.editSpec(spec);
    await this.#installNodes();
  }

  updateNodes(): Promise<void> {
    return this.#installNodes();
  }

  async editSpec(fields: SpecFields): Promise<void> {
    const patch = Object.entries(fields).map(([name, value]) => ({
      op: 'add',
      path: `/spec/${name}`,
      value,
    }));
    await this.#kubectl(['patch', crd, group, '--type=json', '-p', JSON.stringify(patch)]);
  }

  understudy(...args: string[]): Promise<CommandResult> {
    // In a cluster, these return at once by default.
    const wait = ['switchover', 'failback', 'pause', 'resume'].includes(args[0] ?? '') ? ['--wait'] : [];
    return attempt(this.#lab.enter(['kubectl', 'understudy', ...args, ...wait, '-n', group]), {
      env: this.#env,
    });
  }

  async status(): Promise<Status> {
    const url = `https://127.0.0.1:${this.#server.port}/apis/understudy.dev/v1alpha1/namespaces/${group}/failovergroups/${group}`;
    const options = {
      ca: this.#server.authority,
      headers: { authorization: `Bearer ${this.#server.token('admin')}` },
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(url, options, resolve).on('error', reject);
    });
    const { status = {} } = (await json(response)) as { status?: Status };
    assert.equal(response.statusCode, 200);
    return status;
  }

  redisPassword(): Promise<string> {
    return this.#kubectl([
      'get',
      'secret',
      'redis-auth',
      '-o',
      'go-template={{.data.password | base64decode}}',
    ]);
  }

  restartController(): Promise<void> {
    return this.#pod.replace('SIGKILL');
  }

  /** The group and the backups must outlive the release. */
  async rebuildController(): Promise<void> {
    await this.#pod.stop('SIGKILL');
    await this.#uninstallChart();
    const deleted = await this.#run(
      'kubectl',
      '-n',
      controllerNamespace,
      'get',
      'pvc/understudy-backups',
      `crd/${crd}`,
      '-o',
      'jsonpath={..deletionTimestamp}',
    );
    assert.equal(deleted, '');
    await this.#installChart(everyValue);
  }

  async remove(): Promise<void> {
    // The guide's last block is for kustomize.
    for (const { where, script } of blocksOf(guide('kubernetes'), 'Uninstall').slice(0, -1)) {
      if (where === 'your machine') await this.#run('bash', '-ec', `cd\n${script}`);
      for (const node of nodeNames.filter((name) => where.includes(name)))
        await shell(this.#lab, node, script);
    }
    await this.#pod.stop();
    await this.#uninstallChart();
    await this.#kubectl(['delete', 'crd', crd]);
    const left = await this.#kubectl([
      'get',
      'clusterroles,clusterrolebindings,deployments,roles',
      '-A',
      '-o',
      'name',
    ]);
    assert.doesNotMatch(left, /understudy/);
  }

  async installReleasedChart(checkout: string, { spec }: Features): Promise<void> {
    const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
    this.#pod.images.set(
      `${image}:${version}`,
      await buildImage(checkout, join(this.#folder, `image-${version}`)),
    );
    await this.#installChart(everyValue, join(checkout, 'deploy/helm/understudy'));
    const primary = (await this.#lab.redis('ct100', 'ROLE')).startsWith('master') ? 'ct100' : 'ct101';
    await this.#createGroup({ ...spec, primary });
    await this.#installNodes([join(checkout, 'deploy/understudy'), '--group', group]);
    await this.editSpec({ paused: false });
  }

  async upgradeChart(): Promise<void> {
    await this.#installChart(everyValue);
    await this.#installNodes();
  }

  async log(): Promise<string> {
    return this.#pod.log;
  }

  async close(): Promise<void> {
    await this.#pod.stop('SIGKILL');
    await this.#door.close();
    await this.#server.stop();
  }

  async #build(): Promise<void> {
    const folder = this.#folder;
    const release = [process.execPath, join(repository, 'deploy/release/main.ts'), '--fast', '--out', folder];
    const [deb = ''] = (await run([...release, '--only', 'deb-amd64', 'chart'])).split('\n');
    await run(['dpkg-deb', '-x', deb, join(folder, 'deb')]);
    symlinkSync('deb/usr/lib/understudy/deploy', join(folder, 'deploy'));
    for (const name of ['understudy', 'kubectl-understudy'])
      symlinkSync('deploy/understudy', join(folder, name));
    cpSync(this.#lab.privateKeyFile, join(folder, '.ssh/id_ed25519'));
    this.#pod.images.set(`${image}:${manifest.version}`, await buildImage(repository, join(folder, 'image')));
  }

  async #installChart(
    options: readonly string[] = [],
    chart = join(this.#folder, `understudy-${manifest.version}.tgz`),
  ): Promise<void> {
    await this.#run(
      'helm',
      'upgrade',
      '--install',
      'understudy',
      chart,
      '-n',
      controllerNamespace,
      '--create-namespace',
      ...options,
    );
    await this.#server.established(crd);
    await this.#pod.replace();
  }

  #uninstallChart(): Promise<string> {
    return this.#run('helm', 'uninstall', 'understudy', '-n', controllerNamespace);
  }

  #applySecret(name: string, stringData: Features['secrets']): Promise<string> {
    return this.#kubectl(['apply', '--server-side', '-f', '-'], {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name },
      stringData,
    });
  }

  /** The guide's example, which starts paused. */
  async #createGroup(fields: SpecFields): Promise<void> {
    const example = parse(source('deploy/kubernetes/examples/quantshift.yaml'));
    await this.#kubectl(['apply', '-f', '-'], { ...example, spec: { ...example.spec, ...fields } });
    await this.#kubectl(['wait', '--for=condition=Paused', `${crd}/${group}`]);
  }

  async #installNodes(command = ['kubectl', 'understudy']): Promise<void> {
    const key = this.#lab.privateKeyFile;
    for (const node of nodeNames)
      await this.#run(...command, 'node', 'install', '--node', node, '--identity', key, '-n', group);
  }

  #kubectl(args: readonly string[], input?: object): Promise<string> {
    return run(['kubectl', '-n', group, ...args], { env: this.#env, input: JSON.stringify(input) });
  }

  #run(...argv: string[]): Promise<string> {
    return run(this.#lab.enter(argv), { env: this.#env });
  }
}

export const helm: TargetKind = {
  hosts: 2,
  async open(lab) {
    const folder = join(lab.folder, 'helm');
    if (existsSync(folder))
      throw new Error('The API server does not outlive a run. First run: .ci/suite lab-hosts clean');
    mkdirSync(folder, { mode: 0o700 });
    const server = await ApiServer.start();
    return new HelmTarget(lab, server, await LoopbackDoor.open(server.port, lab.enter([])), folder);
  },
};
